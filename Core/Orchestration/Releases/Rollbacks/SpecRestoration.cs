using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Networks;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Routes;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Orchestration.Volumes;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Gives a service an earlier spec again, which begins an automatic rollback (UPD-12).</summary>
internal static class SpecRestoration
{
    /// <summary>Null if the rollback has begun, and otherwise why it cannot.</summary>
    public static string? Try(Workspace work, RollbackTarget target, string cause)
    {
        // Another service may have taken a port or route since the update gave it up.
        var ports = PortAllocator.AllocateFor(work, target.Spec);
        if (ports.Refusal is { } refusal)
        {
            return refusal;
        }

        var spec = RouteProtection.KeepIn(target.Spec, work.Service.Spec).Clone();
        var data = ServiceData.Of(work);
        var written = Ran(work) ? data.Candidates.Where(data.HasWritten).ToList() : [];
        if (KeptMounts.ObstacleOf(spec, work.Service.Spec, written) is { } obstacle)
        {
            return obstacle;
        }

        KeptMounts.Apply(spec, work.Service.Spec, written);
        foreach (var route in spec.Routes.ToList())
        {
            if (work.FindRouteConflict(new ServiceSpec { Routes = { route } }) is { } conflict)
            {
                spec.Routes.Remove(route);
                cause += $"; {conflict}, and stays there";
            }
        }

        Restore(work, target with { Spec = spec }, ports.Ports, cause);
        return null;
    }

    // Until then, the data is still that of the earlier spec.
    private static bool Ran(Workspace work) =>
        work.Tasks.Where(task => !work.IsDirty(task))
            .Any(task => task.Observed() is >= TaskState.Starting and not TaskState.Rejected);

    private static void Restore(Workspace work, RollbackTarget target, IReadOnlyList<PortConfig> ports, string cause)
    {
        var failed = work.Service.Clone();
        var service = work.EditService();
        if (failed.PreviousSpec is { } previous && !RolloutRules.HaveSameTasks(previous, target.Spec)
            && !RolloutRules.HaveSameTasks(previous, failed.Spec))
        {
            service.Rollout.Warning = "the rollback also undoes the update before this one, which had not succeeded";
        }

        service.Endpoint = ServicePorts.EndpointWith(service.Endpoint, target.Spec.Endpoint, ports);
        service.Spec = target.Spec;
        service.SpecVersion = target.Version;
        service.PreviousSpec = null;
        service.PreviousSpecVersion = null;
        service.UpdateStatus = new UpdateStatus
        {
            State = UpdateStatus.Types.UpdateState.RollbackStarted,
            StartedAt = work.Timestamp,
            Message = $"update rolled back {cause}",
        };
        service.RequestVerdict = VerdictAfter(work, failed);
        work.Progress.Update = null;
        EarlierRouteStep.Record(failed, service, work.Tasks, work.FindNode);
    }

    // The earlier version must pass the test before it replaces one that has passed it (REL-19).
    private static RequestVerdict? VerdictAfter(Workspace work, Service failed)
    {
        var verdict = RequestVerdicts.Of(failed);
        var works = verdict is { IsUnchanged: false, HasPassedTest: true } && !RequestVerdicts.FailsRequests(failed);

        // The earlier version may not have a route that the release has added or renamed.
        var pages = verdict?.Pages.Where(page => page.Baseline is not null && IsRouted(new Uri(page.Url))).ToList();
        if (!works || pages is not { Count: > 0 })
        {
            return failed.RequestVerdict;
        }

        return new RequestVerdict
        {
            SpecVersion = work.SpecVersion,
            BaselineVersions = { failed.SpecVersion.Index },
            Since = work.Timestamp,
            Pages = { pages },
            IsOfRollback = true,
        };

        bool IsRouted(Uri url) =>
            RouteProtection.Match(work.Service.Spec.Routes, url.Host, url.AbsolutePath) is { IsForwarded: true };
    }
}
