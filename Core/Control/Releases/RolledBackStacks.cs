using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Control.Releases;

/// <summary>
/// After a rollback the files still have what was rolled back, so a one-off task must not deploy them. Pure.
/// </summary>
internal static class RolledBackStacks
{
    public const string Reason = "the project was rolled back, and only \"up\" deploys the files again";

    /// <summary>Whether the stack's last release went back, and the spec is more than a restart.</summary>
    public static bool WouldUndo(StoreView view, string stack, Service stored, ServiceSpec spec)
    {
        var last = view.ReleasesOf(stack).LastOrDefault(release => !release.IsForRun);
        if (last is not ({ RollbackTo: > 0 } or { Outcome: Outcome.RolledBack }))
        {
            return false;
        }

        var unforced = spec.Clone();
        unforced.Task.ForceUpdate = stored.Spec.Task.ForceUpdate;
        return !unforced.Equals(stored.Spec);
    }
}
