using SwarmOrleans.Contracts;

namespace SwarmOrleans.Benchmarks.Micro.OverlayFigures;

/// <summary>The messages that node 1 gets in a swarm with as many nodes as tasks. Each service is published.</summary>
/// <param name="tasks">The number of tasks, and of nodes.</param>
/// <param name="replicas">Tasks per service.</param>
/// <param name="isShared">The services are on a network of node 1's own task.</param>
internal sealed class KnownTasks(int tasks, int replicas, bool isShared)
{
    public static string NodeId => Id('n', 1);

    public bool AnswersProbes { get; init; }

    public static SwarmTask LocalTask => new()
    {
        Id = "local",
        Networks = { new NetworkAttachment { Addresses = { "10.1.255.250/16" }, Network = Shop } },
    };

    private static Network Shop => new()
    {
        Id = "shop",
        Spec = new NetworkSpec { Annotations = new Annotations { Name = "shop" } },
        DriverState = new Driver
        {
            Name = "overlay",
            Options = { ["com.docker.network.driver.overlay.vxlanid_list"] = "4097" },
        },
        Ipam = new IPAMOptions { Configs = { new IPAMConfig { Subnet = "10.1.0.0/16", Gateway = "10.1.0.1" } } },
    };

    public AssignmentsMessage Complete()
    {
        var message = new AssignmentsMessage();
        message.Changes.AddRange(Enumerable.Range(1, tasks + 1).Select(number => Update(Node(number))));
        message.Changes.AddRange(Enumerable.Range(0, tasks / replicas).Select(number => Update(Service(number))));
        message.Changes.AddRange(Enumerable.Range(0, tasks).Select(slot => Update(Task(slot, isOpen: true))));
        return message;
    }

    /// <summary>One task after another stops, goes, comes back and opens.</summary>
    public AssignmentsMessage TaskChange(int step)
    {
        var phase = step % 4;
        return Incremental(Task(step / 4 * 37 % tasks, isOpen: phase == 3), isGone: phase == 1);
    }

    /// <summary>One node after another goes and comes back.</summary>
    public AssignmentsMessage NodeChange(int step) =>
        Incremental(Node(2 + (step / 2 * 37 % tasks)), isGone: step % 2 == 0);

    private static string Id(char kind, int number) => $"{kind}{number:d24}";

    private static NetworkAddress Address(string network, int prefix, int number) =>
        new() { NetworkId = network, Address = $"10.{prefix}.{number >> 8}.{number & 255}" };

    private static AssignmentChange Update(NetworkItem item) =>
        new() { Assignment = new Assignment { NetworkItem = item } };

    private static AssignmentsMessage Incremental(NetworkItem item, bool isGone)
    {
        var change = Update(item);
        if (isGone)
        {
            change.Action = AssignmentChange.Types.AssignmentAction.Remove;
        }

        return new AssignmentsMessage { Type = AssignmentsMessage.Types.Type.Incremental, Changes = { change } };
    }

    private NetworkItem Node(int number) => new()
    {
        Node = new NetworkNode
        {
            Id = Id('n', number),
            Number = (uint)number,
            Address = $"127.0.{number >> 8}.{number & 255}",
            Port = 4789,
            AnswersProbes = AnswersProbes,
        },
    };

    private NetworkItem Service(int number)
    {
        var service = new NetworkService { Id = Id('s', number) };
        service.Ports.Add(new PortConfig { TargetPort = 80, PublishedPort = (uint)(10_000 + number) });
        if (isShared)
        {
            service.Name = $"web{number}";
            service.Addresses.Add(Address("shop", 1, 40_000 + number));
        }

        return new NetworkItem { Service = service };
    }

    private NetworkItem Task(int slot, bool isOpen)
    {
        var task = new NetworkTask
        {
            Id = Id('t', slot),
            ServiceId = Id('s', slot / replicas),
            NodeId = Id('n', slot + 2),
            IsOpen = isOpen,
            Addresses = { Address("ingress", 0, slot + 2) },
        };
        if (isShared)
        {
            task.Addresses.Add(Address("shop", 1, slot + 2));
            task.Names.AddRange([$"web{slot / replicas}.{slot}.{task.Id}", $"{slot:x12}"]);
        }

        return new NetworkItem { Task = task };
    }
}
