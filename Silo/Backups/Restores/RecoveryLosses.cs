using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Restic;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Plans the volumes of a recovered state before its manager starts, from the target alone.</summary>
public sealed class RecoveryLosses(ISwarmStore recovered, IRepositories repositories, TimeProvider time)
{
    // Each repository costs restic about a second, while the site is down.
    private const int MaxVolumes = 20;
    private const int MaxReads = 4;

    private readonly TargetRepositories _target = new(repositories, recovered);

    /// <summary>A sentence for each volume, which says what it loses unless a disk has survived.</summary>
    public async Task<List<string>> ReadAsync(CancellationToken cancellationToken)
    {
        var rows = recovered.Current.All<VolumeRestore>()
            .Where(row => row is { IsRecovery: true, Stage: VolumeRestore.Types.Stage.Waiting })
            .Where(row => row.Bind is not { IsReadOnly: true })
            .OrderBy(row => row.Volume, StringComparer.Ordinal)
            .ToList();
        var lines = new List<string>();
        foreach (var chunk in rows.Take(MaxVolumes).Chunk(MaxReads))
        {
            lines.AddRange(await Task.WhenAll(chunk.Select(row => DescribeAsync(row, cancellationToken))));
        }

        if (rows.Count > MaxVolumes)
        {
            lines.Add($"\"swarmctl backup ls\" will show the other {rows.Count - MaxVolumes}");
        }

        return lines;
    }

    private async Task<string> DescribeAsync(VolumeRestore row, CancellationToken cancellationToken)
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
