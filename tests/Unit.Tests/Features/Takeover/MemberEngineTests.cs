using SwarmOrleans.Cli.Commands.Takeover;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Takeover;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.CommandLine;
using static SwarmOrleans.Tests.Unit.Control.ControlWorld;
using Availability = SwarmOrleans.Contracts.NodeSpec.Types.Availability;

namespace SwarmOrleans.Tests.Unit.Control;

/// <summary>Machines a and b, each with an engine that is a node. swarmd is a manager on a.</summary>
public sealed class MemberEngineTests : CommandLineTest
{
    private StoreView View => World.Store.Current;

    [Theory]
    [InlineData("10.0.0.1", null, 0)]
    [InlineData("192.0.2.1", "a-engine", 0)]
    [InlineData("192.0.2.1", null, 2)]
    public async Task GossipFault_IsReported_UnlessAnEngineIsOnAManagersMachine(string managerAddress, string? localEngine, int findings)
    {
        await World.CreateAsync(Engine("a", "10.0.0.1"), Engine("b", "10.0.0.2"), Agent("m", localEngine, NodeRole.Manager), new Manager { Id = "m-agent", Addr = $"{managerAddress}:2377" });

        Assert.Equal(findings, GossipFault.Of(View).Count());
        Assert.Equal(findings > 0, (await DoAsync("node", "inspect", "b")).Contains("run docker swarm join", StringComparison.Ordinal));
        Assert.Equal(findings > 0, (await World.Nodes.GetAsync("b-engine", Stop)).Status.Message.Contains("7946", StringComparison.Ordinal));
    }

    [Fact]
    public async Task SingleEngine_HasNoGossipFault()
    {
        await World.CreateAsync(Engine("a", "10.0.0.1"), new Manager { Id = "m", Addr = "192.0.2.1:2377" });

        Assert.Empty(GossipFault.Of(View));
    }

    [Fact]
    public async Task ManagersSocket_ReplacesDockerSock_InAssignmentsOnly_UntilThatNodeIsRemoved()
    {
        await CreateSwarmAsync();
        var service = await World.CreateServiceAsync(change: s => s.Task.Container.Mounts.Add(new Mount { Source = "/var/run/docker.sock", Target = "/sock" }));
        await World.CreateAsync(TaskOf(service, "task", TaskState.Running, nodeId: "a-engine"));
        string Source() => FormerManagers.WithApiSocket(View, View.Find<SwarmTask>("task")!).Spec.Container.Mounts[0].Source;
        Assert.Equal("/var/run/docker.sock", Source());
        Assert.Null(FormerManagers.Link(View, View.Find<Node>("b-agent")!));

        await World.CommitAsync(new StoreTransaction().Update(FormerManagers.Link(View, View.Find<Node>("a-agent")!)!));

        Assert.Equal(("/run/api.sock", "/var/run/docker.sock"), (Source(), View.Find<SwarmTask>("task")!.Spec.Container.Mounts[0].Source));
        Assert.Equal(["task"], View.Find<Node>("a-engine")!.FormerManager.StaleTaskIds);
        Assert.Null(FormerManagers.Link(View, View.Find<Node>("a-agent")!));
        await World.Nodes.RemoveAsync("a-agent", force: true, Stop);
        Assert.Equal("/var/run/docker.sock", Source());
    }

    [Fact]
    public async Task Conversion_CopiesLabels_MovesClaimsWithTheirGroup_AndDrainsTheEnginesAtItsEnd()
    {
        await CreateSwarmAsync();
        await World.CreateServiceAsync("db");
        await World.CreateServiceAsync("web");
        await World.CreateAsync(new VolumeClaim { Id = "db", Service = "db", Volume = "data", NodeId = "b-engine" }, new VolumeClaim { Id = "web", Service = "web", Volume = "www", NodeId = "a-engine" });
        Assert.Contains("b-engine", await DoAsync("node", "inspect", "b"), StringComparison.Ordinal);

        await DoAsync("node", "convert", "--yes", "--service", "db");

        Assert.Equal(("b-agent", "a-engine"), (View.Find<VolumeClaim>("db")!.NodeId, View.Find<VolumeClaim>("web")!.NodeId));
        Assert.Equal((Availability.Active, "b"), (View.Find<Node>("b-agent")!.Spec.Availability, View.Find<Node>("b-agent")!.Spec.Annotations.Labels["rack"]));
        await RefusedAsync(UseCaseError.FailedPrecondition, "already left", () => World.Clusters.ConvertAsync("c", new Conversion { WaitingServiceIds = { View.FindByName<Service>("db")!.Id } }, Stop));

        await StoreAsync("y\n", "node", "convert");

        Assert.Equal((null, "a-agent", true), (View.Cluster!.Conversion, View.Find<VolumeClaim>("web")!.NodeId, View.Find<Node>("a-engine").IsDrained()));
        Assert.Matches("^ID +: b-agent", await DoAsync("node", "inspect", "b"));
        await FailsAsync("nothing to convert", "node", "convert");
    }

