using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Derives the network daemon's configuration from the managers' state and the local tasks.</summary>
internal sealed class DaemonPlan
{
    private readonly RouterSelf _self;
    private readonly List<LocalNetwork> _networks;
    private readonly Dictionary<string, DnsRecords> _records;

    private DaemonPlan(IReadOnlyCollection<LocalTask> tasks, RouterSelf self)
    {
        var networks = LocalTask.NetworksOf(tasks).Where(n => !n.IsIngress);
        _self = self;
        _networks = [.. networks.OrderBy(n => n.IsInternal).ThenBy(n => n.Name, StringComparer.Ordinal)];
        _records = _networks.ToDictionary(n => n.Id, n => new DnsRecords(n));
    }

    /// <summary>The whole plan. Pure.</summary>
    public static DaemonPlan Of(NetworkState state, IReadOnlyCollection<LocalTask> tasks, RouterSelf self)
    {
        var plan = new DaemonPlan(tasks, self);
        foreach (var service in state.Services.Values)
        {
            plan.CountService(service, 1);
        }

        foreach (var task in state.Tasks.Values)
        {
            plan.CountTask(TaskView.Of(state, task), 1);
        }

        return plan;
    }

    /// <summary>Adds the service's records with a count of 1, and removes them with -1.</summary>
    public void CountService(NetworkService service, int count)
    {
        foreach (var vip in service.Addresses)
        {
            _records.GetValueOrDefault(vip.NetworkId)?.CountVip(service, vip.Address, count);
        }

        foreach (var id in service.DnsrrNetworkIds)
        {
            _records.GetValueOrDefault(id)?.CountDnsrrService(service, count);
        }
    }

    /// <summary>The same for a task.</summary>
    public void CountTask(TaskView view, int count)
    {
        foreach (var address in view.Task.Addresses)
        {
            _records.GetValueOrDefault(address.NetworkId)?.CountTask(view, address, count);
        }
    }

    /// <summary>The changes since the last call; none at the first.</summary>
    public List<DnsChange> TakeChanges() => [.. _records.Values.Select(r => r.TakeChange()).OfType<DnsChange>()];

    public DaemonConfig ToConfig()
    {
        var config = ForBoot();
        foreach (var network in config.Networks)
        {
            network.Names = _records[network.Id].Names;
            network.Pointers = _records[network.Id].Pointers;
        }

        return config;
    }

    /// <summary>The part that is still true after a reboot: enough to start containers, without DNS records.</summary>
    public DaemonConfig ForBoot() => new()
    {
        Networks = _networks.ConvertAll(n => new DaemonNetwork
        {
            Id = n.Id,
            Name = n.Name,
            Gateways = n.Gateways.Split(' ').ToDictionary(g => $"{Subnet.TryParse(g)}", g => g.Split('/')[0]),
            Mtu = Math.Min(n.MtuWithin(_self.Mtu), _self.MeshMtu),
        }),
    };
}
