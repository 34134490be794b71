using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Restoring;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>
/// The first writes of a manager that starts: a new cluster's objects, its own row, and those of <c>--force-new-
/// cluster</c>.
/// </summary>
internal sealed partial class ClusterEntry(SwarmStore store, ManagerOptions options, OwnGroup group)
{
    private readonly ILogger _logger = options.LoggerFactory.CreateLogger<ClusterEntry>();

    /// <summary>Returns when it knows a leader, has caught up, and has told the others where it is.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var view = await store.ReadAsync(cancellationToken);
                if (view.Cluster is null && options.NewCluster is { } root)
                {
                    await store.CommitAsync(
                        ClusterBootstrap.Objects(
                            root, options.Security.Current, options.State.UnlockKey, options.Ranges, RandomIdSource.Secure),
                        cancellationToken);
                    continue;
                }

                if (view.Cluster is not null && await TryEnterAsync(view, cancellationToken))
                {
                    group.NoteCaughtUp();
                    RestoredCluster.Forget(options.State.Path);
                    WarnOfOtherPools(view.Cluster);
                    return;
                }
            }
            catch (NotLeaderException e)
            {
                LogWaitingForLeader(e.Message);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), options.TimeProvider, cancellationToken);
        }
    }

    private async Task<bool> TryEnterAsync(StoreView view, CancellationToken cancellationToken)
    {
        var transaction = OwnRow(view);
        UpdateOwnNode(transaction, view);
        if (group.IsForcing)
        {
            var origin = GroupOrigins.Forced(view, store.ManagerId, group.Id, options.TimeProvider.GetUtcNow());
            if (MayBeCopy(view))
            {
                origin.CopiedAt = options.TimeProvider.GetUtcNow().ToTimestamp();
            }

            Force(transaction, view, origin);
        }

        return (await store.CommitAsync(transaction, cancellationToken)).IsCommitted;
    }

    // A copied directory that reaches no manager shows only by its address.
    // A recovery has removed all other managers already, and that is final.
    private bool MayBeCopy(StoreView view)
    {
        var hasMoved = view.Find<Manager>(store.ManagerId)?.Addr != options.AdvertiseRemoteApi.ToString();
        var hasOthers = view.All<Manager>().Any(manager => manager.Id != store.ManagerId);
        return hasOthers && (options.StartsFromCopy || hasMoved);
    }

    private void Force(StoreTransaction transaction, StoreView view, GroupOrigin origin)
    {
        // What the lost managers wrote last may be missing here: a version that one of their clients has seen must not
        // come to mean something else.
        transaction.BeginNewHistory();
        var cluster = new Cluster(view.Cluster) { GroupOrigin = origin };
        RestoredCopies.BeginCensus(cluster, view);
        transaction.Update(cluster);
        ReplayedWork.End(transaction, view, options.TimeProvider.GetUtcNow());
        if (view.Find<Node>(options.Security.Current.Self.NodeId) is null)
        {
            // This manager comes from another cluster, and brought back this one.
            transaction.Create(ClusterBootstrap.OwnNode(options.Security.Current));
        }

        foreach (var lost in view.All<Manager>().Where(m => m.Id != store.ManagerId))
        {
            transaction.Remove(lost);
            if (view.Find<Node>(lost.Id) is { Status.State: NodeStatus.Types.State.Ready } node)
            {
                var unknown = node.Clone();
                unknown.Status.State = NodeStatus.Types.State.Unknown;
                transaction.Update(unknown);
            }
        }

        foreach (var silo in view.All<SiloMember>())
        {
            transaction.Remove(silo);
        }
    }

    // After a power cut or an upgrade, the manager answers long before its agent has an engine and a session.
    private void UpdateOwnNode(StoreTransaction transaction, StoreView view)
    {
        if (view.Find<Node>(store.ManagerId) is not { } node)
        {
            return;
        }

        var next = node.Clone();
        if (ProtocolLevels.IsTooOld(node.Description))
        {
            ProtocolLevels.Advertise(next.Description, node.AllowsExec());
        }

        if (TaskConfirmations.PredatesBoot(node, options.MachineStart))
        {
            next.Status.MachineStart = options.MachineStart;
            next.Status.Unconfirmed = TaskConfirmations.AfterAbsence(view, next, options.TimeProvider.GetUtcNow());
        }

        if (!next.Equals(node))
        {
            transaction.Update(next);
        }
    }

    private StoreTransaction OwnRow(StoreView view)
    {
        var self = options.Security.Current.Self;
        var stored = view.Find<Manager>(self.NodeId);
        var row = stored?.Clone() ?? new Manager { Id = self.NodeId, RaftId = RaftIds.Of(self.NodeId) };
        row.Addr = options.AdvertiseRemoteApi.ToString();
        row.IsAddrConfigured = options.IsAddressConfigured;
        row.WebAddr = options.ConsoleAddress;
        row.BootId = store.BootId;
        (row.SiloAddr, row.Problem) = ("", "");
        return stored is null ? new StoreTransaction().Create(row) : new StoreTransaction().Update(row);
    }

    private void WarnOfOtherPools(Cluster cluster)
    {
        var wanted = options.Ranges;
        var isSame = wanted.Pools.SequenceEqual(cluster.DefaultAddressPool) && wanted.SubnetSize == cluster.SubnetSize;
        if (wanted.Pools.Count > 0 && !isSame)
        {
            LogPoolsIgnored();
        }
    }

    [LoggerMessage(5032, LogLevel.Warning, "--default-addr-pool is ignored: a swarm keeps the pools of its creation")]
    private partial void LogPoolsIgnored();

    [LoggerMessage(5031, LogLevel.Warning, "waiting for a leader: {Reason}")]
    private partial void LogWaitingForLeader(string reason);
}
