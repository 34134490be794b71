using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using State = SwarmOrleans.Contracts.WalStream.Types.State;

namespace SwarmOrleans.Control.Backups;

/// <summary>The work on a running server: streaming its WAL, or else putting its setting back.</summary>
/// <param name="RowId">Of its stream.</param>
/// <param name="TaskId">Of its task.</param>
/// <param name="Streams">False to put the setting back.</param>
public sealed record ServerJob(string RowId, string TaskId, bool Streams);

/// <summary>Keeps a row for each source. Level-triggered, so any leader continues. Pure.</summary>
public sealed class WalSteps(StoreView view)
{
    private readonly Dictionary<string, WalSource> _sources =
        WalSources.Of(view).DistinctBy(source => source.Unit.Id).ToDictionary(source => source.Unit.Id);

    /// <summary>The writes that are due.</summary>
    public List<StoreTransaction> Writes(DateTimeOffset now)
    {
        var writes = new List<StoreTransaction>();
        foreach (var (unit, _, _) in _sources.Values.Where(source => view.Find<WalStream>(source.Unit.Id) is null))
        {
            var created = new WalStream { Id = unit.Id, Volume = unit.Volume, Owner = unit.Owner };
            writes.Add(new StoreTransaction().Create(Advance(created, now)));
        }

        foreach (var row in view.All<WalStream>())
        {
            var next = Advance(row.Clone(), now);
            var hasSetting = next.KeepsWal && view.Find<VolumeClaim>(row.ClaimId) is not null;
            if (!_sources.ContainsKey(row.Id) && !hasSetting && next.Chains.Count + next.Ranges.Count == 0)
            {
                writes.Add(new StoreTransaction().Remove(row));
            }
            else if (!next.Equals(row))
            {
                writes.Add(new StoreTransaction().Update(next));
            }
        }

        return writes;
    }

    /// <summary>The jobs that should run.</summary>
    public List<ServerJob> Jobs() =>
        [.. view.All<WalStream>().OrderBy(row => row.Id, StringComparer.Ordinal).Select(JobOf).OfType<ServerJob>()];

    private ServerJob? JobOf(WalStream row)
    {
        var streams = _sources.GetValueOrDefault(row.Id) is { Refusal: "" };
        var isReplaced = view.All<VolumeRestore>().Any(restore => IsUndecided(restore, row));
        if (WalSources.TaskOf(view, row) is not { } task || isReplaced || !(streams || row.KeepsWal))
        {
            return null;
        }

        return new ServerJob(row.Id, task.Id, streams);
    }

    // A server that loads a dump may still get its former content back.
    private static bool IsUndecided(VolumeRestore restore, WalStream row) =>
        restore.Progress is { HasSwitched: true, Outcome: not RestoreProgress.Types.Outcome.Succeeded }
        && restore.Stage != VolumeRestore.Types.Stage.Done
        && restore.ClaimIds.Contains(row.ClaimId);

    private WalStream Advance(WalStream row, DateTimeOffset now)
    {
        var source = _sources.GetValueOrDefault(row.Id);
        row.ClaimId = source?.Claim.Id ?? row.ClaimId;
        row.Service = source?.Claim.Service ?? row.Service;
        WalChains.NoteBase(row, WalFacts.RecordOf(view, row)?.LastGood?.Snapshot.Wal);
        if (source is not { Refusal: "" })
        {
            WalChains.End(row, source?.Refusal ?? "continuous backups were off, or the service was removed", now);
            row.Refusal = "";
        }
        else if (view.Find<Node>(row.OpenChain()?.NodeId ?? "") is { Retirement: not null } node && node.IsDrained())
        {
            WalChains.HandOver(row, $"its receiver {view.NodeName(node.Id)} was retired", now);
        }

        if (JobOf(row) is not { Streams: true })
        {
            row.State = State.Disconnected;
            row.BehindSince = null;
        }

        NoteVerification(row);

        // Until a later chain has a base backup, a lost spool tells a restore what is missing.
        foreach (var chain in row.Chains.Where(c => c.HasEnded && view.Find<Node>(c.NodeId) is null).ToList())
        {
            if (row.Ranges.LastOrDefault()?.ChainId != chain.Id)
            {
                row.Chains.Remove(chain);
            }
        }

        return row;
    }

    // A record has only the latest base backup.
    private void NoteVerification(WalStream row)
    {
        if (WalFacts.RecordOf(view, row) is not { LastGood.Snapshot: { } last } record)
        {
            return;
        }

        var hasFailed = record.VerifyError.Length > 0 && record.VerifiedAt?.CompareTo(last.Time) >= 0;
        if (!hasFailed)
        {
            row.FailedBaseIds.Remove(last.Id);
        }
        else if (!row.FailedBaseIds.Contains(last.Id))
        {
            row.FailedBaseIds.Add(last.Id);
        }
    }
}
