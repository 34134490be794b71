using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Objects;

/// <summary>What the rows of continuous backups say. Pure.</summary>
public static class WalFacts
{
    /// <summary>The chain that takes the server's WAL; null if there is none.</summary>
    public static WalChain? OpenChain(this WalStream row) => row.Chains is [.., { HasEnded: false } open] ? open : null;

    /// <summary>The repository with its base backups and its WAL.</summary>
    public static string Repository(this WalStream row) => BackupNames.RepositoryOf(row.Volume, BackupMode.Wal);

    /// <summary>That of its base backups; null if it gets none.</summary>
    public static BackupRecord? RecordOf(StoreView view, WalStream row) =>
        view.Find<BackupRecord>(BackupNames.WalPrefix + row.Id);

    /// <summary>Whether a restore or an undo has left a chain. A part of it may still have been restored.</summary>
    public static bool HasDiscarded(this WalStream row, string chainId) =>
        row.History?.DiscardedChainIds.Contains(chainId) == true;

    /// <summary>The images that a replay may need, as specs of their services.</summary>
    internal static IEnumerable<ServiceSpec> KeptSpecs(StoreView view) =>
        from row in view.All<WalStream>()
        from image in row.Images.Union(row.Chains.Select(chain => chain.Received?.Server.Image).OfType<string>())
        select SpecOf(view, row, image);

    /// <summary>What a node may pull to receive or replay WAL, as tasks that prefetch it.</summary>
    internal static IEnumerable<SwarmTask> PullsOf(StoreView view, string nodeId)
    {
        foreach (var row in view.All<WalStream>())
        {
            var receives = row.CandidateNodeId == nodeId || row.OpenChain()?.NodeId == nodeId;
            var replayed = view.All<VolumeRestore>()
                .Where(r => r.TargetNodeId == nodeId && r.IsInProgress() && r.Progress.BackupOf == row.Volume)
                .Select(restore => restore.Snapshot?.Wal?.Server.Image);
            foreach (var image in replayed.Append(receives ? row.Server?.Image : null).OfType<string>())
            {
                var spec = SpecOf(view, row, image);
                yield return new SwarmTask
                {
                    NodeId = nodeId,
                    ServiceId = view.FindByName<Service>(row.Service)?.Id ?? "",
                    ServiceAnnotations = spec.Annotations,
                    Spec = spec.Task,
                    Prefetch = new ImagePrefetch { Image = image },
                };
            }
        }
    }

    private static ServiceSpec SpecOf(StoreView view, WalStream row, string image) => new()
    {
        Annotations = view.FindByName<Service>(row.Service)?.Spec.Annotations ?? new Annotations { Name = row.Service },
        Task = new TaskSpec { Container = new ContainerSpec { Image = image } },
    };
}
