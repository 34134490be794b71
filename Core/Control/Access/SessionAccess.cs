using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Access;

/// <summary>Authorizes the current user's sessions and one-off tasks.</summary>
public static class SessionAccess
{
    /// <summary>Authorizes a session in a task, or a one-off task of a service, and records its start.</summary>
    /// <exception cref="UseCaseException">It is denied.</exception>
    public static Task BeginSessionAsync(StoreView view, IStoreObject target, ExecRequest request)
    {
        UserCall.Current?.Record.Target = target.KindAndName();
        if (UserCall.Deployer is { } deployer)
        {
            RequireMayEnter(view, deployer, target);
        }

        return UserCall.RecordStartAsync(target.KindAndName(), AuditRecords.DetailOf(request, null));
    }

    /// <summary>Why the user may not exec in the task; null if they may.</summary>
    public static string? Denial(StoreView view, Caller user, SwarmTask task)
    {
        try
        {
            if (user.Role == CallerRole.Deployer)
            {
                RequireMayEnter(view, user, task);
            }

            return AccessPolicy.Denial(user, Operation.Exec);
        }
        catch (UseCaseException e)
        {
            return e.Message;
        }
    }

    /// <summary>Running a spec of one's own is a change, and one of the deployed service if there is one.</summary>
    /// <exception cref="UseCaseException">It is denied.</exception>
    internal static void RequireMayRunSpec(StoreView view, string service, Service? deployed)
    {
        if (UserCall.Current is not { } call)
        {
            return;
        }

        call.Record.Target = $"service {service}";
        if (AccessPolicy.Denial(call.Caller, Operation.WriteStack) is { } denial)
        {
            throw new UseCaseException(UseCaseError.PermissionDenied, denial);
        }

        if (UserCall.Deployer is { } deployer && deployed is not null)
        {
            new DeployerScope(view, deployer.Stacks).RequireOwned(deployed);
        }
    }

    private static void RequireMayEnter(StoreView view, Caller deployer, IStoreObject target)
    {
        var specs = new DeployerSpecs(view, new DeployerScope(view, deployer.Stacks).RequireOwned(target));
        if (target is Service service)
        {
            specs.Check(service.Spec);
        }

        specs.Check(target as SwarmTask ?? new SwarmTask { Spec = ((Service)target).Spec.Task });
    }
}
