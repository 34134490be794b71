using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;

namespace SwarmOrleans.Control.Backups;

/// <summary>Plans <c>backup restore --lost-node</c> on the snapshots that the store knows. Pure.</summary>
internal sealed class LostNodeRemedy
{
    // The problem of each service on the node has the same remedy.
    private static readonly ConditionalWeakTable<StoreView, ConcurrentDictionary<string, List<Remedy>>> Planned = [];

    private readonly StoreView _view;
    private readonly StartRestoreRequest _request;
    private readonly List<VolumeRestore> _rows = [];
    private readonly List<string> _released = [];
    private readonly List<string> _flags = [];
    private readonly List<string> _effects = [];

    // Whether a common run has chosen older data for a volume than it has.
    private bool _hasNewer;

    private LostNodeRemedy(StoreView view, string nodeId, bool newest)
    {
        _view = view;
        _request = new StartRestoreRequest
        {
            LostNodeId = nodeId,
            SeparatesProjects = true,
            SkipsUnreadable = true,
            Newest = newest,
        };
    }

    /// <summary>
    /// The one that loses the least first. None unless the node is dead, its data has backups, and another node can
    /// take them.
    /// </summary>
    public static IReadOnlyList<Remedy> Of(StoreView view, string nodeId)
    {
        var hasData = view.LocalVolumes.ClaimsOn(nodeId).Any(view.IsLive);
        if (!hasData || view.Count<BackupTarget>() == 0 || !TaskFacts.IsDown(view.Find<Node>(nodeId)))
        {
            return [];
        }

        return Planned.GetOrCreateValue(view).GetOrAdd(nodeId, id => PlanAll(view, id));
    }

    private static List<Remedy> PlanAll(StoreView view, string nodeId)
    {
        var usual = new LostNodeRemedy(view, nodeId, newest: false);
        var ofCommonRun = usual.Plan();
        var ofNewest = usual._hasNewer ? new LostNodeRemedy(view, nodeId, newest: true).Plan() : null;
        return [.. new[] { ofNewest, ofCommonRun }.OfType<Remedy>()];
    }

    private Remedy? Plan()
    {
        List<RestorePart> parts;
        try
        {
            parts = new ProjectRestores(_view, _request, RestoreRemedies.NewIds()).Split();
        }
        catch (UseCaseException)
        {
            return null;
        }

        foreach (var part in parts)
        {
            try
            {
                Plan(part.Prepare([.. _rows]));
            }
            catch (UseCaseException e)
            {
                _effects.Add($"{part.Title} is not restored: {e.Message}");
            }
        }

        return Describe();
    }

    private void Plan(PreparedRestore part)
    {
        var rows = part.Rows;
        var all = rows.FindAll(row => row.Progress.Source == Source.Snapshot)
            .ConvertAll(row => StoredCatalogs.Of(_view, row));
        var plan = SourcePlans.Of(_view, all, RestoreWish.Of(WithLastGoodOnes(all), DateTimeOffset.UnixEpoch));
        var lacking = plan.Sources.Where(source => source.Snapshot is null).Select(source => source.Row).ToList();
        var released = lacking.FindAll(row => row.ChangesNode() && !row.IsReadOnly());
        rows.RemoveAll(lacking.Contains);
        plan = plan with { Sources = [.. plan.Sources.Where(source => source.Snapshot is not null)] };
        part = part.With(RestoreRows.SetSources(_view, plan));
        _hasNewer |= plan.Sources.Any(source => source.Newer is not null);
        var isComplete = released.Count == 0 && rows.Count > 0;
        var warnings = isComplete ? RestoreRemedies.Complete(_view, part).Warnings : part.Warnings;

        // The target may have a common run that the store does not know, and the command would take that.
        var chosen = rows.Where(row => row.Snapshot is { Replay: null } && !row.IsReadOnly()).ToList();
        var isReplayed = rows.Exists(row => row.Snapshot?.Replay is not null);
        if ((_request.Newest || !isReplayed) && chosen.DistinctBy(row => row.Snapshot.Run).Count() > 1)
        {
            _flags.AddRange(
                chosen.Where(row => row.ChangesNode()).Select(row => $" --backup {BackupNames.ShortId(row.Snapshot)}"));
        }

        var withoutSpool = rows.Where(row => row.Snapshot?.Replay?.Before is not null);
        _flags.AddRange(withoutSpool.Select(row => $" --backup {row.Snapshot.Id}"));
        if (all.Exists(volume => volume.Own.Scheduled is [.., { IsDamaged: true }]))
        {
            _flags.Add(" --skip-unreadable");
        }

        _rows.AddRange(rows);
        _released.AddRange(released.Select(row => row.Volume));
        _effects.AddRange(warnings.Select(warning => warning.Text).Except(_effects).ToList());
    }

    // The command does not choose between a doubtful backup and a good one, so the remedy names the good one.
    private StartRestoreRequest WithLastGoodOnes(List<VolumeCatalog> volumes)
    {
        var request = _request.Clone();
        var doubted = volumes.Select(volume => volume.Own)
            .Where(catalog => catalog.Scheduled is [.., { Doubt: not BackupDoubt.None }])
            .Where(catalog => ReplayRules.StreamsOf(_view, catalog.Volume).Count == 0);
        foreach (var catalog in doubted)
        {
            if (catalog.Scheduled.LastOrDefault(s => s is { Doubt: BackupDoubt.None, IsDamaged: false }) is { } good)
            {
                request.Snapshots.Add(good.Id);
                _flags.Add($" --backup {BackupNames.ShortId(good)}");
                _effects.Add($"{catalog.Volume} gets its last good backup, because its latest is doubtful");
            }
        }

        return request;
    }

    private Remedy? Describe()
    {
        var restored = _rows.FindAll(row => row.Snapshot is not null && !row.IsReadOnly());
        var lost = restored.FindAll(row => row.ChangesNode());
        if (lost.Min(row => (DateTimeOffset?)row.Snapshot.Time.ToDateTimeOffset()) is not { } oldest)
        {
            return null;
        }

        // A task that has failed over has backups of its new copy by now, and the store knows only those.
        var name = CommandWords.OfNode(_view, _request.LostNodeId);
        var losses = _released.Order(StringComparer.Ordinal)
            .Select(volume => $"all data in {volume}")
            .Concat(restored.Except(lost).Select(
                row => $"what was written to {row.Volume} since its last backup on {name}"))
            .Prepend($"what was written since {oldest:u}");
        var commands = _released.Order(StringComparer.Ordinal)
            .Select(volume => $"volume release {CommandWords.Quote(volume)} --node {name}")
            .Append($"backup restore --lost-node {name}{string.Concat(_flags.Distinct())}");
        var backups = _request.Newest ? "the newest backup of each volume" : "its last backups";
        return Remedy.Run($"restore {backups} on another node", commands)
            .Losing(string.Join(", and ", losses))
            .Noting($"it restores {RestoreRemedies.PlacesOf(restored)}")
            .Noting(lost.Where(row => row.Snapshot.Replay is { Before: null })
                .Select(row => $"{row.Volume} gets every commit that has arrived; --dry-run shows the last"))
            .Noting(_effects);
    }
}
