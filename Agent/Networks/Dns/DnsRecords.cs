using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The DNS records of one overlay network (NET-14).</summary>
internal sealed class DnsRecords
{
    private readonly Dictionary<string, (Rank Rank, SortedSet<string> Addresses)> _names = [];

    // Where two kinds of owner have the same name, the earlier kind hides the later.
    private enum Rank
    {
        Service,
        RunningContainer,
        OtherContainer,
    }

    /// <summary>Addresses by lower-case name.</summary>
    public Dictionary<string, string[]> Names => _names.ToDictionary(n => n.Key, n => n.Value.Addresses.ToArray());

    /// <summary>Container names by address.</summary>
    public Dictionary<string, string> Pointers { get; } = [];

    /// <summary>The records of each network that the local tasks are on, by network id. Pure.</summary>
    public static Dictionary<string, DnsRecords> Of(NetworkState state, IReadOnlyCollection<LocalTask> tasks)
    {
        var networks = LocalTask.NetworksOf(tasks).Where(n => !n.IsIngress).ToDictionary(n => n.Id, _ => new DnsRecords());
        foreach (var service in state.Services.Values)
        {
            foreach (var vip in service.Addresses)
            {
                networks.GetValueOrDefault(vip.NetworkId)?.Add(service.Name, vip.Address, Rank.Service);
            }
        }

        var open = state.Tasks.Values.Where(task => task.IsOpen && state.IsReachable(task));
        var served = open.Select(task => task.ServiceId).ToHashSet();
        foreach (var task in state.Tasks.Values)
        {
            var isReachable = state.IsReachable(task);
            var isBackend = isReachable && (task.IsOpen || (task.IsFallback && !served.Contains(task.ServiceId)));
            foreach (var address in task.Addresses)
            {
                if (networks.TryGetValue(address.NetworkId, out var records))
                {
                    records.AddService(state.Services.GetValueOrDefault(task.ServiceId), address, isBackend);
                    var names = task.Standalone?.Containers.FirstOrDefault(c => c.Address == address.Address)?.Names ?? task.Names;
                    records.AddContainer(isReachable ? names : [], address.Address, task.IsOpen ? Rank.RunningContainer : Rank.OtherContainer);
                }
            }
        }

        return networks;
    }

    private void AddService(NetworkService? service, NetworkAddress address, bool isBackend)
    {
        var vip = service?.Addresses.FirstOrDefault(a => a.NetworkId == address.NetworkId)?.Address;
        foreach (var name in service is null ? [] : address.Aliases.Prepend(service.Name))
        {
            if (vip is not null || isBackend)
            {
                Add(name, vip ?? address.Address, Rank.Service);
            }

            if (isBackend)
            {
                Add($"tasks.{name}", address.Address, Rank.Service);
            }
        }
    }

    private void AddContainer(IEnumerable<string> names, string address, Rank rank)
    {
        foreach (var name in names)
        {
            Pointers.TryAdd(address, name);
            Add(name, address, rank);
        }
    }

    private void Add(string name, string address, Rank rank)
    {
        var key = name.ToLowerInvariant();
        if (!_names.TryGetValue(key, out var entry) || rank < entry.Rank)
        {
            _names[key] = entry = (rank, new SortedSet<string>(StringComparer.Ordinal));
        }

        if (rank == entry.Rank)
        {
            entry.Addresses.Add(address);
        }
    }
}
