using SwarmOrleans.Contracts;
using Change = SwarmOrleans.Contracts.ReleasedService.Types.Change;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Names the changes that an automatic rollback has left in place. Pure.</summary>
public static class KeptChanges
{
    /// <summary>", except for" and the services whose change has stayed; empty without any, or a rollback.</summary>
    public static string ClauseOf(Release release)
    {
        var kept = release.Services.Where(entry => entry is { Outcome: Outcome.Succeeded, Change: not Change.None });
        var names = string.Join(", ", kept.Select(entry => entry.Name));
        return release.Outcome == Outcome.RolledBack && names.Length > 0 ? $", except for {names}" : "";
    }

    /// <summary>The outcome of a release that was rolled back, for a list.</summary>
    public static string OutcomeOf(Release release) =>
        ClauseOf(release).Length > 0 ? "rolled back in part" : "rolled back";
}
