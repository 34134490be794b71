using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Finds out whether the machine of a DOWN node still runs, by having connected nodes probe it.</summary>
internal sealed class MachineProbes(INodeStreams streams, TimeProvider time)
{
    private const int MaxProbers = 100;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public async Task<ProbeMachineResponse> ProbeAsync(
        StoreView view, string nodeId, CancellationToken cancellationToken)
    {
        // A node without tasks may have no router.
        var probers = view.All<Node>()
            .Where(node => node.Id != nodeId && !TaskFacts.IsDown(node) && node.UsesSwarmdOverlay())
            .OrderByDescending(node => view.Tasks.OfNode(node.Id).Any(task => task.Networks.Count > 0))
            .ThenBy(node => node.DisplayName(), StringComparer.Ordinal)
            .Take(MaxProbers)
            .ToList();
        var paths = await Task.WhenAll(probers.Select(node => AskAsync(node.Id, nodeId, cancellationToken)));
        return new ProbeMachineResponse
        {
            Probes = (uint)paths.Count(path => path is not null),
            ReachedBy = { probers.Where((_, i) => paths[i] is { Problem: "" }).Select(node => node.DisplayName()) },
        };
    }

    // Null if the node has not probed.
    private async Task<Way?> AskAsync(string proberId, string nodeId, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(Timeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            using var stream = await streams.OpenAsync(proberId, StreamNames.MachineProbe, stop.Token);
            await stream.SendAsync(new ProbeMachineRequest { NodeId = nodeId }, stop.Token);
            return await stream.ReceiveAsync<Way>(stop.Token);
        }
        catch (Exception e) when (e is NodeStreamException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}
