using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using Outcome = SwarmOrleans.Contracts.NodeExamination.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Control;

/// <summary>Node reports become findings with remedies.</summary>
public sealed class NodeFindingsTests
{
    [Fact]
    public void HealthyNodes_HaveNone() => Assert.Empty(Of(Node("w1", links: "w2"), Node("w2", links: "w1")));

    [Fact]
    public void NodeProblems_AreFound()
    {
        var node = Node("w1");
        node.DiskFlush = Duration.FromTimeSpan(TimeSpan.FromMilliseconds(250));
        node.EngineProblem = "connection refused";
        node.Session.ClockAhead = Duration.FromTimeSpan(TimeSpan.FromSeconds(-5));
        node.Session.LosesLongRequests = true;
        node.Managers.Add(new Way { NodeId = "m2", Hostname = "m2", Addr = "10.0.0.2:4242", Problem = "Connection refused" });
        node.Mtu = 1400;
        Assert.Equal(
            [
                "w1: container engine is not responding: connection refused",
                "w1: large requests to m1 are dropped, but small ones arrive",
                "w1: clock is 5.0 s ahead of m1",
                "w1: cannot reach manager m2 at 10.0.0.2:4242: Connection refused",
                "w1: network interface has MTU 1400, but w2 has 1500",
                "w1: slow disk: fsync takes 0.25 s for 4 KiB, which delays tasks",
            ],
            Of(node, Node("w2"), Node("w3")));
    }

    [Fact]
    public void Timeout_IsAFinding_ButSkippedNodesAreNot() => Assert.Equal(
        ["w1: node is connected, but its diagnostic checks timed out"],
        Of(With("w1", Outcome.Silent), With("w3", Outcome.Engine), With("w4", Outcome.NotAsked)));

    [Fact]
    public void FaultOfAManager_IsNoFindingOfItsNodes()
    {
        // m2 is down, and the clock of m1 is wrong: both managers say so.
        var node = Node("w1");
        node.Session.ClockAhead = Duration.FromTimeSpan(TimeSpan.FromSeconds(9));
        node.Managers.Add(new Way { NodeId = "m2", Hostname = "m2", Addr = "10.0.0.2:4242", Problem = "Connection refused" });
        var (first, third) = (new Examination { NodeId = "m1", Hostname = "m1" }, new Examination { NodeId = "m3", Hostname = "m3" });
        first.Ways.Add(new Way { NodeId = "m2", Hostname = "m2", Addr = "10.0.0.2:4242", Problem = "Connection refused" });
        first.Ways.Add(new Way { NodeId = "m3", Hostname = "m3", Addr = "10.0.0.3:4242", ClockAhead = Duration.FromTimeSpan(TimeSpan.FromSeconds(-9)) });
        Assert.DoesNotContain(DoctorRun.Of([first, third], [node], [], DateTimeOffset.UnixEpoch), f => f.NodeId == "w1");
    }

    [Fact]
    public void ClosedPortOfOneMachine_IsOneFinding()
    {
        var nodes = new[] { Node("w1", links: ["w2", "w3", "w4", "w5", "w6"]), Node("w2", links: "w1"), Node("w3", links: ["w1", "w2"]), Node("w4"), Node("w5"), Node("w6") };
        foreach (var link in nodes.SelectMany(n => n.Links.Where(l => n.NodeId == "w1" || l.NodeId == "w1")))
        {
            link.Problem = "no response";
        }

        Assert.Equal(["w1: overlay (VXLAN) traffic is blocked between this node and w2, w3, w4 and 2 others"], Of(nodes));
    }

    [Fact]
    public void BlockedEncryptedPath_IsNamed()
    {
        var node = Node("w1", links: "w2");
        node.Links.Add(new Way(node.Links[0]) { IsEncrypted = true, Problem = "no response" });
        const string Expected = "w1: encrypted overlay (WireGuard) traffic is blocked between this node and w2";
        Assert.Equal([Expected], Of(node, Node("w2")));
    }

    [Fact]
    public void FullPacketsThatAreLost_AreAWrongMtu_AndNodesWithoutRouterNeedNone()
    {
        var (one, two, three) = (Node("w1", links: ["w2", "w3"]), Node("w2"), Node("w3"));
        one.Links[0].LosesLongRequests = true;
        one.Links[1].Problem = "no response";
        three.CarriesNetworks = false;
        Assert.Equal(["w1: full-size overlay (VXLAN) packets are dropped between this node and w2, but small ones arrive"], Of(one, two, three));
    }

    [Fact]
    public void FindingOfManyNodes_IsReportedOnce() => Assert.Equal(
        ["w10: node is connected, but its diagnostic checks timed out; also on 9 other nodes"],
        Of([.. Enumerable.Range(10, 10).Select(i => With($"w{i}", Outcome.Silent))]));

    private static IEnumerable<string> Of(params NodeExamination[] nodes) =>
        DoctorRun.Of([], nodes, [], DateTimeOffset.UnixEpoch).Select(f => $"{f.Hostname}: {f.Text}");

    private static NodeExamination With(string name, Outcome outcome) => new() { NodeId = name, Hostname = name, Outcome = outcome };

    private static NodeExamination Node(string name, params string[] links) => new()
    {
        NodeId = name,
        Hostname = name,
        Version = "0.1.0",
        Mtu = 1500,
        DiskFlush = Duration.FromTimeSpan(TimeSpan.FromMilliseconds(2)),
        Session = new Way { NodeId = "m1", Hostname = "m1", ClockAhead = Duration.FromTimeSpan(TimeSpan.FromMilliseconds(20)) },
        CarriesNetworks = true,
        Links = { links.Select(l => new Way { NodeId = l, Hostname = l, Addr = $"10.0.0.{l[1..]}:4789" }) },
    };
}
