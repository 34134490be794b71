using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Calls;

/// <summary>The user's call that the manager is answering. It is ambient, so that no use case can forget to pass it on.</summary>
/// <param name="Caller">The user.</param>
/// <param name="Record">The call's audit record, which is completed as the call proceeds.</param>
/// <param name="WriteAsync">Appends to the audit log and waits for the write.</param>
public sealed record UserCall(Caller Caller, AuditRecord Record, Func<AuditRecord, Task> WriteAsync)
{
    private static readonly AsyncLocal<UserCall?> Ambient = new();

    /// <summary>The user of the current call, if that is a deployer.</summary>
    public static Caller? Deployer => Current?.Caller is { Role: CallerRole.Deployer } deployer ? deployer : null;

    /// <summary>The name of the current call's user. The node's own calls have none, and count as local.</summary>
    public static string UserName => (Current?.Caller ?? Caller.Local).Name;

    /// <summary>Returns the reason if a deployer's grants no longer allow the call.</summary>
    public Func<UseCaseException?> Denial { get; init; } = () => null;

    internal static UserCall? Current => Ambient.Value;

    /// <summary>A stream calls this before it sends more.</summary>
    /// <exception cref="UseCaseException">A grant that the call needs was removed.</exception>
    public static void RequireStillAllowed()
    {
        if (Current?.Denial() is { Error: UseCaseError.PermissionDenied } denial)
        {
            throw denial;
        }
    }

    /// <summary>Records a long call before it has any effect. It gets no second record.</summary>
    public static Task RecordStartAsync(string target, string detail = "")
    {
        if (Current is not { Record: var record } call)
        {
            return Task.CompletedTask;
        }

        (record.Target, record.Detail, record.Outcome) = (target, detail, AuditRecord.Types.Outcome.Started);
        return call.WriteAsync(record);
    }

    /// <summary>Runs the call's handler.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> handler)
    {
        Ambient.Value = this;
        return await handler();
    }
}
