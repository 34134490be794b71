using System.Text;
using System.Text.Json.Nodes;
using Grpc.Core;
using SwarmOrleans.Cli.CommandTree;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Silo.Planning;
using SwarmOrleans.Tests.Unit.Admitting;
using SwarmOrleans.Tests.Unit.CommandLine;
using SwarmOrleans.Tests.Unit.Releases;
using Availability = SwarmOrleans.Contracts.NodeSpec.Types.Availability;

namespace SwarmOrleans.Tests.Unit.NodeChanges;

/// <summary>The forecast of changes to roles, labels and availability, in every front end.</summary>
public sealed class NodeChangeTests : FrontEndTest
{
    private const string Stops = "service shop_db may no longer run on a, so shop_db.1 will stop at once";
    private const string LeavesData = "shop_db.1 leaves volume data behind on a";

    public NodeChangeTests()
    {
        Change<Node>("a", node => node.Spec.Annotations = new Annotations { Labels = { ["disk"] = "ssd" } });
        AddNode("b");
        AddNode("c");
        Change<Node>("a", node => node.Spec.DesiredRole = NodeRole.Manager);
    }

    [Theory]
    [InlineData("node.role==manager", "node demote a")]
    [InlineData("node.role==manager", "node update a --role worker")]
    [InlineData("node.labels.disk==ssd", "node update a --label-rm disk")]
    [InlineData("node.labels.disk!=hdd", "node update a --label-add disk=hdd")]
    [Covers("NOD-5")]
    public async Task Change_NamesTheTaskAndItsData_AndItsDryRunChangesNothing(string constraint, string command)
    {
        await DeployDatabaseOnAAsync(constraint);
        var before = View.Version;

        var plan = await RunAsync($"{command} --dry-run");

        Assert.Equal(before, View.Version);
        Assert.Matches(@"REPLACE +1 +\w+ +a +[bc]", plan.Text);
        AssertWarns(plan.Text);
        var spec = SpecOf("a");
        var answer = await RunAsync(command);
        Assert.True(answer.IsAccepted);
        AssertWarns(answer.Text);
        Assert.Equal(2, answer.Text.Split("Warning: ").Length - 1);
        Assert.NotEqual(spec, SpecOf("a"));
    }

