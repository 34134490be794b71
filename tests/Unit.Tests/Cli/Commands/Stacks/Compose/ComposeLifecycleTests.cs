using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ComposeLifecycleTests : RunningProjectTest
{
    private const string Chain = """
        db: {image: x, restart: always},
        app: {image: x, restart: always, depends_on: {db: {condition: service_healthy, restart: true}}},
        web: {image: x, restart: always, depends_on: [app]}
        """;

    public ComposeLifecycleTests() => Services(Chain.ReplaceLineEndings(" "));

    [Theory]
    [InlineData("stop", "Stop web|Stop app|Stop db")]
    [InlineData("-p shop stop db web", "Stop web|Stop db")]
    [InlineData("-p shop down", "Remove web|Remove app|Remove db")]
    [InlineData("down app", "Remove app")]
    [InlineData("restart", "Restart db|Restart app|Restart web")]
    [InlineData("restart db", "Restart db|Restart app")]
    [InlineData("restart --no-deps db", "Restart db")]
    [InlineData("rm -sf app", "Stop app|Remove app")]
    [InlineData("rm -f", "")]
    [InlineData("start", "")]
    public async Task Command_FollowsTheDependencies(string line, string events)
    {
        await UpAsync();

        await ComposeAsync(line);

        Assert.Equal(events, string.Join('|', Events));
    }

    [Theory]
    [InlineData("start app", "Start db|Start app")]
    [InlineData("up -d --no-push-local", "Start db|Start app|Start web")]
    [InlineData("up -d --no-push-local --no-deps web", "Start web")]
    public async Task StoppedServices_StartAfterTheirDependencies(string line, string events)
    {
        await UpAsync();
        await ComposeAsync("stop -t 7");
        Assert.Equal(7, Stored("db").Command.StopTimeout.Seconds);
        Events.Clear();

        Assert.DoesNotContain("Nothing has changed", await ComposeAsync(line), StringComparison.Ordinal);

        Assert.Equal(events, string.Join('|', Events));
    }

    [Fact]
    public async Task StoppedServices_StartInOrder_AfterTheClientHasGone()
    {
        await UpAsync();
        await ComposeAsync("stop");
        Events.Clear();
        BeforeCall = _ => Task.CompletedTask;

        await DoAsync(Up);
        for (var round = 0; round < 3; round++)
        {
            await ReconcileAsync();
        }

        Assert.Equal(["Start db", "Start app", "Start web"], Events);
    }

    [Fact]
    public async Task Dependant_StaysStopped_WhileItsDependencyIsNotHealthy()
    {
        await UpAsync();
        await ComposeAsync("stop");
        Unhealthy.Add("db");

        Says("--wait-timeout: the services are not ready after 1 s", await ComposeFailsAsync("start --wait-timeout 1"));

        Assert.Equal((false, true), (Stored("db").IsStopped(), Stored("app").IsStopped()));
    }

    [Fact]
    public async Task Up_StartsAServerThatExitedWith0_AndAStoppedContainer_ButNoMigrationThatSucceeded()
    {
        Services("init: {image: x}, db: {image: x}, cache: {image: x}, "
            + "app: {image: x, depends_on: {init: {condition: service_completed_successfully}}}");
        Exits["init"] = 0;
        Exits["db"] = 0;
        await UpAsync();
        Exits.Remove("db");
        await ChangeTaskAsync("cache", task => task.Lifecycle()!.Phase = Phase.Stopped);

        var plan = await RunAsync("", 2, [.. Up.Except(["--no-wait"]), "--dry-run"]);
        await UpAsync();

        Assert.Equal("Would start service shop_cache\nWould start service shop_db", plan);
        Assert.Equal(["Start cache, Start db"], Events);
    }

    [Theory]
    [InlineData("--keep-exited", 0ul)]
    [InlineData("--no-wait --keep-exited", 0ul)]
    [InlineData("--no-wait", 1ul)]
    public async Task ServerThatExitedWith0_IsReplacedWithoutAWait_UnlessItIsKept(string flags, ulong replacements)
    {
        Services("db: {image: x}");
        Exits["db"] = 0;
        await UpAsync();

        await UpAsync(flags);

        Assert.Equal(replacements, TaskOf("db").ForceUpdate);
        Assert.Empty(Events);
    }

    [Fact]
    public async Task Up_DoesNotReplaceAContainerWhoseSlowStartHasPausedItsUpdate()
    {
        Services("db: {image: x}");
        await UpAsync();
        await JudgeAsync();
        await ChangeTaskAsync(
            "db", task => task.Status.Container.Lifecycle.Phase = ContainerLifecycle.Types.Phase.Unhealthy);
        var paused = new UpdateStatus { State = UpdateStatus.Types.UpdateState.Paused };
        await CommitAsync(new StoreTransaction().Update(new Service(Stored("db")) { UpdateStatus = paused }));

        Assert.Equal("Nothing has changed.", await UpAsync());
    }

    [Theory]
    [InlineData("stop")]
    [InlineData("down")]
    public async Task NodeThatIsDown_IsReported_AndNotWaitedFor(string command)
    {
        await UpAsync();
        var node = World.Store.Current.Find<Node>("node1")!.Clone();
        node.Status.State = NodeStatus.Types.State.Down;
        await CommitAsync(new StoreTransaction().Update(node));
        IsNodeDown = true;

        var output = await ComposeAsync(command);

        Says("Warning: shop_db: node n1 is down; its task there may still run", LastError);
        Assert.DoesNotContain("Stopped", output, StringComparison.Ordinal);
        Assert.Equal("", await ComposeAsync("ps --services"));
    }

    [Fact]
    public async Task Remove_AsksFirst()
    {
        await UpAsync();
        await ComposeAsync("stop web");

        Says("pass --force", await ComposeFailsAsync("rm"));
        await StoreAsync("n\n", [.. Compose, "rm"]);
        Assert.NotNull(Stored("web"));
        Assert.Equal("Removed service shop_web", await StoreAsync("y\n", [.. Compose, "rm"]));
    }

    [Theory]
    [InlineData("down db", false, false)]
    [InlineData("rm -sfv db", true, false)]
    [InlineData("down -v db", true, true)]
    public async Task RemovalOfOneService_DeletesOnlyItsOwnVolumes(string line, bool losesAnonymous, bool losesNamed)
    {
        Services(
            "db: {image: x, volumes: [/data, 'own:/o', 'both:/b']}, web: {image: x, volumes: ['both:/b']}",
            "volumes: {own: , both: }");
        await UpAsync();
        var task = World.Store.Current.Find<SwarmTask>("db")!;
        var anonymous = LocalMounts.SourcesOf(task, node: null).Single(name => name.Contains('.'));
        foreach (var name in (string[])[anonymous, "shop_own", "shop_both"])
        {
            Volumes.Add(name, "a", "shop_db.1", (StackNames.StackLabel, "shop"));
        }

        var output = await ComposeAsync(line);

        Assert.Equal(losesAnonymous, output.Contains($"Removed volume {anonymous} on a", StringComparison.Ordinal));
        Assert.Equal(losesAnonymous, !Volumes.Left.Contains(anonymous, StringComparison.Ordinal));
        Assert.EndsWith(losesNamed ? "shop_both@a" : "shop_own@a shop_both@a", Volumes.Left, StringComparison.Ordinal);
        Assert.Equal(losesNamed, Volumes.Left == "shop_both@a");
    }

    [Fact]
    public async Task Lists_HaveStoppedContainersOnlyWithAll()
    {
        await UpAsync();
        await ComposeAsync("stop web");
        await ChangeTaskAsync("db", task => task.Lifecycle()!.Restarts = 2);

        Assert.Equal("app\ndb", await ComposeAsync("ps --services"));
        Assert.Equal("web", await ComposeAsync("ps --services --status exited"));
        Assert.Equal(
            "app,running,0,0\ndb,running,0,2\nweb,exited,143,0",
            await ComposeAsync("ps -a --format {{.Service}},{{.State}},{{.ExitCode}},{{.Restarts}}"));
        Says("\"ExitCode\":143", await ComposeAsync("ps -a --format json web"));
        Assert.Equal("""[{"Name":"shop","Status":"exited(1), running(2)"}]""", await ComposeAsync("ls --format json"));

        await ComposeAsync("stop");
        Assert.Equal(("", "shop"), (await ComposeAsync("ls -q"), await ComposeAsync("ls -aq")));
    }

    [Fact]
    public async Task ServiceCommands_TakeSwarmNames()
    {
        await UpAsync();

        Assert.Equal("Stopped service shop_web", await DoAsync("service", "stop", "shop_web"));
        await DoAsync("service", "start", "shop_web");
        await DoAsync("service", "restart", "-t", "1", "shop_db");

        Assert.Equal(["Stop web", "Start web", "Restart db"], Events);
    }

    [Fact]
    public async Task RemovalOfVolumes_NamesThoseThatAreSharedOrSetAside()
    {
        Services(
            "db: {image: x, volumes: ['own:/o', 'both:/b']}, web: {image: x, volumes: ['both:/b']}",
            "volumes: {own: , both: }");
        await UpAsync();
        Volumes.Add("shop_own", "a", "shop_db.1", (StackNames.StackLabel, "shop"));
        Volumes.Add("shop_both", "a", "shop_db.1", (StackNames.StackLabel, "shop"));
        Volumes.Add("shop_own-aside-1", "a", "");

        var output = await ComposeAsync("down -v db");

        Says("Kept volume shop_both on a: another service mounts it", output);
        Says("Kept volume shop_own-aside-1 on a: a restore has set it aside", output);
    }
}
