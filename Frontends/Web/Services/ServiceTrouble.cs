using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Store;
using SwarmOrleans.Web.History;
using SwarmOrleans.Web.Problems;
using SwarmOrleans.Web.Swarm;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Web.Services;

/// <summary>A service's problems, with that of a release that it has failed: the way back is a remedy there.</summary>
/// <param name="Problems">What its page lists.</param>
/// <param name="Changes">What that release, or one in progress, has changed in the service; null for nothing.</param>
/// <param name="Baseline">The release that the changes are counted from; 0 if there is none to go back to.</param>
public sealed record ServiceTrouble(PageProblems Problems, SpecChanges? Changes = null, ulong Baseline = 0)
{
    // A problem is listed some time after the exit that has caused it.
    private static readonly TimeSpan MaxLead = TimeSpan.FromMinutes(10);

    /// <summary>The group whose card tells of the service's tasks; null if they are well.</summary>
    public ProblemGroup? Group => Problems.Faults.FirstOrDefault(group => MembersOf(group).Any());

    /// <summary>Whether the failure in the history belongs to that card, and not to an earlier time.</summary>
    public bool IsExplainedBy(PageHistory history)
    {
        if (Group is not { } group || !history.Range.IsLive || history.Failure is not { } failure)
        {
            return false;
        }

        var start = MembersOf(group).Min(problem => problem.Since?.ToDateTimeOffset());
        return failure.Last.ToDateTimeOffset() + MaxLead >= start;
    }

    internal static async Task<ServiceTrouble> ReadAsync(
        ProblemSource source, StoreView view, Service service, CancellationToken cancellationToken)
    {
        var own = await source.OfObjectAsync(service.Id, cancellationToken);
        var running = ReleaseProblems.RunningReleaseOf(view, service);
        var release = ReleaseProblems.FailedRelease(view, ServiceSummary.StackOf(service));
        if (release?.Services.FirstOrDefault(each => each.ServiceId == service.Id) is not { } entry)
        {
            return WithChanges(own, view, running, service);
        }

        // The manager gives a deployer only the problems of its own stacks.
        var ofStack = await source.OfStackAsync(release.Stack, cancellationToken);
        if (ofStack.Items.FirstOrDefault(ProblemQueries.IsFailedRelease) is not { } ofRelease)
        {
            return WithChanges(own, view, running, service);
        }

        var hasFailedIt =
            entry is { Outcome: Outcome.Failed } or { Outcome: Outcome.RolledBack, FollowsRollback: false };
        if (!hasFailedIt && own.Items.All(problem => problem.CausedBy != ofRelease.Id))
        {
            return WithChanges(own, view, running, service);
        }

        return WithChanges(own.With(ofRelease), view, running ?? release, service);
    }

    // The cause can be in any release since the last good one, so the changes are those that a rollback undoes.
    private static ServiceTrouble WithChanges(PageProblems problems, StoreView view, Release? release, Service service)
    {
        if (release is null || SpecIn(release) is not { } released)
        {
            return new ServiceTrouble(problems);
        }

        if (ReleaseProblems.RollbackTargetOf(view, release.Stack) is not { } target)
        {
            return new ServiceTrouble(problems, released.Changes);
        }

        var changes = SpecComparison.Of(SpecIn(target)?.Spec, released.Spec);
        return new ServiceTrouble(problems, changes.Equals(new SpecChanges()) ? null : changes, target.Number);

        ReleasedSpec? SpecIn(Release one) =>
            view.Find<ReleaseSpecs>(one.Id)?.Services.FirstOrDefault(spec => spec.ServiceId == service.Id);
    }

    private static IEnumerable<Problem> MembersOf(ProblemGroup group) =>
        group.Effects.Prepend(group.Root).Where(ProblemQueries.IsOfTasks);
}
