using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>
/// Waits for nodes that do not answer and are not DOWN yet. Until then, a restore would take their data for intact.
/// </summary>
internal sealed class SilentNodes(ISwarmStore store, IVolumeAgents agents, TimeProvider time)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Ends when each node has answered or is DOWN, or after two minutes.</summary>
    public Task WaitAsync(IEnumerable<string> nodeIds, CancellationToken cancellationToken) =>
        Task.WhenAll(nodeIds.Distinct().Select(id => WaitForAsync(id, cancellationToken)));

    private async Task WaitForAsync(string nodeId, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (MayBeDying(store.Current.Find<Node>(nodeId)) && time.GetElapsedTime(began) < Limit)
        {
            if (await AnswersAsync(nodeId, cancellationToken))
            {
                return;
            }

            await time.DelayAsync(Pause, cancellationToken);
        }
    }

    // A node whose engine is away cannot answer either, but says so.
    private static bool MayBeDying(Node? node) =>
        !TaskFacts.IsDown(node)
        && node.RunsSwarmd()
        && NodeConditions.OfEngine(node) is null;

    private async Task<bool> AnswersAsync(string nodeId, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(ReplyTimeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            await agents.InspectAsync(nodeId, [], measure: false, stop.Token);
            return true;
        }
        catch (NodeStreamException e)
        {
            return !e.IsTransient;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
