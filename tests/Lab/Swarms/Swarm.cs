using CliWrap.Buffered;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Lab.Swarms;

/// <summary>The lab's swarm, as one of its managers shows it.</summary>
public sealed class Swarm
{
    private readonly TestLab _lab;

    internal Swarm(TestLab lab)
    {
        _lab = lab;
        Contact = lab.Hosts[0];
    }

    /// <summary>The manager that commands and RPCs go to.</summary>
    public Host Contact { get; set; }

    public Control.ControlClient Control => Contact.Swarmd.Control;

    /// <summary>Options for an RPC that must not hang on a frozen manager.</summary>
    public static CallOptions Deadline => new(deadline: TimeProvider.System.GetUtcNow().UtcDateTime.AddSeconds(15));

    /// <summary>Runs swarmctl on the contact. It must succeed.</summary>
    public Task<string> CtlAsync(params IEnumerable<string> arguments) => Contact.RunAsync("swarmctl", arguments);

    public Task<BufferedCommandResult> TryCtlAsync(params IEnumerable<string> arguments) =>
        Contact.TryAsync("swarmctl", arguments);

    /// <summary>Runs the docker CLI against the contact's Docker API. It must succeed.</summary>
    public Task<string> DockerAsync(params IEnumerable<string> arguments) =>
        Contact.RunAsync("docker", ["--host", Swarmd.DockerApi, .. arguments]);

    public Task<BufferedCommandResult> TryDockerAsync(params IEnumerable<string> arguments) =>
        Contact.TryAsync("docker", ["--host", Swarmd.DockerApi, .. arguments]);

    public async Task<IReadOnlyList<Node>> NodesAsync() =>
        (await Control.ListNodesAsync(new ListNodesRequest(), Deadline)).Nodes;

    /// <summary>The host's node: the newest one, if it has joined more than once.</summary>
    public async Task<Node> NodeAsync(Host host) =>
        (await NodesAsync()).Where(node => node.Description?.Hostname == host.Name).MaxBy(node => node.Meta.CreatedAt)
        ?? throw new LabException($"{host} is not a node");

    public async Task<IReadOnlyList<Service>> ServicesAsync() =>
        (await Control.ListServicesAsync(new ListServicesRequest(), Deadline)).Services;

    public async Task<Service> ServiceAsync(string name) =>
        (await ServicesAsync()).SingleOrDefault(service => service.Spec.Annotations.Name == name)
        ?? throw new LabException($"there is no service {name}");

    /// <summary>All tasks of a service, including its history.</summary>
    public async Task<IReadOnlyList<SwarmTask>> TasksAsync(string service)
    {
        var filters = new ListTasksRequest.Types.Filters { ServiceIds = { (await ServiceAsync(service)).Id } };
        return (await Control.ListTasksAsync(new ListTasksRequest { Filters = filters }, Deadline)).Tasks;
    }

    /// <summary>The tasks of a service that should run, and do.</summary>
    public async Task<IReadOnlyList<SwarmTask>> RunningAsync(string service) =>
    [
        .. (await TasksAsync(service))
            .Where(task => task is { DesiredState: TaskState.Running, Status.State: TaskState.Running, Lost: false }),
    ];

    public async Task<Host> HostOfAsync(SwarmTask task) =>
        HostOf((await Control.GetNodeAsync(new GetNodeRequest { NodeId = task.NodeId }, Deadline)).Node);

    /// <summary>Waits until exactly so many tasks of a service run, and returns them.</summary>
    public async Task<IReadOnlyList<SwarmTask>> UntilRunningAsync(string service, int count = 1, int seconds = 120)
    {
        IReadOnlyList<SwarmTask> running = [];
        await Wait.UntilAsync(
            $"{count} tasks of {service} run",
            async () =>
            {
                running = await RunningAsync(service);
                return running.Count == count;
            },
            seconds);
        return running;
    }

