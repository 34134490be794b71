using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Backups;

/// <summary>The problems of a target: damaged repositories, and other swarms that write to it. Pure.</summary>
internal static class RepositoryProblems
{
    public const string SupersededId = $"{ProblemKinds.BackupConflict}/superseded";

    private const int MaxNamed = 3;

    private static readonly TimeSpan RecentTime = TimeSpan.FromDays(7);

    public static IEnumerable<Symptom> Of(
        StoreView view, BackupTarget target, List<BackupUnit> units, DateTimeOffset now)
    {
        var repositories = units
            .Where(unit => view.Find<BackupRecord>(unit.Id)?.Health is not null)
            .DistinctBy(unit => unit.Repository)
            .Select(unit => (Unit: unit, view.Find<BackupRecord>(unit.Id)!.Health))
            .ToList();
        return repositories
            .Select(repository => OfDamage(repository.Unit, repository.Health, now))
            .Append(OfConflict(target, repositories.ConvertAll(repository => repository.Health), now))
            .OfType<Symptom>();
    }

    private static Symptom? OfDamage(BackupUnit unit, RepositoryHealth health, DateTimeOffset now)
    {
        var check = $"backup check {unit.Name}";
        if (health.CheckError.Length > 0)
        {
            var again = Remedy.Run("remove the cause, and check them again", check);
            var failed = Damage(Severity.Warning, $"cannot be checked and pruned: {health.CheckError}", again);
            var id = $"{ProblemKinds.BackupFailed}/check/{unit.Id}";
            return failed with { Kind = ProblemKinds.BackupFailed, Id = id };
        }

        if (health.UnreadableIds.Count > 0)
        {
            var files = health.UnreadableIds.Take(MaxNamed).Select(id => $"{unit.Repository}/snapshots/{id}");
            return Damage(
                Severity.Warning,
                $"include {health.UnreadableIds.Count} that cannot be read, so no space is freed",
                Remedy.Run($"replace or delete {string.Join(", ", files)} on the target, then check again", check));
        }

        if (health.DamagedIds.Count > 0)
        {
            return Damage(
                Severity.Warning,
                $"include {health.DamagedIds.Count} that cannot be restored, so no space is freed: {health.Damage}",
                Remedy.Run("if you have a copy of the target's files, put them back and check again", check),
                Remedy.Run("remove the damaged backups", $"{check} --remove-damaged")
                    .Losing("the files that restic could still read from them"));
        }

        if (health is { IsSuspect: false, DamagedAt: { } at } && now - at.ToDateTimeOffset() < RecentTime)
        {
            return Damage(
                Severity.Advice,
                $"were found damaged at {at.ToDateTimeOffset():u}: {health.Damage}",
                Remedy.Run("look for an expiry rule or a failing disk on the target, then check again", check));
        }

        return null;

        Symptom Damage(Severity severity, string predicate, params Remedy[] remedies)
        {
            var cause = $"the backups of {unit.Title} {predicate}";
            var symptom = BackupProblems.SymptomOf(unit, ProblemKinds.BackupDamaged, severity, cause, remedies);
            return symptom with { CausedBy = [SupersededId] };
        }
    }

    private static Symptom? OfConflict(BackupTarget target, List<RepositoryHealth> all, DateTimeOffset now)
    {
        if (all.Find(health => health.SuccessorSeries > 0) is { } superseded)
        {
            var recovered = DateTimeOffset.FromUnixTimeSeconds(superseded.SuccessorSeries);
            var symptom = Conflict(
                $"another swarm was recovered from its backups at {recovered:u}, so this one makes no more",
                "if this swarm is to stay, run \"swarmctl backup enable\" with another path and new credentials; "
                + "otherwise turn its machines off");
            return symptom with { Id = SupersededId };
        }

        // "backup enable" stores the target anew.
        var written = all.Max(health => health.ForeignAt?.ToDateTimeOffset());
        if (written > target.Meta.UpdatedAt?.ToDateTimeOffset() && now - written < RecentTime)
        {
            return Conflict(
                $"an old manager wrote to {target.Access.Url} at {written:u}; its backups are never the latest, "
                + "but it can delete those from before the recovery",
                "turn the old machines off, revoke their credentials for the target, "
                + "and run \"swarmctl backup enable\" with new credentials");
        }

        return null;

        static Symptom Conflict(string cause, string step) =>
            new(ProblemKinds.BackupConflict, Severity.Warning, ProblemObjects.Cluster, cause, Remedy.Manual(step));
    }
}
