using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Opens the verdict on a routed service's pages for a release (REL-14). Pure.</summary>
/// <param name="stored">The service before the release; null for a new one.</param>
/// <param name="next">The service after it.</param>
/// <param name="tasks">Its tasks.</param>
/// <param name="now">When the release begins.</param>
internal sealed class VerdictOpening(Service? stored, Service next, IReadOnlyCollection<SwarmTask> tasks, Timestamp now)
{
    private const int MaxVersions = 16;

    /// <summary>The release changes a service, and so may mend a site that has failed.</summary>
    public bool HasChanges { get; init; }

    public bool IsRollback { get; init; }

    /// <summary>The pages to test, each with what it has answered a moment ago.</summary>
    public IReadOnlyList<TestedPage> Pages { get; init; } = [];

    /// <summary>The verdict to store; null for none.</summary>
    public RequestVerdict? Decide()
    {
        if (RequestVerdicts.IsOpen(next) || RequestVerdicts.HasFailed(next))
        {
            var reopened = RequestVerdicts.Reopened(next.RequestVerdict);
            reopened.Since = HasChanges && RequestVerdicts.FailsRequests(next) ? now : reopened.Since;
            reopened.Pages.Clear();
            reopened.Pages.AddRange(Pages.Select(WithFairBaseline));
            return reopened;
        }

        var isUnchanged = stored is not null && RolloutRules.HaveSameTasks(stored.Spec, next.Spec);

        // The release does not answer for an update that another command has begun.
        var isUpdating = next.UpdateStatus?.State is UpdateState.Updating or UpdateState.RollbackStarted
            && tasks.Any(task => task.IsWanted() && new DirtyCheck(next).IsDirty(task, node: null));
        if (isUnchanged && (isUpdating || next.Canary is not null))
        {
            return null;
        }

        var verdict = new RequestVerdict
        {
            SpecVersion = next.SpecVersion.Index,
            Since = now,
            IsUnchanged = isUnchanged,
            Diverts = !isUnchanged && RequestVerdicts.AllowsStandby(next),
            IsRetry = RequestVerdicts.HasFailed(stored),
            Pages = { Pages.Select(WithFairBaseline) },
        };
        AddBaseline(verdict);
        return verdict;
    }

    private static IEnumerable<ulong> Latest(IEnumerable<ulong> versions) =>
        versions.Distinct().Order().TakeLast(MaxVersions);

    private TestedPage WithFairBaseline(TestedPage page)
    {
        var fair = page.Clone();
        var works = page.Baseline?.ToOutcome().IsAnswer() == true;
        if (!works && stored?.RequestVerdict is { State: State.Watching or State.Failing or State.Failed } last)
        {
            // A page that the last release has broken must work again, and so must one that takes its place.
            var same = last.Pages.FirstOrDefault(earlier => earlier.Url == page.Url);
            var replaced = last.Pages.FirstOrDefault(earlier => Pages.All(other => other.Url != earlier.Url));
            fair.Baseline = (same ?? replaced)?.Baseline;
            fair.IsSubstitute = same?.IsSubstitute ?? true;
        }

        // The version that a user goes back to may never have had the page.
        fair.Baseline = IsRollback && fair.Baseline?.ToOutcome().IsError() != true ? null : fair.Baseline;
        return fair;
    }

    // If the last release has not passed, visitors' requests are compared with the version before that one.
    private void AddBaseline(RequestVerdict verdict)
    {
        var wanted = tasks.Where(task => task.IsWanted()).ToList();
        var versions = wanted.ConvertAll(task => task.SpecVersion?.Index ?? 0);
        var last = stored?.RequestVerdict;
        var isInForce = RequestVerdicts.Of(stored) is not null;
        verdict.PreviousHasWorked = isInForce && !IsRollback && HasWorked(last!, wanted);
        var isUnsettled = last?.State is State.Watching or State.Failing or State.Failed && !verdict.PreviousHasWorked;
        if (isUnsettled)
        {
            verdict.HasBaseline = last!.HasBaseline;
            verdict.BrokenPaths.AddRange(last.BrokenPaths);
        }

        IEnumerable<ulong> baseline = versions;
        if (isInForce && isUnsettled && last is { IsUnchanged: false, BaselineVersions.Count: > 0 })
        {
            baseline = last.BaselineVersions;
            var failed = RequestVerdicts.FailsRequests(stored) ? versions.Except(baseline) : [];
            verdict.FailedVersions.AddRange(verdict.Diverts ? Latest(failed.Concat(last.FailedVersions)) : []);
        }

        verdict.BaselineVersions.AddRange(Latest(baseline));
    }

    private bool HasWorked(RequestVerdict last, List<SwarmTask> wanted)
    {
        var check = new DirtyCheck(stored!);
        return last is { State: State.Watching, Evidence: RequestVerdict.Types.Evidence.None, IsUnchanged: false }
            && last.HasPassedTest
            && stored is { Canary: null, UpdateStatus.State: UpdateState.Updating }
            && wanted.TrueForAll(task => task.IsServing() && !task.FailsRollout() && !check.IsDirty(task, node: null));
    }
}
