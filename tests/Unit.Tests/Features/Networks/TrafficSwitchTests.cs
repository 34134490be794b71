using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Tests.Unit.Remedies;

namespace SwarmOrleans.Tests.Unit.Control;

/// <summary>The phases of encrypted traffic (NET-20).</summary>
public sealed class TrafficSwitchTests : MonitoredTest
{
    public TrafficSwitchTests()
    {
        AddNode("b", "203.0.113.2");
        foreach (var id in (string[])["a", "b"])
        {
            Change<Node>(id, node => node.Description.NetworkOffer = new NetworkOffer { EncryptionKey = Key });
        }
    }

    private static ByteString Key => ByteString.CopyFrom(new byte[32]);

    private TrafficEncryption State => View.Cluster!.TrafficEncryption ?? new TrafficEncryption();

    [Fact]
    public void RequestsAtAnyTime_NeverSkipAPhase_AndTheLastOneWins()
    {
        var random = new Random(1);
        for (var step = 0; step < 500; step++)
        {
            var before = State;
            var isRequest = !State.IsSwitching || random.Next(3) == 0;
            Save(isRequest ? TrafficSwitch.Request(View, random.Next(2) == 0) : TrafficSwitch.Next(View, State, []));

            Assert.InRange(State.Phase - before.Phase, -1, 1);
            Assert.True(State.IsSwitching || State.Phase == (State.Enabled ? TrafficPhase.On : TrafficPhase.Off));
        }
    }

    [Fact]
    public void FailedHandshake_WithdrawsTheRequest()
    {
        var report = new TrafficReport { NodeId = "a", Failures = { "a cannot reach b" } };

        var next = TrafficSwitch.Next(View, TrafficSwitch.Request(View, enabled: true), [report]);

        Assert.False(next.Enabled);
        Assert.Equal("a cannot reach b", next.Refusal);
    }

    [Theory]
    [InlineData(true, TrafficPhase.Sending)]
    [InlineData(false, TrafficPhase.Accepting)]
    public void SilentNode_HoldsOnlyTheWayOn(bool enabled, TrafficPhase expected)
    {
        var state = new TrafficEncryption { Enabled = enabled, Phase = TrafficPhase.Sending, IsSwitching = true };

        var next = TrafficSwitch.Next(View, state, [new TrafficReport { NodeId = "b", Error = "it is down" }]);

        Assert.Equal(expected, next.Phase);
    }

    [Theory]
    [InlineData(false, TrafficPhase.Sending)]
    [InlineData(true, TrafficPhase.Accepting)]
    public void FailedPlainPath_KeepsTheTunnels_UnlessForced(bool force, TrafficPhase expected)
    {
        Save(new TrafficEncryption { Enabled = true, Phase = TrafficPhase.On });
        var report = new TrafficReport { NodeId = "a", Warnings = { "a cannot reach b" } };

        var next = TrafficSwitch.Next(View, TrafficSwitch.Request(View, enabled: false, force), [report]);

        Assert.Equal((!force, expected), (next.Enabled, next.Phase));
    }

    [Fact]
    public void NewAgentWithoutWireGuard_GetsNoSession()
    {
        var bare = new NodeDescription { NetworkOffer = new NetworkOffer() };
        Assert.Null(TrafficRules.SessionRefusal(View, new Node(), bare));

        Save(TrafficSwitch.Request(View, enabled: true));

        Assert.Contains("WireGuard", TrafficRules.SessionRefusal(View, new Node(), bare), StringComparison.Ordinal);
        Assert.Null(TrafficRules.SessionRefusal(View, new Node { NetworkNumber = 5 }, bare));
    }

    [Theory]
    [InlineData("10.0.0.1", "10.0.0.2")]
    [InlineData("203.0.113.1", "203.0.113.2")]
    [InlineData("", "203.0.113.2")]
    public void RouteToAHost_StaysOnTheNetworkOfTheJoin(string joined, string expected)
    {
        var node = View.Find<Node>("b")!.Clone();
        node.Description.NetworkOffer.JoinAddress = joined;
        node.Description.NetworkOffer.LocalAddresses.AddRange(["203.0.113.2/24", "192.168.0.2/24", "10.0.0.2/24"]);

        Assert.Equal(expected, TrafficRules.HostAddressOf(node));
    }

    private void Save(TrafficEncryption state) =>
        Change<Cluster>(View.Cluster!.Id, cluster => cluster.TrafficEncryption = state);
}
