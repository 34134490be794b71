using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <content>Nodes that withdraw their backends, and the backends that the proxy avoids.</content>
public sealed partial class OverlayNetworking
{
    private static readonly TimeSpan DnsTtl = TimeSpan.FromSeconds(DnsQuestion.TtlSeconds);
    private static readonly TimeSpan ConnectionPollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Withdraws this node's backends until the agent's next start, and waits until those that have a replica elsewhere
    /// have no connection (NET-18). It needs no manager.
    /// </summary>
    public async Task WithdrawNodeAsync(CancellationToken cancellationToken)
    {
        if (_router.Applied is null)
        {
            return;
        }

        _state.ChangeWithdrawal(withdrawal => withdrawal.IsShuttingDown = true);
        await AppliedAsync(cancellationToken);
        var tasks = _state.Read((state, _) => NodeWithdrawal.TasksWithOtherReplicas(state, _options.NodeId));
        if (tasks.Count == 0 || _router.Peers?.Removal is not { } removal)
        {
            return;
        }

        var nodes = tasks.SelectMany(_state.LoadBalancersOf).Distinct();
        await removal.AnnounceShutdownAsync(_options.NodeId, nodes, cancellationToken);
        await Time.DelayAsync(DnsTtl, cancellationToken);
        while (tasks.Exists(id => Connections.CountIncoming(_processes.GetValueOrDefault(id)) > 0))
        {
            await Time.DelayAsync(ConnectionPollInterval, cancellationToken);
        }
    }

    private async Task AvoidNodeAsync(string nodeId, string sender)
    {
        var node = _state.Read((state, _) => state.Nodes.GetValueOrDefault(nodeId));
        if (node is not null && Mesh.Hop(node.Number) == sender)
        {
            _monitor.NoteWithdrawn(node.Number);
            await AppliedAsync(_life.Token);
        }
    }

    private async Task ReportAvoidedAsync(
        IReadOnlyDictionary<string, Avoidance> avoided, CancellationToken cancellationToken)
    {
        if (OnAvoided is null || ReferenceEquals(avoided, _avoided))
        {
            return;
        }

        _avoided = avoided;
        var tasks = new AvoidedTasks();
        foreach (var (id, avoidance) in avoided.OrderBy(task => task.Key, StringComparer.Ordinal))
        {
            var ids = avoidance == Avoidance.Suspected ? tasks.SuspectedIds : tasks.WithdrawnIds;
            ids.Add(id);
        }

        await OnAvoided(tasks, cancellationToken);
    }
}
