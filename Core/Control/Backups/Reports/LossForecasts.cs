using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>What <c>backup restore --lost-node</c> would give each volume, as far as the store knows. Pure.</summary>
public static class LossForecasts
{
    // A project's volumes are planned together, and each of them is asked for.
    private static readonly ConditionalWeakTable<StoreView, Forecasts> Planned = [];

    /// <summary>The source of a volume that is on a node, or that has failed over from it.</summary>
    public static VolumeSource Of(StoreView view, BackupUnit unit, string nodeId) =>
        SourceOf(view, new Question(nodeId, OnlyProven: false), unit);

    /// <summary>What the loss of a volume's or a bind mount's machine would cost now.</summary>
    public static RecoveryPoint RecoveryPointOf(StoreView view, BackupUnit unit, DateTimeOffset now)
    {
        if (view.Find<BackupRecord>(unit.Id) is { LastGood.IsOnOwnDisk: true })
        {
            var kept = view.Find<WalStream>(unit.Id) is { } row ? WalStatus.RangesOf(view, row, now) : [];
            return new RecoveryPoint { Notes = { "its backups are on a disk of the same machine" }, Ranges = { kept } };
        }

        var source = SourceOf(view, new Question(unit.NodeId, OnlyProven: true), unit);
        var point = new RecoveryPoint { Time = source.Snapshot?.Time };
        if (source.Newer is { } newer)
        {
            point.Notes.Add($"with --newest, a restore loses only {VolumeSource.WrittenSince(newer)}");
        }

        if (view.Find<WalStream>(unit.Id) is not { } stream)
        {
            return point;
        }

        point.Ranges.AddRange(WalStatus.RangesOf(view, stream, now));
        point.Notes.AddRange(WalStatus.NotesOf(view, stream, unit, now));
        point.IsStreaming = WalStatus.IsStreaming(view, stream, now) && stream.OpenChain()!.NodeId != unit.NodeId;
        foreach (var (start, end) in new ContentHistory(view, unit.Volume, [unit.Owner]).Gaps())
        {
            if (point.Ranges.Any(range => range.Start < end && (range.IsOpen || range.End > start)))
            {
                point.Notes.Add(
                    $"a restore has replaced what was written from {start.ToDateTimeOffset():u} "
                    + $"to {end.ToDateTimeOffset():u}");
            }
        }

        return point;
    }

    /// <summary>Whether a unit is on a node, or has failed over from it and started without its data.</summary>
    internal static bool WasOn(BackupUnit unit, string nodeId) =>
        unit.NodeId == nodeId || unit.Claims.Any(claim => claim.PreviousNodeId == nodeId && claim.Warning.Length > 0);

    private static VolumeSource SourceOf(StoreView view, Question question, BackupUnit unit)
    {
        var forecasts = Planned.GetValue(view, key => new Forecasts(new(() => BackupUnits.Of(key)), []));
        var sources = forecasts.Sources.GetOrAdd(question, _ => PlanNode(view, question, forecasts.Units.Value));

        // What is no longer backed up is in no project's restore.
        return sources.GetValueOrDefault((unit.Id, unit.NodeId)) ?? Plan(view, question, [unit])[0];
    }

    private static Dictionary<(string Id, string NodeId), VolumeSource> PlanNode(
        StoreView view, Question question, List<BackupUnit> all)
    {
        var units = all.Where(unit => unit is { IsVolume: true, Gap: BackupGap.None } && WasOn(unit, question.NodeId))
            .DistinctBy(unit => (unit.Id, unit.NodeId))
            .ToList();
        return units.Zip(Plan(view, question, units))
            .ToDictionary(pair => (pair.First.Id, pair.First.NodeId), pair => pair.Second);
    }

    private static IReadOnlyList<VolumeSource> Plan(StoreView view, Question question, List<BackupUnit> units)
    {
        var catalogs = new List<VolumeCatalog>();
        foreach (var unit in units)
        {
            var row = RowOf(view, unit, question.NodeId);
            catalogs.Add(question.OnlyProven ? StoredCatalogs.Proven(view, row, unit) : StoredCatalogs.Of(view, row));
        }

        var request = new StartRestoreRequest { LostNodeId = question.NodeId, SkipsUnreadable = true };
        return SourcePlans.Of(view, catalogs, RestoreWish.Of(request, DateTimeOffset.UnixEpoch)).Sources;
    }

    // The row has no target, since that changes no source.
    private static VolumeRestore RowOf(StoreView view, BackupUnit unit, string lostNodeId)
    {
        var isLost = unit.NodeId == lostNodeId;
        var planned = new VolumeRestore
        {
            Volume = unit.Volume,
            Bind = unit.Bind,
            SourceNodeId = isLost ? lostNodeId : "",
            TargetNodeId = isLost ? "" : unit.NodeId,
            ClaimIds = { unit.Claims.Select(claim => claim.Id) },
        };
        var row = RestoreRows.Prepare(view, planned, "", unit.Services.Select(service => service.Id));
        row.Progress.IsSourceLost = isLost;
        return row;
    }

    private sealed record Question(string NodeId, bool OnlyProven);

    private sealed record Forecasts(
        Lazy<List<BackupUnit>> Units,
        ConcurrentDictionary<Question, Dictionary<(string Id, string NodeId), VolumeSource>> Sources);
}
