using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The DNS records of one overlay network (NET-14). A count of 1 adds, and -1 removes.</summary>
internal sealed class DnsRecords(LocalNetwork network)
{
    private readonly DnsNames _names = new();
    private readonly Claims<string, string> _pointers = new();

    /// <summary>Addresses by lower-case name.</summary>
    public Dictionary<string, string[]> Names => _names.ToDictionary();

    /// <summary>Container names by address.</summary>
    public Dictionary<string, string> Pointers => _pointers.Keys.ToDictionary(a => a, a => _pointers.Find(a)!);

    public void CountVip(NetworkService service, string address, int count) =>
        _names.Count(service.Name, address, NameRank.Service, count);

    public void CountDnsrrService(NetworkService service, int count) =>
        _names.Count(StackAnswers.RecordOf(service.Name), "0.0.0.0", NameRank.Service, count);

    /// <summary>The records for one of the task's addresses.</summary>
    public void CountTask(TaskView view, NetworkAddress address, int count)
    {
        var task = view.Task;
        if (view.Service is { } service)
        {
            var isLastResort = view.IsLastResort(network.IsEncrypted);
            var isBackend = isLastResort || (view.IsReachable && (task.IsOpen || (task.IsFallback && !view.IsServed)));
            CountServiceNames(service, address, isBackend, view.Avoidance.On(network.IsEncrypted), count);
            if (!view.IsServed && !isLastResort && VipOf(service, address) is { } vip)
            {
                _names.Count(UnreadyServices.RecordOf(vip), address.Address, NameRank.Service, count);
            }
        }

        var names = task.Standalone?.Containers.FirstOrDefault(c => c.Address == address.Address)?.Names ?? task.Names;
        var hasNames = (view.IsReachable && !task.IsFenced) || view.AnswersWhileLost(network.IsEncrypted);
        if (!hasNames || names.Count == 0)
        {
            return;
        }

        _pointers.Count(address.Address, names[0], count);
        var rank = task.IsOpen ? NameRank.RunningContainer : NameRank.OtherContainer;
        foreach (var name in names)
        {
            _names.Count(name, address.Address, rank, count);
        }
    }

    /// <summary>The change since the last call; null if there is none, and at the first.</summary>
    public DnsChange? TakeChange()
    {
        var names = _names.TakeChanges();
        var pointers = _pointers.TakeChanges();
        if (names.Count + pointers.Count == 0)
        {
            return null;
        }

        return new DnsChange
        {
            NetworkId = network.Id,
            Added = ByName(names, 1),
            Removed = ByName(names, -1),
            Pointers = pointers.ToDictionary(p => p.Key, p => p.New),
        };
    }

    private static Dictionary<string, string[]> ByName(
        Dictionary<(string Name, string Address), int> records, int count) =>
        records.Where(r => r.Value == count).GroupBy(r => r.Key.Name, r => r.Key.Address)
            .ToDictionary(name => name.Key, name => name.ToArray());

    private static string? VipOf(NetworkService service, NetworkAddress address) =>
        service.Addresses.FirstOrDefault(vip => vip.NetworkId == address.NetworkId)?.Address;

    private void CountServiceNames(
        NetworkService service, NetworkAddress address, bool isBackend, Avoidance avoidance, int count)
    {
        var rank = avoidance switch
        {
            Avoidance.Withdrawn => NameRank.WithdrawnBackend,
            Avoidance.Suspected => NameRank.SuspectedBackend,
            _ => NameRank.Service,
        };
        var vip = VipOf(service, address);
        foreach (var name in address.Aliases.Prepend(service.Name))
        {
            if (vip is not null || isBackend)
            {
                _names.Count(name, vip ?? address.Address, rank, count);
            }

            if (isBackend)
            {
                _names.Count($"tasks.{name}", address.Address, NameRank.Service, count);
            }
        }
    }
}
