using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>Node b is DOWN, and node a probes its machine.</summary>
public sealed class LostMachineTests : MonitoredTest
{
    [Theory]
    [InlineData(true, "", true)]
    [InlineData(true, "no answer", false)]
    [InlineData(false, "", false)]
    public async Task RestoreOfALostNode_IsRefused_WhileItsMachineAnswers(bool isLost, string problem, bool isRefused)
    {
        AddNode("b");
        SetState("b", NodeStatus.Types.State.Down);
        var probes = new MachineProbes(new Prober(new Way { Problem = problem }), Swarm.Time);
        var row = new VolumeRestore { SourceNodeId = "b", Progress = new RestoreProgress { IsSourceLost = isLost } };

        var error = await Record.ExceptionAsync(() => probes.RequireSilentAsync(View, [row], Stop));

        if (isRefused)
        {
            var refusal = Assert.IsType<UseCaseException>(error);
            Assert.Matches("^b is DOWN, but its machine still answers a.*power it off$", refusal.Message);
        }
        else
        {
            Assert.Null(error);
        }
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
