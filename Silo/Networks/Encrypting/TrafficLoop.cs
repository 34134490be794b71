using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Encrypting;

/// <summary>Asks the nodes about the phase of a switch, and stores the next one (NET-20).</summary>
internal sealed class TrafficLoop(ISwarmStore store, INodeStreams streams, TimeProvider time) : ILeaderLoop
{
    private const int MaxConcurrency = 64;
    private static readonly ObjectKind[] Kinds = [ObjectKind.Cluster];

    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    public Task RunAsync(long term, CancellationToken cancellationToken) => store.FollowAsync(
        _ => SwitchAsync(term, cancellationToken), _ => SwitchAsync(term, cancellationToken), cancellationToken, Kinds);

    private async Task SwitchAsync(long term, CancellationToken cancellationToken)
    {
        while (store.Current.Cluster?.TrafficEncryption is { IsSwitching: true } state)
        {
            var reports = await AskAllAsync(new TrafficCheck { Phase = state.Phase }, cancellationToken);
            var isRefused = state.Enabled && reports.Exists(report => report.Error.Length > 0);
            if (!isRefused && TrafficSwitch.TestOf(state) is { } test)
            {
                reports = await AskAllAsync(test, cancellationToken);
            }

            var view = store.Current;
            var next = new Cluster(view.Cluster) { TrafficEncryption = TrafficSwitch.Next(view, state, reports) };
            var isStep = state.Equals(view.Cluster!.TrafficEncryption) && !state.Equals(next.TrafficEncryption);
            var write = new StoreTransaction().Update(next).UnderTerm(term);
            if (!isStep || !(await store.CommitAsync(write, cancellationToken)).IsCommitted)
            {
                await time.DelayAsync(RetryPause, cancellationToken);
            }
        }
    }

    private async Task<List<TrafficReport>> AskAllAsync(TrafficCheck check, CancellationToken cancellationToken)
    {
        var reports = new List<TrafficReport>();
        var nodes = TrafficRules.NodesOf(store.Current);
        foreach (var batch in nodes.Chunk(MaxConcurrency))
        {
            reports.AddRange(await Task.WhenAll(batch.Select(node => AskAsync(node.Id, check, cancellationToken))));
        }

        return reports;
    }

    private async Task<TrafficReport> AskAsync(string nodeId, TrafficCheck check, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(NodeTimeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        var error = "it did not answer in time";
        while (!deadline.IsCancellationRequested)
        {
            if (TaskFacts.IsDown(store.Current.Find<Node>(nodeId)))
            {
                return new TrafficReport { NodeId = nodeId, Error = "it is down" };
            }

            try
            {
                using var stream = await streams.OpenAsync(nodeId, StreamNames.TrafficCheck, stop.Token);
                await stream.SendAsync(check, stop.Token);
                return new TrafficReport(await stream.ReceiveAsync<TrafficReport>(stop.Token)) { NodeId = nodeId };
            }
            catch (NodeStreamException e)
            {
                error = e.Message;
                await time.DelayAsync(RetryPause, cancellationToken);
            }
            catch (OperationCanceledException) when (deadline.IsCancellationRequested)
            {
                break;
            }
        }

        return new TrafficReport { NodeId = nodeId, Error = error };
    }
}
