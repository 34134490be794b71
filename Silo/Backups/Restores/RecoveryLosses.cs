using System.Collections.Concurrent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Restic;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>What the target has for the volumes of a recovery.</summary>
/// <param name="Losses">A sentence for each volume, which says what it loses unless a disk has survived.</param>
/// <param name="Snapshots">Those of their repositories.</param>
public sealed record RecoveryOutlook(IReadOnlyList<string> Losses, IReadOnlyList<BackupSnapshot> Snapshots);

/// <summary>Plans the volumes of a recovered state before its manager starts, from the target alone.</summary>
public sealed class RecoveryLosses(ISwarmStore recovered, IRepositories repositories, TimeProvider time)
{
    // Each repository costs restic about a second, while the site is down.
    private const int MaxVolumes = 20;
    private const int MaxReads = 4;

    private readonly TargetRepositories _target = new(repositories, recovered);

    /// <summary>Reads the repositories of the first volumes.</summary>
    public async Task<RecoveryOutlook> ReadAsync(CancellationToken cancellationToken)
    {
        var rows = recovered.Current.All<VolumeRestore>()
            .Where(row => row is { IsRecovery: true, Stage: VolumeRestore.Types.Stage.Waiting })
            .Where(row => row.Bind is not { IsReadOnly: true })
            .OrderBy(row => row.Volume, StringComparer.Ordinal)
            .ToList();
        var lines = new List<string>();
        var snapshots = new ConcurrentBag<BackupSnapshot>();
        foreach (var chunk in rows.Take(MaxVolumes).Chunk(MaxReads))
        {
            lines.AddRange(await Task.WhenAll(chunk.Select(row => DescribeAsync(row, snapshots, cancellationToken))));
        }

        if (rows.Count > MaxVolumes)
        {
            lines.Add($"\"swarmctl backup ls\" will show the other {rows.Count - MaxVolumes}");
        }

        return new RecoveryOutlook(lines, [.. snapshots]);
    }

    private async Task<string> DescribeAsync(
        VolumeRestore row, ConcurrentBag<BackupSnapshot> seen, CancellationToken cancellationToken)
    {
        var view = recovered.Current;
        try
        {
            var target = BackupWrites.TargetIn(view);
            var list = await _target.ReadAsync(target, BackupNames.RepositoryOf(row.Volume), cancellationToken);
            var catalog = new BackupCatalog(row.Volume, list.Complete) { UnreadableIds = list.UnreadableIds };
            if (ReplayRules.StreamsOf(view, row.Volume).Count > 0)
            {
                var name = BackupNames.RepositoryOf(row.Volume, BackupMode.Wal);
                var uploads = new WalCatalog(await _target.ListAsync(target, name, cancellationToken));
                catalog = catalog with { Wal = new WalContents(uploads, new Dictionary<string, WalReply>()) };
            }

            foreach (var snapshot in catalog.Scheduled.Concat(catalog.Wal?.Uploads.Snapshots ?? []))
            {
                seen.Add(snapshot);
            }

            var plan = SourcePlans.Of(view, [new(row, catalog)], RestoreWish.OfRecovery(view, time.GetUtcNow()));
            plan.RequireAccepted();
            return $"{row.Volume} {plan.Sources[0].Loss}";
        }
        catch (Exception e) when (BackupOutcome.IsExpected(e) && !cancellationToken.IsCancellationRequested)
        {
            return $"{row.Volume} cannot be restored yet: {e.Message}";
        }
    }
}
