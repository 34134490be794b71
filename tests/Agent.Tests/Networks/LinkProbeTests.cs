using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Agent.Networks;

public sealed class LinkProbeTests : IDisposable
{
    private readonly VirtualThread _thread = new();
    private readonly PeerLinks _links;
    private readonly LinkProbe _probe;
    private readonly IPeerSocket _other;

    public LinkProbeTests()
    {
        _links = new PeerLinks(_thread.Time);
        (_probe, _other) = (new LinkProbe(_links.Join(1), _thread.Time), _links.Join(2));
        _ = EchoAsync();
    }

    [Fact]
    public void GoodLink_HasARoundTrip_AndTakesLongRequests()
    {
        var way = Measure(node: 2, 4 * _links.Latency);
        Assert.Equal(("", 2 * _links.Latency, false), (way.Problem, way.RoundTrip.ToTimeSpan(), way.LosesLongRequests));
    }

    [Theory]
    [InlineData(1471, true)]
    [InlineData(1472, false)]
    public void LinkWithSmallPackets_LosesLongRequests(int longest, bool loses)
    {
        _links.Longest = longest;
        var way = Measure(node: 2, TimeSpan.FromSeconds(3));
        Assert.Equal(("", 2 * _links.Latency, loses), (way.Problem, way.RoundTrip.ToTimeSpan(), way.LosesLongRequests));
    }

    [Fact]
    public void NodeThatIsNotThere_IsAskedAFewTimes()
    {
        var way = Measure(node: 3, TimeSpan.FromSeconds(3));
        Assert.Equal(("no response within 2.4 s", null, 6), (way.Problem, way.RoundTrip, _links.Sent));
    }

    [Fact]
    public void ReplyToAnotherInstance_IsNotAnAnswer()
    {
        using var silent = _links.Join(3);
        using var second = new LinkProbe(_links.Join(4), _thread.Time);
        _ = second.MeasureAsync(Mesh.Hop(3), mtu: 1500, new Way(), TestContext.Current.CancellationToken);
        _ = ReplyToTheFirstAsync();

        Assert.NotEmpty(Measure(node: 5, TimeSpan.FromSeconds(3)).Problem);

        async Task ReplyToTheFirstAsync()
        {
            var request = (await silent.ReceiveAsync())!.Value.Message;
            await silent.SendAsync([LinkProbe.Reply, .. request[1..]], Mesh.Hop(1));
        }
    }

    public void Dispose()
    {
        _probe.Dispose();
        _other.Dispose();
        _thread.Settle();
        _thread.Dispose();
    }

    // As the other node's kernel does.
    private async Task EchoAsync()
    {
        while (await _other.ReceiveAsync() is { } request)
        {
            await _other.SendAsync([LinkProbe.Reply, .. request.Message[1..]], request.Node);
        }
    }

    private Way Measure(uint node, TimeSpan timeout)
    {
        var way = new Way();
        var measured = _probe.MeasureAsync(Mesh.Hop(node), mtu: 1500, way, TestContext.Current.CancellationToken);
        _thread.Advance(timeout);
        _thread.Finish(measured);
        return way;
    }
}
