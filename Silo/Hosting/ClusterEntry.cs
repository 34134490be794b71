using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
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
internal sealed partial class ClusterEntry(SwarmStore store, ManagerOptions options)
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

                if (view.Cluster is not null && (await store.CommitAsync(Entry(view), cancellationToken)).IsCommitted)
                {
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

    private StoreTransaction Entry(StoreView view)
    {
        var transaction = OwnRow(view);
        NoteBoot(transaction, view);
        if (!options.ForceNewCluster)
        {
            return transaction;
        }

        // What the lost managers wrote last may be missing here: a version that one of their clients has seen must not
        // come to mean something else.
        transaction.BeginNewHistory();
        RestoredCopies.BeginCensus(transaction, view);
        ReplayedWork.End(transaction, view, options.TimeProvider.GetUtcNow());
        if (view.Find<Node>(options.Security.Current.Self.NodeId) is null)
        {
            // This manager comes from another cluster, and brought back this one.
            transaction.Create(ClusterBootstrap.OwnNode(options.Security.Current));
        }

        foreach (var lost in view.All<Manager>().Where(m => m.Id != store.ManagerId))
        {
            transaction.Remove(lost);
        }

        foreach (var silo in view.All<SiloMember>())
        {
            transaction.Remove(silo);
        }

        return transaction;
    }

    // After a power cut, the manager answers long before its agent has an engine and a session.
    private void NoteBoot(StoreTransaction transaction, StoreView view)
    {
        if (view.Find<Node>(store.ManagerId) is { } node && TaskConfirmations.PredatesBoot(node, options.MachineStart))
        {
            var booted = node.Clone();
            booted.Status.MachineStart = options.MachineStart;
            booted.Status.Unconfirmed = TaskConfirmations.AfterAbsence(view, booted, options.TimeProvider.GetUtcNow());
            transaction.Update(booted);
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
