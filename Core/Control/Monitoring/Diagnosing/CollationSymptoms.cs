using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>The PostgreSQL servers of a node whose indexes another library has built (BAK-112). Pure.</summary>
internal static class CollationSymptoms
{
    public static IEnumerable<Symptom> Of(StoreView view, NodeExamination node)
    {
        foreach (var databases in node.CollationMismatches.GroupBy(database => database.TaskId))
        {
            var task = view.Find<SwarmTask>(databases.Key);
            if (task is null || !task.IsWanted() || view.Find<Service>(task.ServiceId) is not { } service)
            {
                continue;
            }

            var first = databases.First();
            var actual = first.ActualVersion.Length > 0 ? first.ActualVersion : "another library";
            var cause = $"the indexes of {string.Join(", ", databases.Select(database => database.Database))} were "
                + $"built with collation version {first.RecordedVersion}, and the image has {actual}; "
                + "queries can miss rows, and unique indexes can admit duplicates";
            var target = service.Spec.Replicated is { Replicas: 1 } ? service.Spec.Annotations.Name : task.Id;
            var rebuild = Remedy.Run(
                "rebuild the indexes, which blocks each table meanwhile,",
                databases.Select(database => RebuildOf(target, database)));
            var symptom = CheckSymptoms.Warning(
                ProblemKinds.CollationMismatch, ProblemObjects.Of(service), cause, rebuild);
            yield return symptom with { Id = $"{symptom.Id}/{node.NodeId}/{task.Slot}" };
        }
    }

    // ALTER DATABASE cannot record that a library has no version.
    private static string RebuildOf(string target, DatabaseCollation database)
    {
        var name = $"\"{database.Database.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
        var record = database.ActualVersion.Length > 0
            ? $"alter database {name} refresh collation version"
            : "update pg_database set datcollversion = null where datname = current_database()";
        var terminal = database.NeedsPassword ? "-it " : "";
        return $"exec {terminal}-e {CommandWords.Quote($"PGDATABASE={database.Database}")} {target} -- "
            + $"psql -U {CommandWords.Quote(database.User)} -v ON_ERROR_STOP=1 "
            + $"-c {CommandWords.Quote($"reindex database {name}")} -c {CommandWords.Quote(record)}";
    }
}
