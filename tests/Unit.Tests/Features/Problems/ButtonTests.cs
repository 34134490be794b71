using System.Net;
using System.Text.RegularExpressions;
using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Silo.Planning;
using SwarmOrleans.Tests.Unit.CommandLine;
using SwarmOrleans.Tests.Unit.Releases;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;
using SwarmOrleans.Tests.Unit.Admitting;
using SwarmOrleans.Tests.Unit.Web;
using SwarmOrleans.Web;
using SwarmOrleans.Web.Problems;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>
/// Each test follows a remedy's button from the console's overview, and confirms its plan. The other tests of remedies
/// fail for a kind of problem that has such a button, and no test here.
/// </summary>
public sealed class ButtonTests : RemedyTest
{
    private const string Database = "service create --name db --image good --mount type=volume,src=data,dst=/data";

    internal static bool IsChange(RemedyAction action) => RemedyLink.Of(action)!.IsChange;

    /// <param name="kind">The name of its constant.</param>
    internal static bool Covers(string kind) =>
        typeof(ButtonTests).GetMethods().Any(method => method.Name.StartsWith($"{kind}_", StringComparison.Ordinal));

    [Fact]
    public async Task ReleaseFailed_RollBack()
    {
        await Swarm.DeployAsync(ReleaseWorld.Spec("web", "good"));
        var broken = ReleaseWorld.Spec("web", "missing");
        broken.Update = new UpdateConfig { Parallelism = 1 };
        await Swarm.DeployAsync(broken);

        await RemedyAsync("go back to release 1 with \"swarmctl stack rollback shop\"");

        Assert.Equal("good", Swarm.Images("web"));
    }

    [Fact]
    public async Task CrashLoop_RollBackAReleaseInProgress()
    {
        await Swarm.DeployAsync(ReleaseWorld.Spec("web", "good"));
        var broken = ReleaseWorld.Spec("web", "crash3");
        broken.Update = new() { FailureAction = UpdateConfig.Types.FailureAction.Continue, MaxFailureRatio = 1 };
        var slow = ReleaseWorld.Spec("api", "deaf");
        slow.Update = new UpdateConfig { ProgressDeadline = Duration.FromTimeSpan(TimeSpan.FromHours(1)) };
        await Swarm.StartAsync(broken, slow);
        await UntilListedAsync("crash-loop");
        Assert.Equal(Release.Types.Outcome.Running, Swarm.History[^1].Outcome);

        await RemedyAsync("go back to release 1", choice: 1);

        Assert.Equal("good", Swarm.Images("web"));
    }

    [Fact]
    public async Task UpdatePaused_RollBack()
    {
        await CreateAsync("good --replicas 2");
        await CtlAsync("service update shop_web --image missing");

        await RemedyAsync("go back");

        Assert.Equal("good good", Swarm.Images("web"));
    }

    [Fact]
    public async Task UpdatePaused_Resume()
    {
        await CreateAsync("good:1 --replicas 2 --update-delay 30s");
        await CtlAsync("service update shop_web --image good:2");
        await CtlAsync("service pause shop_web");

        await RemedyAsync("continue");

        Assert.Equal("good:2 good:2", Swarm.Images("web"));
    }

    [Fact]
    public async Task UpdateBlocked_RollBack()
    {
        await Swarm.DeployAsync(DatabaseOwnerTests.OnVolume("db", "good:1"));
        await CtlAsync("service update shop_db --constraint-add node.labels.disk==ssd");

        await RemedyAsync("go back", choice: 1);
    }

    [Fact]
    public async Task BelowReplicas_Start()
    {
        await CreateAsync("good --restart-condition none");
        Fail();

        await RemedyAsync("fix the error");

        Assert.Single(Swarm.Serving("web"));
    }

    [Fact]
    public async Task BelowReplicas_StartOnAnotherNode()
    {
        Swarm.AreDownNodesSilent = true;
        AddNode("b");
        await CreateAsync("good:1 --restart-condition none");
        var lost = Swarm.Serving("web").Single().NodeId;
        SetState(lost, NodeStatus.Types.State.Down);

        await RemedyAsync("start it on another node", choice: 1);

        Assert.NotEqual(lost, Swarm.Serving("web").Single().NodeId);
    }

