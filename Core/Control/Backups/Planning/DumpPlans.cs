using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Refuses a dump that its image cannot load, and adds the other volumes of its server to a restore. Each step returns
/// the questions that it needs answered first, or null. Refusals are <see cref="UseCaseException"/>s.
/// </summary>
internal sealed class DumpPlans(StoreView view, List<VolumeRestore> rows, PlanFacts facts, IIdSource ids)
{
    private readonly DumpRestores _dumps = new(view, rows, ids);
    private readonly List<RestoreWarning> _unchecked = [];

    public IEnumerable<RestoreWarning> Warnings => _unchecked.Concat(_dumps.Warnings);

    public OpenQuestions? AddLayouts()
    {
        var loads = rows.FindAll(row => row.Progress.LoadsDump).ConvertAll(row => (Row: row, Check: CheckOf(row)));
        var checks = loads.Select(load => load.Check).OfType<ImageQuestion>();
        if (facts.OpenAmong(checks.Select(check => (Question)check)) is { } open)
        {
            return open;
        }

        foreach (var (row, check) in loads)
        {
            _dumps.AddLayouts(row, check is null ? [] : DirectoriesOf(check));
        }

        return null;
    }

    /// <summary>Gives the other volumes of a fallback's server their backups of the same instant.</summary>
    public OpenQuestions? AddCompanions(Func<VolumeRestore, Question> backupsOf)
    {
        foreach (var row in rows.FindAll(row => row.Snapshot is { IsFallback: true, Contents: not null }))
        {
            var companions = _dumps.CompanionsOf(row);
            if (facts.OpenAmong(companions.Select(backupsOf)) is { } open)
            {
                return open;
            }

            foreach (var companion in companions)
            {
                _dumps.SetCompanion(row, companion, facts.AnswerTo<VolumeCatalog>(backupsOf(companion)).Own.Scheduled);
            }
        }

        return null;
    }

    // Null if no node can tell.
    private ImageQuestion? CheckOf(VolumeRestore row)
    {
        if (_dumps.CheckOf(row) is not (var nodeId, var command))
        {
            return null;
        }

        return new ImageQuestion(row, view.Find<SwarmTask>(command.TaskId)!.Spec.Container.Image, nodeId, command);
    }

    private IReadOnlyList<DataDirectory> DirectoriesOf(ImageQuestion check)
    {
        switch (facts.AnswerTo<ImageVerdict>(check))
        {
            case ImageFits fits:
                return fits.Directories;
            case ImageUnfit unfit:
                throw DumpRestores.Refusal(check.Row, unfit.Cause);
            case ImageUnchecked silent:
                _unchecked.Add(new(
                    RestoreWarningKind.OtherVersion,
                    $"whether the image fits the dump of {check.Row.Volume} shows only in the load: {silent.Cause}"));
                break;
        }

        return [];
    }
}
