using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>What the continuous checks find on node b, without a run of <c>doctor</c>.</summary>
public sealed class CheckDetectionTests : RemedyTest
{
    public CheckDetectionTests()
    {
        AddNode("b");
        AddNode("c");
    }

    [Fact]
    public Task OutboundNat_IsListedWhileItLasts() => DetectAsync(
        Severity.Warning,
        "restart Docker on b",
        node => node.LacksOutboundNat = true);

    [Fact]
    public Task IpForwarding_IsListedWhileItIsOff() => DetectAsync(
        Severity.Warning,
        "run \"sysctl -w net.ipv4.ip_forward=1\" on b",
        node => node.LacksIpForwarding = true);

    [Fact]
    public Task RebootRequired_IsAdvice() => DetectAsync(
        Severity.Advice,
        "run \"swarmctl cluster reboot --if-required\"",
        node => node.NeedsReboot = true);

    [Fact]
    public Task ClockSkew_OfSeconds_IsAdvice() => DetectAsync(
        Severity.Advice,
        "enable NTP on b and a",
        node => node.Session.ClockAhead = new Duration { Seconds = 5 });

    [Fact]
    public Task ClockSkew_OfMinutes_IsAWarning() => DetectAsync(
        Severity.Warning,
        "enable NTP on b and a",
        node => node.Session.ClockAhead = new Duration { Seconds = -600 });

    [Fact]
    public Task OverlayBlocked_IsListedWhileItLasts() => DetectAsync(
        Severity.Warning,
        "allow UDP port 4789",
        node => node.Links.Add(new Way { NodeId = "c", Addr = "10.0.0.3:4789", Problem = "no response" }));

    [Fact]
    public Task ManagerPort_IsListedWhileItLasts() => DetectAsync(
        Severity.Advice,
        "allow TCP port 4242 from b to a",
        node => node.Managers.Add(new Way { NodeId = "a", Addr = "10.0.0.1:4242", Problem = "refused" }));

    [Fact]
    public Task PathMtu_IsListedWhileItLasts() => DetectAsync(
        Severity.Warning,
        "set both interfaces to the path MTU",
        node => node.Session.LosesLongRequests = true);

    [Fact]
    public Task MtuMismatch_IsListedWhileItLasts() => DetectAsync(
        Severity.Advice,
        "set the same MTU",
        node => node.Mtu = 9000);

    [Fact]
    public Task VersionMismatch_IsListedWhileItLasts() => DetectAsync(
        Severity.Advice,
        "finish the upgrade",
        node => node.Version = "1");

    [Fact]
    public Task SlowDisk_IsListedWhileItLasts() => DetectAsync(
        Severity.Advice,
        "move the state directory",
        node => node.DiskFlush = new Duration { Seconds = 1 });

    [Fact]
    public Task DiskFailed_IsListedWhileItLasts() => DetectAsync(
        Severity.Warning,
        "free disk space",
        node => node.DiskProblem = "No space left on device");

    [Fact]
    public Task ChecksTimeout_IsListedWhileItLasts() => DetectAsync(
        Severity.Advice,
        "reduce the load on b",
        node => node.Outcome = NodeExamination.Types.Outcome.Silent);

    [Fact]
    public Task NotConverted_IsListedWhileItLasts() => DetectAsync(
        Severity.Advice,
        "drain b",
        node => node.UsesMacvlan = true);

    [Fact]
    public Task LeftoverContainer_IsListedWhileItLasts() => DetectAsync(
        Severity.Advice,
        "docker stop old",
        node => node.ForeignContainers.Add(new ForeignContainer { Name = "old", Remedy = "docker stop old" }));

    [Fact]
    public async Task TaskDns_EndsWithANewTask()
    {
        var check = new TaskNetworkCheck { TaskId = await StartTaskAsync(), Network = "back", DnsProblem = "no name" };
        Machines.Faults["b"] = node => node.TaskChecks.Add(check);

        await RemedyAsync("replace the tasks of shop_web");
    }

    [Fact]
    public async Task TaskPeers_IsListedWhileItLasts()
    {
        var check = new TaskNetworkCheck { TaskId = await StartTaskAsync(), Network = "back", PeerProblem = "no ping" };

        await DetectAsync(Severity.Advice, "allow the data path port", node => node.TaskChecks.Add(check));
    }

    [Fact]
    public async Task ReplacedBind_IsListedWhileItLasts()
    {
        var bind = new ReplacedBind { TaskId = await StartTaskAsync(), Source = "/srv/shop/uploads" };

        await DetectAsync(
            Severity.Warning, "run \"swarmctl service stop shop_web\"", node => node.ReplacedBinds.Add(bind));
    }

    // No task runs a command here. MovedTagTests runs the remedy on a real server.
    [Fact]
    public async Task CollationMismatch_IsListedWhileItLasts()
    {
        var database = new DatabaseCollation
        {
            TaskId = await StartTaskAsync(),
            Database = "shop",
            RecordedVersion = "2.36",
            ActualVersion = "2.41",
            User = "admin",
        };
        Redirect = _ => "service ls";

        await DetectAsync(
            Severity.Warning,
            "rebuild the indexes, which blocks each table meanwhile, with "
            + "\"swarmctl exec -e PGDATABASE=shop shop_web -- psql -U admin",
            node => node.CollationMismatches.Add(database));
    }

    private async Task<string> StartTaskAsync()
    {
        await CtlAsync("service create --name shop_web --image good --constraint node.hostname==b");
        await PassAsync(10);
        return Swarm.Serving("web")[0].Id;
    }

    // The test withdraws its own report, so this says nothing about whether the advice works.
    private async Task DetectAsync(Severity severity, string remedy, Action<NodeExamination> fault)
    {
        Machines.Faults["b"] = fault;

        var problem = await RemedyAsync(remedy, Machines.Faults.Clear);

        Assert.Equal(severity, problem.Severity);
    }
}
