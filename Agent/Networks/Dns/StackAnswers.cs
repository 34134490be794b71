namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Stacks that share a network may each have a "db". A container gets the addresses of its own stack, whose services
/// and tasks are named STACK_NAME (NET-14). Pure.
/// </summary>
internal static class StackAnswers
{
    /// <summary>The endpoint's driver option that tells the network daemon a container's stack.</summary>
    public const string Option = "swarmorleans.stack";

    private const string Tasks = "tasks.";

    /// <summary>Marks a service whose name has no address while it has no task. No host name has a space.</summary>
    public static string RecordOf(string service) => $"dnsrr {service}";

    /// <returns>Null if the name is not one of that stack, or needs no choice.</returns>
    public static string[]? Find(string name, string stack, List<DaemonNetwork> networks)
    {
        var answers = networks.ConvertAll(network => network.AddressesOf(name) ?? []);
        var count = answers.Sum(addresses => addresses.Length);
        if (stack.Length == 0 || count == 0)
        {
            return null;
        }

        var prefix = $"{stack.ToLowerInvariant()}_";
        var qualifier = name.StartsWith(Tasks, StringComparison.Ordinal) ? Tasks.Length : 0;
        if (name.AsSpan(qualifier).StartsWith(prefix, StringComparison.Ordinal))
        {
            return null;
        }

        var service = prefix + name[qualifier..];
        var isOwnService = networks.Exists(network => network.AddressesOf(service) is not null)
            || networks.Exists(network => network.AddressesOf(RecordOf(service)) is not null);
        if (count == 1 && !isOwnService)
        {
            return null;
        }

        // The full name spares a search of all names, unless another service has the short one too.
        var fullName = name.Insert(qualifier, prefix);
        foreach (var (network, addresses) in networks.Zip(answers).Where(pair => pair.Second.Length > 0))
        {
            var own = (network.AddressesOf(fullName) ?? []).ToHashSet();
            if (!own.IsSupersetOf(addresses))
            {
                own.UnionWith(network.AddressesOfNamesWith(prefix));
            }

            if (Array.FindAll(addresses, own.Contains) is { Length: > 0 } found)
            {
                return found;
            }
        }

        // Its own database has no task now. Another stack's must not get the writes.
        return isOwnService ? [.. networks.SelectMany(network => network.AddressesOf(fullName) ?? [])] : null;
    }
}
