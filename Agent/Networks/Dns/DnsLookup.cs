namespace SwarmOrleans.Agent.Networks;

/// <summary>Resolves a question in the networks of one container, as Docker's embedded DNS server does. Pure.</summary>
internal static class DnsLookup
{
    /// <returns>Addresses, or a name for type PTR; null if the query is to be forwarded.</returns>
    public static string[]? Find(DnsQuestion question, List<DaemonNetwork> networks, string stack = "") =>
        question.Type switch
        {
            DnsQuestion.A or DnsQuestion.Aaaa or DnsQuestion.Mx =>
                UnreadyServices.RemoveFrom(AddressesOf(question.Name, networks, stack), networks),
            DnsQuestion.Ptr when question.Name.Split('.') is [var d, var c, var b, var a, "in-addr", "arpa"] =>
                First(networks, n => Pointer(n, $"{a}.{b}.{c}.{d}")),
            _ => null,
        };

    private static string[]? AddressesOf(string name, List<DaemonNetwork> networks, string stack) =>
        StackAnswers.Find(name, stack, networks)
        ?? First(networks, n => n.AddressesOf(name))
        ?? First(networks, n => Qualified(n, name));

    private static string[]? First(List<DaemonNetwork> networks, Converter<DaemonNetwork, string[]?> find) => networks.ConvertAll(find).Find(found => found is not null);

    private static string[]? Qualified(DaemonNetwork network, string name) =>
        name.EndsWith($".{network.Name}", StringComparison.OrdinalIgnoreCase)
            ? network.AddressesOf(name[..^(network.Name.Length + 1)])
            : null;

    private static string[]? Pointer(DaemonNetwork network, string address) =>
        network.NameOf(address) is { } name && DnsQuestion.IsValidName($"{name}.{network.Name}")
            ? [$"{name}.{network.Name}"]
            : null;
}
