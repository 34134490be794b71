using System.Collections.Immutable;
using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Hosting.Client;

/// <summary>Polls the managers and updates the dashboard's resources.</summary>
internal sealed class SwarmObserver(SwarmResource swarm, SwarmClient client)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPeriod = TimeSpan.FromSeconds(10);

    // A list of very many tasks takes time to make and to read: that must remain a small part of what the machine does.
    private const int LeastPause = 10;

    // While the swarm starts, somebody waits for it, and the machine is busy: an answer that takes long says nothing about the list.
    private static readonly TimeSpan StartingPeriod = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestStart = TimeSpan.FromMinutes(1);

    private readonly TaskCompletionSource _whole = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile IReadOnlyDictionary<string, SwarmNodeView> _nodes = ImmutableDictionary<string, SwarmNodeView>.Empty;

    /// <summary>The nodes by their names; empty while no manager answers.</summary>
    public IReadOnlyDictionary<string, SwarmNodeView> Nodes => _nodes;

    /// <summary>Completes when all nodes are ready for the first time and one of them leads.</summary>
    public Task Whole => _whole.Task;

    /// <summary>All nodes are ready, and one of them leads.</summary>
    public bool IsWhole => _nodes.Values.Count(n => n.IsReady) >= swarm.Nodes.Count && _nodes.Values.Any(n => n.IsLeader);

    /// <summary>How long to wait after a poll that took this long.</summary>
    public static TimeSpan PauseAfter(TimeSpan took) =>
        TimeSpan.FromTicks(Math.Clamp(took.Ticks * LeastPause, Period.Ticks, LongestPeriod.Ticks));

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(ResourceNotificationService notifications, CancellationToken cancellationToken)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (!cancellationToken.IsCancellationRequested)
        {
            var began = TimeProvider.System.GetTimestamp();
            var nodes = await client.NodesAsync(cancellationToken) ?? ImmutableDictionary<string, SwarmNodeView>.Empty;
            var took = TimeProvider.System.GetElapsedTime(began);
            foreach (var node in swarm.Nodes.Where(n => nodes.GetValueOrDefault(n.Hostname) != _nodes.GetValueOrDefault(n.Hostname)))
            {
                await notifications.PublishUpdateAsync(node, s => Show(s, nodes.GetValueOrDefault(node.Hostname)));
            }

            _nodes = nodes;
            if (IsWhole)
            {
                _whole.TrySetResult();
            }

            var isStarting = !Whole.IsCompleted && TimeProvider.System.GetElapsedTime(started) < LongestStart;
            await Task.Delay(isStarting ? StartingPeriod : PauseAfter(took), cancellationToken);
        }
    }

    private static CustomResourceSnapshot Show(CustomResourceSnapshot snapshot, SwarmNodeView? view) => snapshot with
    {
        Properties = With(
            snapshot.Properties,
            ("Role", view?.Role.ToString() ?? ""),
            ("Node state", view?.State.ToString() ?? "no manager is reachable"),
            ("Leader", view is { Role: NodeRole.Manager } ? view.IsLeader ? "yes" : "no" : ""),
            ("Availability", view?.Availability.ToString() ?? ""),
            ("Tasks", view?.Tasks.ToString(CultureInfo.InvariantCulture) ?? "")),
    };

    private static ImmutableArray<ResourcePropertySnapshot> With(ImmutableArray<ResourcePropertySnapshot> properties, params (string Name, string Value)[] shown) =>
    [
        .. shown.Select((p, i) => new ResourcePropertySnapshot(p.Name, p.Value) { IsHighlighted = true, SortOrder = i }),
        .. properties.Where(p => !Array.Exists(shown, s => s.Name == p.Name)),
    ];
}