    public Task UntilNodeAsync(Host host, NodeStatus.Types.State state) =>
        Wait.UntilAsync($"{host} is {state}", async () => (await NodeAsync(host)).Status.State == state);

    /// <summary>Waits until the nodes of these hosts are ready, and the managers among them are reachable.</summary>
    public async Task UntilReadyAsync(params IEnumerable<Host> hosts)
    {
        foreach (var host in hosts)
        {
            await Wait.UntilAsync($"{host} is ready", async () => IsReady(await NodeAsync(host)));
        }
    }

    /// <summary>Waits for a leader, and returns its host.</summary>
    public async Task<Host> LeaderAsync()
    {
        Node? leader = null;
        await Wait.UntilAsync("there is a leader", async () =>
        {
            leader = (await NodesAsync()).FirstOrDefault(node => node.ManagerStatus is { Leader: true });
            return leader is not null;
        });
        return HostOf(leader!);
    }

    public async Task<JoinTokens> TokensAsync() =>
        (await Control.ListClustersAsync(new ListClustersRequest(), Deadline)).Clusters.Single().RootCa.JoinTokens;

    /// <summary>Starts swarmd on all hosts, the first of them as managers, and waits until all are ready.</summary>
    public async Task CreateAsync(int managers)
    {
        await Contact.Swarmd.StartAsync();
        await UntilReadyAsync(Contact);
        var others = _lab.Hosts.Where(host => host != Contact);
        await Task.WhenAll(others.Select((host, i) => JoinAsync(host, asManager: i + 1 < managers)));
    }

    /// <summary>Starts swarmd on a host that has no state, and waits until its new node is ready.</summary>
    public async Task JoinAsync(Host host, bool asManager = false)
    {
        var known = (await NodesAsync()).Select(node => node.Id).ToHashSet();
        var tokens = await TokensAsync();
        var token = asManager ? tokens.Manager : tokens.Worker;
        await host.Swarmd.StartAsync("--join-addr", Contact.Swarmd.Address, "--join-token", token);
        await Wait.UntilAsync($"{host} has joined", async () =>
        {
            var node = await NodeAsync(host);
            return !known.Contains(node.Id) && IsReady(node);
        });
    }

    /// <summary>Runs <c>swarmd join</c>, which may fail, and starts swarmd when that calls systemctl.</summary>
    /// <param name="host">A host without state.</param>
    /// <param name="address">A manager's HOST:PORT.</param>
    /// <param name="asManager">Chooses the token.</param>
    public async Task<BufferedCommandResult> TryJoinCommandAsync(Host host, string address, bool asManager = false)
    {
        const string Request = "/run/lab-start-swarmd";
        var tokens = await TokensAsync();
        var token = asManager ? tokens.Manager : tokens.Worker;
        await host.WriteAsync("bin/systemctl", $"#!/bin/sh\ntouch {Request}\n", executable: true);
        var joining = host.TryAsync(host.Swarmd.Program, "join", "--token", token, address);
        await Wait.UntilAsync("join calls systemctl", () => joining.IsCompleted || File.Exists(host.PathOf(Request)));
        File.Delete(host.PathOf("bin/systemctl"));
        if (File.Exists(host.PathOf(Request)))
        {
            File.Delete(host.PathOf(Request));
            await host.Swarmd.StartAsync();
        }

        return await joining;
    }

    internal void Dispose()
    {
        foreach (var host in _lab.Hosts.Append(_lab.Client))
        {
            host.Swarmd.Channel.Dispose();
        }
    }

    private static bool IsReady(Node node)
    {
        var isReachable = node.ManagerStatus?.Reachability == RaftMemberStatus.Types.Reachability.Reachable;
        return node.Status.State == NodeStatus.Types.State.Ready
            && (node.Spec.DesiredRole == NodeRole.Worker || isReachable);
    }

    private Host HostOf(Node node) => _lab.Hosts.Single(host => host.Name == node.Description.Hostname);
}
