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
    private const string Purpose = "restore its last backups on another node";

    // The problem of each service on the node has the same remedy.
    private static readonly ConditionalWeakTable<StoreView, ConcurrentDictionary<string, Remedy>> Planned = [];

    private readonly StoreView _view;
    private readonly StartRestoreRequest _request;
    private readonly List<VolumeRestore> _rows = [];
    private readonly List<string> _released = [];
    private readonly List<string> _flags = [];
    private readonly List<string> _effects = [];

    private LostNodeRemedy(StoreView view, string nodeId)
    {
        _view = view;
        _request = new StartRestoreRequest { LostNodeId = nodeId, SeparatesProjects = true };
    }

    private static Remedy None => Remedy.Manual(Purpose).If(false);

    /// <summary>Possible for a dead node whose data has backups, while another node can take them.</summary>
    public static Remedy Of(StoreView view, string nodeId)
    {
        var hasData = view.LocalVolumes.ClaimsOn(nodeId).Any(view.IsLive);
        if (!hasData || view.Count<BackupTarget>() == 0 || !TaskFacts.IsDown(view.Find<Node>(nodeId)))
        {
            return None;
        }

        return Planned.GetOrCreateValue(view).GetOrAdd(nodeId, id => new LostNodeRemedy(view, id).Plan());
    }

    private Remedy Plan()
    {
        var whole = new ProjectRestores(_view, _request, RestoreRemedies.NewIds());
        List<ProjectRestores> parts;
        try
        {
            parts = whole.Split();
        }
        catch (UseCaseException)
        {
            return None;
        }

        _effects.AddRange(whole.Plan.Warnings);
        foreach (var part in parts)
        {
            try
            {
                Plan(part, part.FindRows([.. _rows], parts));
            }
            catch (UseCaseException e)
            {
                _effects.Add($"{part.Title} is not restored: {e.Message}");
            }
        }

        return Describe();
    }

    private void Plan(ProjectRestores part, List<VolumeRestore> rows)
    {
        var all = rows.FindAll(row => row.Progress.Source == Source.Snapshot).ConvertAll(r => CandidatesOf(r, part));
        var lacking = all.FindAll(volume => volume.Snapshots.Count == 0).ConvertAll(volume => volume.Row);
        var released = lacking.FindAll(row => row.ChangesNode() && !row.IsReadOnly());
        all.RemoveAll(volume => released.Contains(volume.Row));
        rows.RemoveAll(lacking.Contains);
        RunChoice.Apply(_view, all, _request, part.Plan);
        if (released.Count == 0 && rows.Count > 0)
        {
            RestoreRemedies.Complete(_view, rows, part.Plan);
        }

        // The target may have a common run that is older than the store knows, and the command would take that.
        var chosen = rows.Where(row => row.Snapshot is { Replay: null } && !row.IsReadOnly()).ToList();
        if (chosen.DistinctBy(row => row.Snapshot.Run).Count() > 1)
        {
            _flags.AddRange(
                chosen.Where(row => row.ChangesNode()).Select(row => $" --backup {BackupNames.ShortId(row.Snapshot)}"));
        }

        var withoutSpool = rows.Where(row => row.Snapshot?.Replay?.Before is not null);
        _flags.AddRange(withoutSpool.Select(row => $" --backup {row.Snapshot.Id}"));
        if (all.Exists(volume => volume.Snapshots is [.., { IsDamaged: true }]))
        {
            _flags.Add(" --skip-unreadable");
        }

        _rows.AddRange(rows);
        _released.AddRange(released.Select(row => row.Volume));
        _effects.AddRange(part.Plan.Warnings);
    }

    private RestoreCandidates CandidatesOf(VolumeRestore row, ProjectRestores part)
    {
        var choice = VolumeRestores.ChoiceOf(_view, row, _request.LostNodeId) with
        {
            SkipsUnreadable = true,
            Hint = "--backup ID",
        };
        var earlier = EarlierVolumes.Of(_view, row).ConvertAll(Read);
        return EarlierVolumes.Choose(_view, Read(row.Volume), earlier, _request, part.Plan);

        RestoreCandidates Read(string volume)
        {
            var known = KnownSnapshots.Without(_view, _request.LostNodeId, volume, choice.Owners);
            return ReplacedContent.Skip(_view, new(row, choice with { Volume = volume }, known), _request);
        }
    }

    private Remedy Describe()
    {
        var restored = _rows.FindAll(row => row.Snapshot is not null && !row.IsReadOnly());
        var lost = restored.FindAll(row => row.ChangesNode());
        if (lost.Min(row => (DateTimeOffset?)row.Snapshot.Time.ToDateTimeOffset()) is not { } oldest)
        {
            return None;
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
        return Remedy.Run(Purpose, commands)
            .Losing(string.Join(", and ", losses))
            .Noting($"it restores {RestoreRemedies.PlacesOf(restored)}")
            .Noting(lost.Where(row => row.Snapshot.Replay is { Before: null })
                .Select(row => $"{row.Volume} gets every commit that has arrived; --dry-run shows the last"))
            .Noting(_effects);
    }
}
