using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Role = SwarmOrleans.Contracts.ProxyBackend.Types.Role;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;

namespace SwarmOrleans.Orchestration.Routes;

/// <summary>What the proxies use a task for while two versions run (REL-16). Pure.</summary>
internal static class BackendRoles
{
    public static bool IsOutdated(Service service, SwarmTask task, Node? node) =>
        !Equals(task.SpecVersion, service.SpecVersion) && new DirtyCheck(service).IsDirty(task, node);

    /// <summary>The role of an outdated task.</summary>
    public static Role OfOutdated(Service service, SwarmTask task)
    {
        if (task.IsStandby)
        {
            return Role.Standby;
        }

        if (Standbys.IsOfBaseline(service, task))
        {
            return Role.Earlier;
        }

        var version = task.SpecVersion?.Index ?? 0;
        var hasFailed = IsRolledBack(service)
            ? version >= service.RequestVerdict.SpecVersion
            : service.RequestVerdict?.FailedVersions.Contains(version) == true;
        if (hasFailed)
        {
            return Role.Failed;
        }

        // A proxy can hear of the role before its router has closed the task, and must not use it again meanwhile.
        return task.DesiredState > TaskState.Running ? Role.Standby : Role.Ordinary;
    }

    private static bool IsRolledBack(Service service) =>
        service.RequestVerdict is { Diverts: true, State: State.Failing or State.Failed } verdict
        && verdict.SpecVersion > service.SpecVersion?.Index;
}
