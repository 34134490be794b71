using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace SwarmOrleans.Raft.Engine;

/// <summary>An empty state machine for the engine's own log, which stores only term and vote.</summary>
internal sealed class EmptyStateMachine : IStateMachine
{
    public ISnapshot? Snapshot => null;

    public ValueTask<long> ApplyAsync(LogEntry entry, CancellationToken token) => new(entry.Index);

    public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken token) => ValueTask.CompletedTask;
}
