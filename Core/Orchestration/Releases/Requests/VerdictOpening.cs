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

    /// <summary>It is new, and another service has had one of its routes.</summary>
    public bool InheritsRoute { get; init; }

    /// <summary>The release changes a service, and so may mend a site that has failed.</summary>
    public bool HasChanges { get; init; }

    public bool IsRollback { get; init; }

    /// <summary>The verdict to store; null for none.</summary>
    public RequestVerdict? Decide()
    {
        if (RequestVerdicts.IsOpen(next) || RequestVerdicts.HasFailed(next))
        {
            var isRetried = RequestVerdicts.HasFailed(next) && HasChanges;
            return isRetried ? RequestVerdicts.Reopened(next.RequestVerdict) : next.RequestVerdict;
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
            InheritsRoute = InheritsRoute,
            Diverts = !isUnchanged && RequestVerdicts.AllowsStandby(next),
        };
        AddBaseline(verdict);
        return verdict;
    }

    private static IEnumerable<ulong> Latest(IEnumerable<ulong> versions) =>
        versions.Distinct().Order().TakeLast(MaxVersions);

    // A version that has failed or is unproven sets no standard, and an untested one lowers none.
    private void AddBaseline(RequestVerdict verdict)
    {
        var wanted = tasks.Where(task => task.IsWanted()).ToList();
        var versions = wanted.ConvertAll(task => task.SpecVersion?.Index ?? 0);
        var last = stored?.RequestVerdict;
        var isInForce = RequestVerdicts.Of(stored) is not null;
        verdict.PreviousHasWorked = isInForce && !IsRollback && HasWorked(last!, wanted);
        var isUnsettled = last?.State is State.Watching or State.Failing or State.Failed && !verdict.PreviousHasWorked;
        if (isUnsettled || last is { FailingPaths.Count: > 0 })
        {
            // A site that a release has broken does not count as one that was failing before the next.
            verdict.AnsweredPaths.AddRange(last!.AnsweredPaths);
            verdict.UsualWaits.Add(last.UsualWaits);
            verdict.InheritsRoute |= isInForce && last.InheritsRoute;
        }

        IEnumerable<ulong> baseline = versions;
        if (isInForce && isUnsettled && last is { IsUnchanged: false, BaselineVersions.Count: > 0 })
        {
            baseline = last.BaselineVersions;
            var failed = RequestVerdicts.FailsRequests(stored) ? versions.Except(baseline) : [];
            verdict.FailedVersions.AddRange(verdict.Diverts ? Latest(failed.Concat(last.FailedVersions)) : []);
        }
        else if (isInForce && last!.State == State.Untested)
        {
            baseline = versions.Concat(last.BaselineVersions);
        }

        verdict.BaselineVersions.AddRange(verdict.InheritsRoute ? [] : Latest(baseline));
    }

    private bool HasWorked(RequestVerdict last, List<SwarmTask> wanted)
    {
        var check = new DirtyCheck(stored!);
        return last is { State: State.Watching, HasWorked: true, IsUnchanged: false }
            && stored is { Canary: null, UpdateStatus.State: UpdateState.Updating }
            && wanted.TrueForAll(task => task.IsServing() && !task.FailsRollout() && !check.IsDirty(task, node: null));
    }
}
