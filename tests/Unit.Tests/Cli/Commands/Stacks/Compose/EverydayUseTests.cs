using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class EverydayUseTests : RunningProjectTest
{
    private const string Others = "db: {image: x, restart: always}, once: {image: x}";

    public EverydayUseTests()
    {
        Exits["once"] = 0;
        Web("ports: [{target: 80, mode: host}], deploy: {labels: {swarmorleans.route: 'shop.test:80'}}");
    }

    [Theory]
    [InlineData("compose -p shop ps")]
    [InlineData("service ls")]
    [InlineData("stack services shop")]
    [InlineData("service ps web db once")]
    public async Task List_LeadsWithNameAndHealth_OnlyOnATerminal(string line)
    {
        await UpAsync();
        await ComposeAsync("stop db");
        Assert.Matches("^(Task )?ID ", await DoAsync(line.Split(' ')));

        Terminal = new TerminalInfo(true, true, 80);
        var list = await DoAsync(line.Split(' '));

        Assert.Matches(@"(?s)^Name +Status.*db\S* +Stopped.*once\S* +Completed.*web.*ready.*https://shop.test", list);
        Assert.All(list.Split('\n'), row => Assert.InRange(row.Length, 1, 80));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Up_LeavesARowOnlyForTheChangedService(bool hasColor)
    {
        await UpAsync();
        Web("command: other");
        Terminal = new TerminalInfo(true, true, 80) { HasColor = hasColor };

        await UpAsync("--keep-exited");

        Assert.StartsWith("✔ shop_web ", Assert.Single(TestScreen.Of(LastError), line => line.Contains(" of 1 ")));
        Assert.Equal(hasColor, LastError.Contains("\e[32m"));
        await UpAsync("--progress plain");
        Assert.DoesNotContain('\e', LastError);
        Says("shop_db: 1 of 1", LastError);
    }

    [Theory]
    [InlineData("compose -p shop ps shop_web")]
    [InlineData("compose -p shop ps shop_web.1")]
    [InlineData("compose -p shop stop shop_web.1")]
    [InlineData("service inspect web")]
    [InlineData("service ps shop_web.1")]
    [InlineData("stack ps shop -f service=web")]
    [InlineData("task inspect shop_web.1@n1")]
    public async Task PrintedName_IsTaken(string line)
    {
        await UpAsync();

        Says("shop_web", await DoAsync(line.Split(' ')));
        Assert.DoesNotContain("shop_db", LastOutput);
    }

    [Fact]
    public async Task ShortName_ChangesNothing_AndYieldsToAnExactOne()
    {
        await UpAsync();
        await FailsAsync("use the full name: shop_web", "service", "rm", "web");
        await FailsAsync("use the full name: shop_web", "service", "scale", "web=0");

        var id = await DoAsync("service", "create", "--name", "web", "x");
        Says(id, await DoAsync("service", "inspect", "web", "--output", "json"));
    }

    [Fact]
    public async Task KeyThatLooksLikeAFullName_KeepsItsMeaning_AlsoBeforeItIsDeployed()
    {
        await UpAsync();
        Services("web: {image: x}, shop_web: {image: x}");

        await ComposeAsync("stop shop_web");

        Assert.Empty(Events);
    }

    [Fact]
    public async Task FullName_WorksWithStandardInput_ButOneReplicaStopsNoOther()
    {
        await StoreAsync("services: {web: {image: x, scale: 2}}", [.. Up, "-f", "-", "shop_web"]);

        Says("is one replica", await ComposeFailsAsync("stop shop_web.1"));
    }

    [Theory]
    [InlineData("compose lo", "logs")]
    [InlineData("compose --project-directory ROOT logs -f db ", "once web")]
    [InlineData("compose -p shop exec w", "web")]
    [InlineData("compose -p shop exec web ", "")]
    [InlineData("compose -f missing.yaml up ", "")]
    [InlineData("compose restart --ro", "--rolling")]
    [InlineData("service rm shop_w", "shop_web")]
    [InlineData("events --service shop_d", "shop_db")]
    [InlineData("events --kind o", "oom")]
    public async Task Completion_Offers(string typed, string words)
    {
        await UpAsync();
        var line = $"swarmctl {typed.Replace("ROOT", Files.Root)}";

        Assert.Equal(words, (await DoAsync($"[suggest:{line.Length}]", line)).Replace('\n', ' '));
    }

    [Fact]
    public async Task Format_AndVersion_ShowTheSwarm()
    {
        await UpAsync();

        Says("shop_web 1/1", await DoAsync("service", "ls", "--format", "{{.Name}} {{.Replicas}}"));
        Assert.Equal("n1 Ready", await DoAsync("node", "ls", "--format", "{{.Hostname}} {{.Status}}"));
        Says("on n1", await DoAsync("version"));
    }

    [Fact]
    public async Task RollingRestart_ReplacesOnlyWhatRuns_AndSpreadsNoPausedUpdate()
    {
        Web("deploy: {update_config: {monitor: 1ms}}");
        await UpAsync();
        await ComposeAsync("stop db");

        Assert.Equal("Restarting service shop_web", await ComposeAsync("restart --rolling"));
        var paused = Stored("web").Clone();
        paused.UpdateStatus = new() { State = UpdateStatus.Types.UpdateState.Paused };
        await CommitAsync(new StoreTransaction().Update(paused));
        Says("its update has not ended", await ComposeFailsAsync("restart --rolling"));
        Assert.Equal(1UL, TaskOf("web").ForceUpdate);
    }

    [Fact]
    public async Task RollingRestart_FailsIfAServerExitsWithStatusZero()
    {
        Services("web: {image: x, deploy: {update_config: {monitor: 1ms}}}");
        await UpAsync();
        Exits["web"] = 0;

        Says("a new task has exited", await ComposeFailsAsync("restart --rolling"));
    }

    [Theory]
    [InlineData("mem_limit: 64m, memswap_limit: 96m, mem_swappiness: 0", "", "33554432 0")]
    [InlineData("deploy: {resources: {limits: {memory: 64m}}}, memswap_limit: 64m", "", "0 ")]
    [InlineData("mem_limit: 64m, memswap_limit: -1", "", "-1 ")]
    [InlineData("mem_limit: 64m, memswap_limit: 0", "", " ")]
    [InlineData("memswap_limit: 96m, mem_swappiness: 9", "--ignore memswap_limit,mem_swappiness", " ")]
    public async Task SwapKeys_HaveComposesMeaning(string keys, string flags, string expected)
    {
        Web(keys);
        await UpAsync(flags);

        Assert.Equal(expected, $"{TaskOf("web").Resources.SwapBytes} {TaskOf("web").Resources.MemorySwappiness}");
    }

    [Fact]
    public async Task SwapBelowTheMemory_IsRefused_AndAStackFileStillIgnoresIt()
    {
        var file = Web("mem_limit: 64m, memswap_limit: 32m");

        Says("memory plus swap", await ComposeFailsAsync("config"));
        await DoAsync("stack", "deploy", "-d", "--resolve-image", "never", "-c", file, "shop");
        Assert.Null(TaskOf("web").Resources.SwapBytes);
    }

    private string Web(string keys) => Services($"web: {{image: x, restart: always, {keys}}}, {Others}");
}
