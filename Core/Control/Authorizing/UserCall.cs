using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control;

/// <summary>The user's call that the manager is answering. It is ambient, so that no use case can forget to pass it on.</summary>
/// <param name="Caller">The user.</param>
/// <param name="Record">The call's audit record, which is completed as the call proceeds.</param>
/// <param name="WriteAsync">Appends to the audit log and waits for the write.</param>
public sealed record UserCall(Caller Caller, AuditRecord Record, Func<AuditRecord, Task> WriteAsync)
{
    private static readonly AsyncLocal<UserCall?> Current = new();

    /// <summary>The user of the current call, if that is a deployer.</summary>
    public static Caller? Deployer => Current.Value?.Caller is { Role: CallerRole.Deployer } deployer ? deployer : null;

    /// <summary>The name of the current call's user. The node's own calls have none, and count as local.</summary>
    public static string UserName => (Current.Value?.Caller ?? Caller.Local).Name;

    /// <summary>Returns the reason if a deployer's grants no longer allow the call.</summary>
    public Func<UseCaseException?> Denial { get; init; } = () => null;

    /// <summary>A stream calls this before it sends more.</summary>
    /// <exception cref="UseCaseException">A grant that the call needs was removed.</exception>
    public static void RequireStillAllowed()
    {
        if (Current.Value?.Denial() is { Error: UseCaseError.PermissionDenied } denial)
        {
            throw denial;
        }
    }

    /// <summary>Authorizes a session in a task, or a one-off task of a service, and records its start.</summary>
    /// <exception cref="UseCaseException">It is denied.</exception>
    public static Task BeginSessionAsync(StoreView view, IStoreObject target, ExecRequest request)
    {
        Current.Value?.Record.Target = target.KindAndName();
        if (Deployer is { } deployer)
        {
            var specs = new DeployerSpecs(view, new DeployerScope(view, deployer.Stacks).RequireOwned(target));
            if (target is Service service)
            {
                specs.Check(service.Spec);
            }

            specs.Check(target as SwarmTask ?? new SwarmTask { Spec = ((Service)target).Spec.Task });
        }

        return RecordStartAsync(target.KindAndName(), AuditRecords.DetailOf(request, null));
    }

    /// <summary>Running a spec of one's own is a change, and one of the deployed service if there is one.</summary>
    /// <exception cref="UseCaseException">It is denied.</exception>
    internal static void RequireMayRunSpec(StoreView view, string service, Service? deployed)
    {
        if (Current.Value is not { } call)
        {
            return;
        }

        call.Record.Target = $"service {service}";
        if (AccessPolicy.Denial(call.Caller, Operation.WriteStack) is { } denial)
        {
            throw new UseCaseException(UseCaseError.PermissionDenied, denial);
        }

        if (Deployer is { } deployer && deployed is not null)
        {
            new DeployerScope(view, deployer.Stacks).RequireOwned(deployed);
        }
    }

    /// <summary>Records a long call before it has any effect. It gets no second record.</summary>
    public static Task RecordStartAsync(string target, string detail = "")
    {
        if (Current.Value is not { Record: var record } call)
        {
            return Task.CompletedTask;
        }

        (record.Target, record.Detail, record.Outcome) = (target, detail, AuditRecord.Types.Outcome.Started);
        return call.WriteAsync(record);
    }

    /// <summary>Notes an error that the client gets in a stream instead of a status.</summary>
    public static void NoteError(Exception error) => Current.Value?.Record.SetError(error);

    /// <summary>Runs the call's handler.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        Current.Value = this;
        return await handler();
    }
}
