using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Releases;

/// <summary>Gives each service that a release writes the rules of its rollout. Pure.</summary>
/// <param name="view">The state before the release.</param>
/// <param name="request">The deployment.</param>
/// <param name="baseline">What the project has answered before it.</param>
/// <param name="written">The new and changed services.</param>
internal sealed class ReleaseRollouts(
    StoreView view, DeployStackRequest request, ProjectBaseline baseline, IReadOnlyList<Service> written)
{
    // A server gets another one of these ports at each start.
    private const uint FirstEphemeralPort = 32768;

    public RolloutStatus Of(Service next)
    {
        var rollout = new RolloutStatus { Rule = RolloutStatus.Types.Rule.Release };
        if (view.Find<Service>(next.Id) is { } stored && RolloutRules.HaveSameTasks(stored.Spec, next.Spec))
        {
            rollout.Backend = stored.Rollout?.Backend;
            rollout.BackendCheck = stored.Rollout?.BackendCheck;
            return rollout;
        }

        rollout.PreviousHasFailed = OvertakesFailure(next);
        rollout.Backend = BackendDefaultsOf(next);
        rollout.BackendCheck = rollout.Backend is null ? null : BackendCheckOf(next);
        return rollout;
    }

    // Null unless it is the backend of a routed service, and leaves a setting to the managers (REL-20).
    private UpdateDefaults? BackendDefaultsOf(Service next)
    {
        // A rollback has no files. Its specs have update settings only if those files had some.
        var isUnset = next.Spec.Update is null;
        var unset = request.UpdateDefaults.GetValueOrDefault(next.Spec.Annotations.Name);
        var defaults = new UpdateDefaults { Order = unset?.Order ?? isUnset };
        defaults.FailureAction = unset?.FailureAction ?? isUnset;
        return baseline.ServerPortsOf(next).Count > 0 && (defaults.Order || defaults.FailureAction) ? defaults : null;
    }

    // A backend can move to another port only together with a service that calls it.
    private ReadinessCheck BackendCheckOf(Service next)
    {
        var ports = baseline.ServerPortsOf(next).Where(port => port < FirstEphemeralPort).ToList();
        var hasChangedCaller = written.Any(other =>
            other.Spec.IsRouted() || other.Spec.DependsOn.Any(each => each.Service == next.Spec.Annotations.Name));
        return new ReadinessCheck
        {
            Endpoints = { ports.Select(port => new ReadinessCheck.Types.Endpoint { Port = port }) },
            IsOfBackend = true,
            AnyPort = hasChangedCaller || ports.Count == 0,
        };
    }

    // The rollout of a service without a route ends before the project's test has shown whether it works.
    private bool OvertakesFailure(Service next)
    {
        if (view.RunningReleaseOf(next.Id) is not { } running)
        {
            return false;
        }

        var isChanged = running.Services.Any(entry => entry.ServiceId == next.Id
            && entry is { Change: ReleasedService.Types.Change.Updated, KeepsTasks: false, GoesBack: false });
        return isChanged && running.SiteIds.Select(view.Find<Service>).Any(RequestVerdicts.FailsRequests);
    }
}
