using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Releases;
using Change = SwarmOrleans.Contracts.ReleasedService.Types.Change;
using ReleaseOutcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Cli.Commands.Releases;

/// <summary>What the user is told about a release. Pure.</summary>
internal static class ReleaseTexts
{
    /// <summary>The last line about a release that has not failed.</summary>
    public static string Success(Release release, StackScope stack)
    {
        if (release.Outcome == ReleaseOutcome.Running)
        {
            return $"Release {release.Number} is still running; see {stack.Command("history")} for its outcome.";
        }

        var reason = release.Reason.Length > 0 ? $": {release.Reason}" : ".";
        return $"Release {release.Number} has succeeded{reason}";
    }

    /// <param name="release">Null if the deployment has none.</param>
    /// <param name="stack">The stack's name.</param>
    /// <param name="failures">Empty only if the release has failed as a whole.</param>
    /// <param name="count">The number of services in the deployment.</param>
    public static string Failure(Release? release, string stack, IReadOnlyList<ServiceFailure> failures, int count)
    {
        var names = string.Join(", ", failures.Select(failure => failure.Service));
        var total = Math.Max(count, failures.Count);
        var cause = failures.Count > 0
            ? $"{failures.Count} of {total} services of stack {stack} have failed: {names}"
            : release?.Reason ?? "";
        return release?.Outcome switch
        {
            null => cause,
            ReleaseOutcome.Succeeded => $"release {release.Number} has succeeded, but {cause}",
            ReleaseOutcome.RolledBack =>
                $"release {release.Number} was rolled back{KeptChanges.ClauseOf(release)}: {cause}",
            ReleaseOutcome.Running when !release.Services.Any(ReleaseWatch.HasFailed) =>
                $"release {release.Number} is still running, but {cause}",
            _ => $"release {release.Number} has failed: {cause}",
        };
    }

    /// <summary>A line for each service that has gone back with the failed one, or has stayed.</summary>
    public static IEnumerable<string> OfRollback(Release release)
    {
        foreach (var entry in release.Services)
        {
            if (entry.StaysBecause.Length > 0)
            {
                yield return $"{entry.Name} is not rolled back: {entry.StaysBecause}.";
            }
            else if (entry is { FollowsRollback: true, Outcome: ReleaseOutcome.RolledBack })
            {
                yield return $"{entry.Name} was rolled back with the release.";
            }
        }
    }

    /// <summary>The cells of a row of the history.</summary>
    public static string[] Row(Release release)
    {
        var changed = release.Services.Where(entry => entry.Change != Change.None);
        return
        [
            $"{release.Number}",
            Text.Time(release.StartedAt),
            release.User,
            OutcomeOf(release),
            string.Join(", ", changed.Select(entry => NameOf(entry, release.Stack))),
            CommitTexts.Of(release),
            MessageOf(release),
            ReleaseRemarks.Of(release),
        ];
    }

    private static string OutcomeOf(Release release) => release.Outcome == ReleaseOutcome.RolledBack
        ? KeptChanges.OutcomeOf(release)
        : release.Outcome.ToString().ToLowerInvariant();

    private static string NameOf(ReleasedService entry, string stack)
    {
        var hasPrefix = entry.Name.StartsWith($"{stack}_", StringComparison.Ordinal);
        var name = hasPrefix ? entry.Name[(stack.Length + 1)..] : entry.Name;
        return entry.Change == Change.Removed ? $"{name} (removed)" : name;
    }

    private static string MessageOf(Release release) => release switch
    {
        { RollbackTo: > 0 } => $"(rollback to {release.RollbackTo}) {release.Message}".TrimEnd(),
        { IsForRun: true } => "(dependencies of a run)",
        _ => release.Message,
    };
}