    [Fact]
    public async Task Promotion_NamesTheTasksThatNeedAWorker()
    {
        await Swarm.DeployAsync(Constrained("web", "node.role==worker", replicas: 2));

        var answer = await RunAsync("node promote b c");

        Assert.Contains("on b, c, so shop_web.1, shop_web.2 will stop at once", answer.Text, StringComparison.Ordinal);
        Assert.Contains("service shop_web will stay down: no suitable node", answer.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SeveralNodes_AreForecastTogether()
    {
        var web = Constrained("web", "node.labels.disk==ssd", replicas: 3);
        web.MinReady = 2;
        await Swarm.DeployAsync(web);
        const string Missed = "service shop_web has min-ready 2, but the change leaves 1 of 3 replicas ready";

        var ofOne = await RunAsync("node update b --label-rm disk --dry-run");
        var ofTwo = await RunAsync("node update b c --label-rm disk");

        Assert.DoesNotContain("min-ready", ofOne.Text, StringComparison.Ordinal);
        Assert.Contains(Missed, ofTwo.Text, StringComparison.Ordinal);
        Assert.Empty(SpecOf("b").Annotations.Labels.Concat(SpecOf("c").Annotations.Labels));
    }

    [Fact]
    public async Task ChangeThatLetsATaskStartWithoutItsData_NamesIt_AndAsks()
    {
        await DeployDatabaseOnAAsync("node.labels.db!=no");
        const string Evict = "node update a b c --label-add db=no";
        Assert.Contains(LeavesData, (await RunAsync($"{Evict} --dry-run")).Text, StringComparison.Ordinal);
        await RunAsync(Evict);

        // This world has no constraint enforcer.
        var rejected = Swarm.Serving("db").Single().EndedAs(TaskState.Rejected, Swarm.Time.GetUtcNow());
        Change<SwarmTask>(rejected.Id, task => task.Status = rejected.Status);
        await PassAsync(30);

        var plan = await RunAsync("node update b --label-rm db --dry-run");
        var elsewhere = await RunOnTerminalAsync("node update b --label-rm db", "n");
        var atHome = await RunOnTerminalAsync("node update a --label-rm db", "n");

        Assert.Contains("volume data behind on a", plan.Text, StringComparison.Ordinal);
        Assert.Contains(LeavesData, elsewhere.Text, StringComparison.Ordinal);
        Assert.Equal((false, true, ""), (elsewhere.IsAccepted, atHome.IsAccepted, atHome.Text));
    }

    [Theory]
    [InlineData(true, "data", "shop_db.a leaves volume data behind on a")]
    [InlineData(false, "", "service shop_db loses its data, since no named volume has /var/lib/db")]
    public async Task DataWithoutAClaim_IsNamedToo(bool isGlobal, string volume, string warning)
    {
        var spec = ReleaseWorld.Spec("db", "good");
        spec.Task.Project = null;
        spec.Task.Placement = new Placement { Constraints = { "node.role==manager" } };
        spec.Task.Container.Mounts.Add(
            new Mount { Type = Mount.Types.Type.Volume, Source = volume, Target = "/var/lib/db" });
        await Swarm.DeployAsync(isGlobal ? new ServiceSpec(spec) { Global = new GlobalService() } : spec);

        var plan = await RunAsync("node demote a --dry-run");
        var answer = await RunOnTerminalAsync("node demote a", "n");

        Assert.Contains(warning, plan.Text, StringComparison.Ordinal);
        Assert.Contains(warning, answer.Text, StringComparison.Ordinal);
        Assert.False(answer.IsAccepted);
    }

    [Fact]
    public async Task ChangeThatStopsNothing_SaysNothing()
    {
        await DeployDatabaseOnAAsync("node.labels.disk==ssd");

        Assert.Equal("", (await RunAsync("node update a --label-add zone=1")).Text);
        Assert.Equal("", (await RunAsync("node demote a")).Text);
    }

    [Fact]
    public async Task Drain_NamesItsTasks_AndItsPlanStopsTheGlobalOnes()
    {
        var agent = new ServiceSpec(ReleaseWorld.Spec("agent", "good")) { Global = new GlobalService() };
        await Swarm.DeployAsync(agent, Constrained("web", "node.id!=c", replicas: 2));

        var plan = await RunAsync("node drain b --dry-run");
        var answer = await RunAsync("node drain b");

        Assert.Matches("shop_agent\nTasks +: 0 would start, 1 stop, 2 stay", plan.Text);
        Assert.Matches(@"^The drain will stop shop_agent\.b, shop_web\.\d\.\n$", answer.Text);
        await PassAsync(10);
        Assert.Matches("shop_agent\nTasks +: 1 would start", (await RunAsync("node activate b --dry-run")).Text);
    }

    [Theory]
    [InlineData("node demote a", "n", true, false)]
    [InlineData("node demote a", "", true, false)]
    [InlineData("node demote a", "y", true, true)]
    [InlineData("node drain a --force", "n", true, false)]
    [InlineData("node demote a --yes", "n", false, true)]
    [InlineData("node pause a", "n", false, true)]
    public async Task OnATerminal_ItAsksBeforeItLeavesData(string command, string input, bool asks, bool changes)
    {
        await DeployDatabaseOnAAsync("node.role==manager");
        var before = SpecOf("a");

        var answer = await RunOnTerminalAsync(command, input);

        Assert.Contains(LeavesData, answer.Text, StringComparison.Ordinal);
        Assert.Equal(asks, answer.Text.Contains("[y/N]", StringComparison.Ordinal));
        Assert.Equal((changes, changes), (answer.IsAccepted, !before.Equals(SpecOf("a"))));
    }

    [Fact]
    public async Task DryRun_FailsAsTheChangeWould()
    {
        Create(new Manager { Id = "a", Addr = "a:1" });

        var plan = await RunAsync("node demote a --dry-run");

        Assert.False(plan.IsAccepted);
        Assert.StartsWith("Error: attempting to demote the last manager", plan.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Console_ShowsWhatAnActivationStops()
    {
        await DeployDatabaseOnAAsync("node.labels.disk==ssd");
        Change<Node>("a", node => node.Spec = new NodeSpec { Availability = Availability.Pause });
        await OpenConsoleAsync();

        AssertWarns((await SendAsync("GET", "/nodes/a/change?act=activate")).Text);
    }

    [Fact]
    public async Task DockerApi_HasTheWarningsInItsResponse()
    {
        await DeployDatabaseOnAAsync("node.role==manager");
        await OpenDockerApiAsync();
        var path = $"/v1.44/nodes/a/update?version={View.Find<Node>("a")!.Meta.Version.Index}";

        var answer = await SendAsync("POST", path, """{"Role": "worker", "Availability": "active"}""");

        AssertWarns(string.Join('\n', JsonNode.Parse(answer.Text)!["Warnings"]!.AsArray().GetValues<string>()));
    }

    private static void AssertWarns(string text)
    {
        Assert.Contains(Stops, text, StringComparison.Ordinal);
        Assert.Contains(LeavesData, text, StringComparison.Ordinal);
    }

    private static ServiceSpec Constrained(string name, string constraint, ulong replicas)
    {
        var spec = ReleaseWorld.Spec(name, "good", replicas);
        spec.Task.Placement = new Placement { Constraints = { constraint }, VolumeAffinity = VolumeAffinity.Prefer };
        return spec;
    }

    private NodeSpec SpecOf(string id) => View.Find<Node>(id)!.Spec;

    // Afterwards, b is a manager too.
    private async Task DeployDatabaseOnAAsync(string constraint)
    {
        var spec = Constrained("db", constraint, replicas: 1);
        spec.Task.Container.Mounts.Add(new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = "/d" });
        await Swarm.DeployAsync(spec);
        Assert.Equal("a", Swarm.Serving("db").Single().NodeId);
        Change<Node>("b", node => node.Role = node.Spec.DesiredRole = NodeRole.Manager);
    }

    private async Task<Answer> RunOnTerminalAsync(string line, string input)
    {
        await using var output = new StringWriter();
        using var planner = new ServicePlanner(Store, new RandomIdSource(new Random(7)), Swarm.Time);
        var manager = new LoopbackInvoker(Api(planner));
        var terminal = new TerminalInfo(HasOutput: true, HasError: true, 200) { HasInput = true, Redraws = false };
        var typed = Encoding.UTF8.GetBytes(input);
        var command = SwarmctlCommand.Create(output, output, _ => manager, () => new MemoryStream(typed));
        var status = await command.In(terminal).RunAsync(line.Split(' '));
        return new Answer(status == 0, output.ToString());
    }
}