    [Fact]
    public async Task Plan_GroupsServicesByTheirNetworks_AndChangesNothingUnconfirmed()
    {
        await CreateSwarmAsync();
        await World.CreateAsync(Network("front"), Network("back"));
        await ServiceOnAsync("proxy", "front");
        await ServiceOnAsync("db", "back");
        await ServiceOnAsync("app", "front", "back");
        await World.CreateAsync(TaskOf(await ServiceOnAsync("lone"), "task", TaskState.Running, nodeId: "b-engine"));
        var before = View.Version;

        Assert.EndsWith(
            "Group 1, on back, front:\n  app: no task restarts\n  db: no task restarts\n  proxy: no task restarts\n\nGroup 2:\n  lone: 1 task restarts",
            await DoAsync("node", "convert", "--dry-run"),
            StringComparison.Ordinal);
        await FailsAsync("not confirmed", "node", "convert");
        await World.CreateServiceAsync("pinned", s => s.Task.Placement = new Placement { Constraints = { "node.id==b-engine" } });
        await FailsAsync("blockers", "node", "convert", "--yes");
        Assert.Equal(before + 1, View.Version);
    }

    [Fact]
    public async Task Plan_TellsTheTruthAboutLocalData()
    {
        await CreateSwarmAsync();
        var db = await World.CreateServiceAsync("db", s => s.Task.Container.Mounts.Add(new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = "/data" }));
        await World.CreateAsync(new SwarmTask(TaskOf(db, "task", TaskState.Running, nodeId: "b-engine")) { Spec = db.Spec.Task });
        Assert.EndsWith("stays with data", await DoAsync("node", "convert", "--dry-run"), StringComparison.Ordinal);

        var (nodes, tasks) = (View.All<Node>().Select(n => n.Clone()).ToList(), View.All<SwarmTask>().ToList());
        nodes.Find(n => n.Id == "b-engine")!.Spec.Availability = Availability.Pause;
        var plan = new ConversionPlan(nodes, [db], [], tasks, new Cluster { Spec = new ClusterSpec { VolumeAffinity = VolumeAffinity.None } });

        Assert.StartsWith("service db has local data on b", Assert.Single(plan.Blockers), StringComparison.Ordinal);
        Assert.Contains("may start away from data", plan.Describe(db), StringComparison.Ordinal);
    }

    private static Node Engine(string name, string address) => new()
    {
        Id = $"{name}-engine",
        Spec = new NodeSpec { Annotations = new Annotations { Labels = { ["rack"] = name } } },
        Status = new NodeStatus { State = NodeStatus.Types.State.Ready, Addr = address },
        Description = new NodeDescription { Hostname = name, IsEngine = true },
    };

    private static Node Agent(string name, string? engine, NodeRole role) => new()
    {
        Id = $"{name}-agent",
        Role = role,
        Spec = new NodeSpec { DesiredRole = role, Availability = Availability.Drain },
        Status = new NodeStatus { State = NodeStatus.Types.State.Ready },
        Description = new NodeDescription
        {
            Hostname = name,
            NetworkOffer = new NetworkOffer(),
            Capabilities = { FrozenCapabilities.Of(allowsExec: true) },
            MemberEngine = engine is null ? null : new MemberEngine { NodeId = engine, ApiSocket = "/run/api.sock" },
        },
    };

    private static Network Network(string name) => new() { Id = name, Spec = new NetworkSpec { Annotations = new Annotations { Name = name } } };

    private Task<Service> ServiceOnAsync(string name, params string[] networks) =>
        World.CreateServiceAsync(name, s => s.Task.Networks.AddRange(networks.Select(n => new NetworkAttachmentConfig { Target = n })));

    private Task<StoreView> CreateSwarmAsync() => World.CreateAsync(
        new Cluster { Id = "c", Spec = new ClusterSpec { Annotations = new Annotations { Name = "default" } } },
        Engine("a", "10.0.0.1"),
        Engine("b", "10.0.0.2"),
        Agent("a", "a-engine", NodeRole.Manager),
        Agent("b", "b-engine", NodeRole.Worker));
}
