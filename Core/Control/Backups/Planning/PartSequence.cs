using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;

namespace SwarmOrleans.Control.Backups;

/// <summary>The plan of one part of an order, its refusal, or the facts that it still needs.</summary>
internal union PartOutcome(PlannedRestore, RefusedPart, OpenQuestions);

/// <summary>
/// The steps that plan every restore: find its rows, choose their backups, lay out its dumps, group the rows, and
/// check their nodes. A step that lacks a fact ends the sequence with its questions. It does no I/O.
/// </summary>
internal sealed class PartSequence(PlanInput input)
{
    // Of the parts so far. One with open questions counts, so that all parts ask in the same round.
    private readonly List<VolumeRestore> _earlier = [];

    private readonly List<string> _unknownIds =
        input.Order is StartRestoreRequest request ? [.. request.Snapshots] : [];

    public bool HasOnePart { get; init; }

    public PartOutcome Plan(RestorePart part)
    {
        try
        {
            var restore = part.Prepare(_earlier);
            var outcome = Complete(part, restore);
            if (outcome is not RefusedPart)
            {
                _earlier.AddRange(restore.Rows);
            }

            return outcome;
        }
        catch (UseCaseException refusal)
        {
            return new RefusedPart(part.Title, refusal);
        }
    }

    /// <exception cref="UseCaseException">The user has named a backup that no volume so far has.</exception>
    public void RequireKnownIds()
    {
        if (_unknownIds is [var id, ..])
        {
            throw UseCaseException.Invalid(
                $"--backup: \"{id}\" must be the ID of a backup of one of the volumes; "
                + "see \"swarmctl backup ls NAME\"");
        }
    }

    private PartOutcome Complete(RestorePart part, PreparedRestore restore)
    {
        var (view, order, _, facts, ids, now) = input;
        var rows = restore.Rows;
        var wanted = rows.FindAll(row => row.Progress.Source == Source.Snapshot);
        if (facts.OpenAmong(wanted.Select(BackupsOf)) is { } catalogs)
        {
            return catalogs;
        }

        if (wanted.Count > 0)
        {
            restore = restore.With(ChooseBackups(wanted));
            rows.RemoveAll(row => row is { Progress.Source: Source.Snapshot, Snapshot: null });
            if (!rows.Exists(row => row.Snapshot is not null))
            {
                var cause = $"there is nothing to restore: {string.Join("; ", restore.Warnings)}";
                return new RefusedPart(part.Title, UseCaseException.Precondition(cause), HasNoBackup: true);
            }
        }

        var dumps = new DumpPlans(view, rows, facts, ids);
        if ((dumps.AddLayouts() ?? dumps.AddCompanions(BackupsOf)) is { } ofDumps)
        {
            return ofDumps;
        }

        var planned = RestoreGroups.Of(view, restore.With(dumps.Warnings), now);

        // A recovery has chosen empty nodes, and its rows are stored already.
        if (order is RecoveredVolume)
        {
            return planned;
        }

        if (NodeChecks.Apply(rows, _earlier, facts) is { } ofNodes)
        {
            return ofNodes;
        }

        _ = VolumeRestores.Begin(view, rows);
        RequireConsent(order, rows);
        return planned;
    }

    private Question BackupsOf(VolumeRestore row) => new BackupsQuestion(row, input.Wish!);

    private List<RestoreWarning> ChooseBackups(List<VolumeRestore> rows)
    {
        var catalogs = rows.ConvertAll(row => input.Facts.AnswerTo<VolumeCatalog>(BackupsOf(row)) with { Row = row });
        var sources = SourcePlans.Of(input.View, catalogs, input.Wish!);
        _unknownIds.RemoveAll(id => !sources.UnknownIds.Contains(id));
        if (HasOnePart)
        {
            RequireKnownIds();
        }

        return RestoreRows.SetSources(input.View, sources);
    }

    private static void RequireConsent(RestoreOrder order, List<VolumeRestore> rows)
    {
        if (order is StartRestoreRequest { DryRun: true })
        {
            return;
        }

        foreach (var row in rows)
        {
            row.Force = order is StartRestoreRequest request ? request.Force : row.Force;

            // Only its node knows whether a bind mount has data. It refuses a single one before anything stops.
            var isLeftToNode = row.Bind is not null && order is not StartRestoreRequest;
            if (row.Progress.ReplacesData && !row.Force && !isLeftToNode)
            {
                throw UseCaseException.Precondition(
                    $"{row.Title()} on {row.TargetNodeName} is not empty; use --force to replace its data");
            }
        }
    }
}