    [Fact]
    public async Task BelowReplicas_Scale()
    {
        AddNode("b");
        await CreateAsync("good --replicas 5 --replicas-max-per-node 1");
        var serving = Swarm.Serving("web").Select(task => task.Id).Order().ToList();

        await RemedyAsync("run only the 2 replicas that have a node", choice: 1);

        Assert.Equal(serving, Swarm.Serving("web").Select(task => task.Id).Order());
    }

    [Fact]
    public async Task BelowReplicas_Activate()
    {
        var world = await GuardWorld.StartAsync(VolumeAffinity.Require);
        WithVolumes = world.Swarm;
        await world.Swarm.DrainAsync("a");

        await RemedyAsync("let a run tasks again");
    }

    [Fact]
    public async Task MinReady_Activate()
    {
        WithVolumes = new ClaimWorld();
        var spec = ClaimWorld.Spec("web", "", replicas: 3);
        spec.Task.Placement.MaxReplicas = 1;
        spec.MinReady = 2;
        await WithVolumes.DeployAsync(spec);
        await WithVolumes.SetNodeAsync("c", NodeStatus.Types.State.Down);
        await WithVolumes.DrainAsync("a");

        await RemedyAsync("end the drain", choice: 2);
    }

    [Fact]
    public async Task JobFailed_Restart()
    {
        await CreateAsync("good --mode replicated-job --restart-condition none");
        Fail();

        await RemedyAsync("fix the error");
    }

    [Fact]
    public async Task TaskDns_Restart()
    {
        await ReportAsync(new TaskNetworkCheck { Network = "back", DnsProblem = "no name" });

        await RemedyAsync("replace the tasks of shop_web");
    }

    [Fact]
    public async Task TaskPeers_Restart()
    {
        await ReportAsync(new TaskNetworkCheck { Network = "back", PeerProblem = "no ping" });

        await RemedyAsync("replace the tasks of shop_web", choice: 1);
    }

    // A drain ends the outage. The node's own fault remains, as advice.
    [Fact]
    public async Task NoOverlay_Drain()
    {
        await CreateAsync("good");
        AddNode("b");
        var attachment = new NetworkAttachment { Network = View.All<Network>().First() };
        attachment.Addresses.Add("10.239.0.9/16");
        Change<SwarmTask>(Swarm.Serving("web")[0].Id, task => task.Networks.Add(attachment));
        Change<Node>("a", node => node.Description.OverlayProblem = "these programs are missing: nft");
        var problem = await UntilListedAsync("no-overlay");
        Assert.Equal(Problem.Types.Severity.Critical, problem.Severity);

        await CarryOutAsync(problem.Remedies[1]);

        await UntilAsync("it is advice", () => Find("no-overlay")!.Severity == Problem.Types.Severity.Advice);
        await UntilAsync("web runs on b", () => Swarm.Serving("web") is [{ NodeId: "b" }]);
        NoteEnd();
    }

    [Fact]
    public async Task Maintenance_End()
    {
        await CtlAsync("ingress enable -d");
        await Swarm.DeployAsync(ReleaseWorld.Routed("good"));
        var request = new SetMaintenanceRequest { Stack = "shop", IsOn = true };
        await new MaintenanceSwitch(Store, Swarm.Time).SetAsync(request, Stop);

        await RemedyAsync("end it");
    }

    [Fact]
    public async Task NoBackup_BackUp()
    {
        await EnableBackupsAsync(new BackupWorld(Store, Swarm.Time));
        await CtlAsync(Database);

        await RemedyAsync("take one");
    }

    [Fact]
    public async Task BackupOverdue_BackUp()
    {
        await CtlAsync(Database);
        await EnableBackupsAsync(new BackupWorld(Store, Swarm.Time));
        Change<BackupRecord>("volumes/data/db.1", row => row.LastGood.Snapshot.Time = Now.AddDays(-2).ToTimestamp());

        await RemedyAsync("take one");
    }

