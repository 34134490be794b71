using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>Node b is DOWN, and node a probes its machine.</summary>
public sealed class LostMachineTests : MonitoredTest
{
    [Theory]
    [InlineData("", "a")]
    [InlineData("no answer", "")]
    public async Task Probe_NamesTheNodesThatTheMachineAnswers(string problem, string witnesses)
    {
        AddNode("b");
        SetState("b", NodeStatus.Types.State.Down);
        var probes = new MachineProbes(new Prober(new Way { Problem = problem }), Swarm.Time);

        var probe = await probes.ProbeAsync(View, "b", Stop);

        Assert.Equal((1u, witnesses), (probe.Probes, string.Concat(probe.ReachedBy)));
    }

    private sealed class Prober(Way way)
        : INodeStreams, IAsyncStreamReader<StreamFrame>, IAsyncStreamWriter<StreamFrame>
    {
        public StreamFrame Current => new() { Control = way.ToByteString() };

        public WriteOptions? WriteOptions { get; set; }

        public Task<NodeStream> OpenAsync(string nodeId, string protocol, CancellationToken cancellationToken) =>
            Task.FromResult(new NodeStream(nodeId, this, this));

        public Task<bool> MoveNext(CancellationToken cancellationToken) => Task.FromResult(true);

        public Task WriteAsync(StreamFrame message) => Task.CompletedTask;

        public Task WriteAsync(StreamFrame message, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
