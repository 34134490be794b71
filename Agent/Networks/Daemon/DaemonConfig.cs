using System.Collections.Immutable;
using System.Net;
using System.Text.Json.Serialization;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Everything that the agent tells the network daemon. It is a file, so the daemon works while the agent is down.</summary>
internal sealed class DaemonConfig
{
    /// <summary>New each time that the file is written whole. It comes first, where a reader looks for it.</summary>
    public string Generation { get; set; } = "";

    /// <summary>The overlay networks of this node, in DNS search order.</summary>
    public List<DaemonNetwork> Networks { get; set; } = [];

    /// <summary>A changed copy.</summary>
    public DaemonConfig With(List<DnsChange> changes)
    {
        var copy = (DaemonConfig)MemberwiseClone();
        copy.Networks = Networks.ConvertAll(n => changes.Find(c => c.NetworkId == n.Id) is { } own ? n.With(own) : n);
        return copy;
    }
}

/// <summary>An overlay network as the network daemon needs it.</summary>
internal sealed class DaemonNetwork
{
    // These hide the entries of Names and Pointers, which all copies share.
    private ImmutableDictionary<string, ImmutableSortedSet<string>>? _changedNames;
    private ImmutableDictionary<string, string?>? _changedPointers;

    public string Id { get; set; } = "";

    public string Name { get; set; } = "";

    /// <summary>The gateway address of each subnet.</summary>
    public Dictionary<string, string> Gateways { get; set; } = [];

    public int Mtu { get; set; }

    /// <summary>Addresses by lower-case name, without appended changes. <see cref="AddressesOf"/> has those.</summary>
    public Dictionary<string, string[]> Names { get; set; } = [];

    /// <summary>Container names by address, without appended changes. <see cref="NameOf"/> has those.</summary>
    public Dictionary<string, string> Pointers { get; set; } = [];

    /// <summary>Null if the lower-case name has none.</summary>
    public string[]? AddressesOf(string name)
    {
        if (_changedNames is null || !_changedNames.TryGetValue(name, out var addresses))
        {
            return Names.GetValueOrDefault(name);
        }

        return addresses.IsEmpty ? null : [.. addresses];
    }

    /// <summary>The addresses of all names with the lower-case prefix.</summary>
    public IEnumerable<string> AddressesOfNamesWith(string prefix) => Names.Keys
        .Concat(_changedNames?.Keys ?? [])
        .Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
        .SelectMany(name => AddressesOf(name) ?? []);

    /// <summary>Null if no container has the address.</summary>
    public string? NameOf(string address) =>
        _changedPointers?.TryGetValue(address, out var name) == true ? name : Pointers.GetValueOrDefault(address);

    /// <summary>A changed copy, for <see cref="AddressesOf"/> and <see cref="NameOf"/>.</summary>
    public DaemonNetwork With(DnsChange change)
    {
        var names = _changedNames ?? [];
        foreach (var name in change.Added.Keys.Union(change.Removed.Keys))
        {
            var addresses = names.GetValueOrDefault(name)
                ?? Names.GetValueOrDefault(name, []).ToImmutableSortedSet(StringComparer.Ordinal);
            addresses = addresses.Except(change.Removed.GetValueOrDefault(name, []));
            names = names.SetItem(name, addresses.Union(change.Added.GetValueOrDefault(name, [])));
        }

        var copy = (DaemonNetwork)MemberwiseClone();
        copy._changedNames = names;
        copy._changedPointers = (_changedPointers ?? []).SetItems(change.Pointers);
        return copy;
    }

    /// <summary>Null if the address is not in this network.</summary>
    public string? GatewayOf(IPAddress address)
    {
        foreach (var (subnet, gateway) in Gateways)
        {
            if (IPNetwork.Parse(subnet).Contains(address))
            {
                return gateway;
            }
        }

        return null;
    }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(DaemonConfig))]
[JsonSerializable(typeof(List<DnsChange>))]
[JsonSerializable(typeof(List<DriverEndpoint>))]
[JsonSerializable(typeof(DriverRequest))]
[JsonSerializable(typeof(Dictionary<string, string>))]
internal sealed partial class DaemonJson : JsonSerializerContext;
