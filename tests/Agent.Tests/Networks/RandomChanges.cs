using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using static SwarmOrleans.Tests.Unit.Agent.Networks.NetworkWorld;

namespace SwarmOrleans.Tests.Unit.Agent.Networks;

/// <summary>Random events on node n1, in a swarm so small that addresses, ports and names collide.</summary>
internal sealed class RandomChanges(int seed)
{
    public static readonly string[] Names = ["web", "db", "WWW", "tasks.web", "host"];

    private static readonly string[] Networks = ["ingress", "shop", "vault"];

    private readonly Random _random = new(seed);

    public bool OneIn(int count) => _random.Next(count) == 0;

    public void ApplyOne(OverlayState state)
    {
        var task = $"t{_random.Next(12)}";
        switch (_random.Next(16))
        {
            case 0:
                state.Withdraw(task);
                break;
            case 1:
                state.Readmit(task);
                break;
            case 2:
                state.Join(LocalTask(_random.Next(5)));
                break;
            case 3:
                state.Leave($"t{_random.Next(5)}");
                break;
            case 4:
                state.SetStandalone(task, Standalone());
                break;
            case 5 or 6:
                var node = (uint)_random.Next(2, 6);
                state.Avoid(new PeerLink($"n{node}", node, "", OneIn(2)), (Avoidance)_random.Next(3));
                break;
            default:
                state.Apply(Message(isComplete: OneIn(80)));
                break;
        }
    }

    public AssignmentsMessage Message(bool isComplete)
    {
        var type = isComplete ? AssignmentsMessage.Types.Type.Complete : AssignmentsMessage.Types.Type.Incremental;
        var message = new AssignmentsMessage { Type = type };
        for (var left = isComplete ? 60 : _random.Next(4); left > 0; left--)
        {
            var change = Update(_random.Next(8) switch
            {
                0 => RandomNode(),
                1 => new NetworkItem { Service = RandomService() },
                _ => new NetworkItem { Task = RandomTask() },
            });
            change.Action = OneIn(7) ? AssignmentChange.Types.AssignmentAction.Remove : default;
            message.Changes.Add(change);
        }

        if (isComplete || OneIn(20))
        {
            message.Changes.Add(Update(Node("n1", 1, canEncrypt: true)));
        }

        return message;
    }

    private int Mostly(int own) => OneIn(6) ? own + 1 : own;

    private string Name() => Names[_random.Next(Names.Length)];

    private NetworkItem RandomNode()
    {
        var id = OneIn(20) ? 1 : _random.Next(2, 6);
        var item = Node($"n{id}", (uint)Mostly(id), $"192.168.{_random.Next(2)}.{Mostly(id)}", canEncrypt: !OneIn(4));
        item.Node.IsDown = OneIn(4);
        item.Node.AnswersProbes = !OneIn(4);
        item.Node.FencesLostTasks = !OneIn(12);
        return item;
    }

    private NetworkService RandomService()
    {
        var id = _random.Next(3);
        var service = new NetworkService { Id = $"s{id}", Name = Name() };
        foreach (var (index, network) in Networks.Index().Skip(1).Where(_ => !OneIn(3)))
        {
            var address = $"10.{index}.0.{Mostly(20 + id)}";
            service.Addresses.Add(new NetworkAddress { NetworkId = network, Address = address });
        }

        for (var left = _random.Next(4); left > 0; left--)
        {
            var port = new PortConfig
            {
                Protocol = (PortConfig.Types.Protocol)_random.Next(3),
                PublishedPort = (uint)(Mostly(8000 + id) + (100 * _random.Next(2))),
                TargetPort = (uint)_random.Next(80, 82),
                HostIp = OneIn(3) ? $"127.0.0.{_random.Next(1, 3)}" : "",
            };
            (port.HostIp.Length == 0 ? service.Ports : service.BoundPorts).Add(port);
        }

        if (service.Ports is [{ TargetPort: 81 } retargeted, ..])
        {
            var former = new PortConfig(retargeted) { TargetPort = 80 };
            service.FormerPorts.Add(new FormerPorts { Key = 1, Ports = { former } });
        }

        service.RoutedPorts.AddRange(Enumerable.Range(80, _random.Next(3)).Select(port => (uint)port));
        return service;
    }

    private NetworkTask RandomTask()
    {
        var id = _random.Next(12);
        var task = new NetworkTask
        {
            Id = $"t{id}",
            ServiceId = OneIn(6) ? "" : $"s{_random.Next(3)}",
            NodeId = $"n{_random.Next(1, 6)}",
            IsOpen = !OneIn(3),
            IsRouted = OneIn(3),
            PortsKey = (ulong)id % 3,
            Starts = (ulong)_random.Next(2),
            Standalone = OneIn(8) ? Standalone() : null,
        };
        task.IsStopping = !task.IsOpen && OneIn(2);
        task.IsLost = !task.IsOpen && !task.IsStopping && OneIn(2);
        task.IsStarting = !task.IsOpen && OneIn(2);
        task.IsFallback = !task.IsOpen && OneIn(2);
        task.Names.AddRange(OneIn(4) ? [] : new[] { task.Id, Name() });
        foreach (var (index, network) in Networks.Index().Where(_ => !OneIn(4)))
        {
            var address = new NetworkAddress { NetworkId = network, Address = $"10.{index}.0.{Mostly(2 + id)}" };
            address.Aliases.AddRange(OneIn(2) ? [] : new[] { Name() });
            task.Addresses.Add(address);
        }

        return task;
    }

    private StandaloneContainers Standalone() => new()
    {
        Containers = { new StandaloneContainer { Address = $"10.1.0.{_random.Next(2, 14)}", Names = { Name() } } },
    };

    private LocalTask LocalTask(int id)
    {
        var task = new SwarmTask { Id = $"t{id}" };
        foreach (var (index, name) in Networks.Index().Where(network => network.Index == 1 || OneIn(2)))
        {
            var address = $"10.{index}.0.{Mostly(2 + id)}";
            task.Networks.Add(Attachment(name, 4096 + (uint)index, $"10.{index}.0", address, isEncrypted: index == 2));
        }

        return SwarmOrleans.Agent.Networks.LocalTask.Of(task)!;
    }
}