    [Fact]
    public async Task BackupFailed_BackUp()
    {
        var world = new BackupWorld(Store, Swarm.Time);
        world.Reply.Error = "the copy took too long";
        await CtlAsync(Database);
        await EnableBackupsAsync(world);

        await RemedyAsync("remove the cause, and take another", () => world.Reply.Error = "");
    }

    [Fact]
    public async Task BackupLimit_BackUp()
    {
        var world = new BackupWorld(Store, Swarm.Time);
        world.Reply.Staging = new StagingUsage { Bytes = 80 << 20, AvailableBytes = 100 << 20 };
        await CtlAsync(Database);
        await EnableBackupsAsync(world);

        await RemedyAsync("free disk space on a", () => world.Reply.Staging.AvailableBytes *= 2);
    }

    private protected override async Task CarryOutAsync(ProblemRemedy remedy)
    {
        var ids = new RandomIdSource(new Random(7));
        var operatorToken = new CreateAccessTokenRequest { Name = "ana", Role = AccessRole.Operator };
        var (_, token) = await new AccessTokens(Store, ids, Swarm.Time).CreateAsync(operatorToken, Stop);
        using var planner = new ServicePlanner(Store, ids, Swarm.Time);
        var manager = new LoopbackInvoker([new FakeProblems { Items = List.List() }, .. Api(planner)]);
        var options = new WebConsoleOptions(new IPEndPoint(IPAddress.Loopback, 0), null);
        await using var console = WebConsole.Build(
            options, Store, manager, () => null, TimeProvider.System, NullLoggerFactory.Instance);
        await console.StartAsync(Stop);
        using var browser = new HttpClient { BaseAddress = new Uri(console.Urls.Single()) };

        var overview = await PostAsync(browser, "/login", [new("token", token)]);
        var label = RemedyLink.Of(remedy.Actions.Single(IsChange))!.Label;
        var button = Regex.Match(overview, $"<a class=\"button[^\"]*\" href=\"([^\"]*)\">{Regex.Escape(label)}<");
        Assert.True(button.Success, overview);
        var address = button.Groups[1].Value;
        var plan = WebUtility.HtmlDecode(await browser.GetStringAsync(new Uri(address, UriKind.Relative), Stop));
        var fields = Regex.Matches(plan, "<input type=\"hidden\" name=\"([^\"]*)\" value=\"([^\"]*)\"");
        var form = fields.Select(field => KeyValuePair.Create(field.Groups[1].Value, field.Groups[2].Value));
        await PostAsync(browser, address, form);
        await console.StopAsync(Stop);
    }

    private static async Task<string> PostAsync(
        HttpClient browser, string path, IEnumerable<KeyValuePair<string, string>> fields)
    {
        using var form = new FormUrlEncodedContent(fields);
        using var response = await browser.PostAsync(new Uri(path, UriKind.Relative), form, Stop);
        var page = WebUtility.HtmlDecode(await response.Content.ReadAsStringAsync(Stop));
        Assert.True(response.IsSuccessStatusCode, $"{path}: {response.StatusCode} {page}");
        return page;
    }

    private async Task CreateAsync(string arguments)
    {
        await CtlAsync($"service create --name shop_web --image {arguments}");
        await PassAsync(10);
    }

    private void Fail() => Change<SwarmTask>(Swarm.Serving("web")[0].Id, task => task.Status.State = TaskState.Failed);

    private async Task ReportAsync(TaskNetworkCheck check)
    {
        AddNode("b");
        await CreateAsync("good --constraint node.hostname==b");
        check.TaskId = Swarm.Serving("web")[0].Id;
        Machines.Faults["b"] = node => node.TaskChecks.Add(check);
    }

    private async Task EnableBackupsAsync(BackupWorld world)
    {
        MoreServices.Add(world.Service);
        EachSecond = world.StepAsync;
        Probed = () => BackupProblems.Of(View, Now);
        var password = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(password, "password", Stop);
            await PassAsync(10);
            await CtlAsync($"backup enable /target --password-file {password} --detach");
            await PassAsync(10);
        }
        finally
        {
            File.Delete(password);
        }
    }
}
