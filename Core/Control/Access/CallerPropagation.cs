using Grpc.Core;
using Grpc.Core.Interceptors;
using SwarmOrleans.Control.Calls;

namespace SwarmOrleans.Control.Access;

/// <summary>
/// Forwards the user of an HTTP request with each RPC that the request causes, so that the manager authorizes the user and not the front end. The headers can
/// only reduce access.
/// </summary>
public static class CallerPropagation
{
    private const string NameHeader = "swarm-caller-name";
    private const string RoleHeader = "swarm-caller-role";
    private const string ExecHeader = "swarm-caller-exec";
    private const string StacksHeader = "swarm-caller-stacks";
    private const string FrontEndHeader = "swarm-caller-front-end";

    private static readonly AsyncLocal<Caller?> Current = new();

    /// <summary>Runs a request handler on behalf of a user.</summary>
    public static async Task RunAsAsync(Caller caller, Func<Task> handler)
    {
        Current.Value = caller;
        await handler();
    }

    /// <summary>An invoker that forwards the current user.</summary>
    public static CallInvoker ForwardingCaller(this CallInvoker invoker) => invoker.Intercept(headers => Current.Value is not { } caller ? headers :
    [
        .. headers,
        new(NameHeader, caller.Name),
        new(RoleHeader, caller.Role.ToString()),
        new(ExecHeader, caller.AllowsExec.ToString()),
        new(StacksHeader, string.Join(' ', caller.Stacks)),
        new(FrontEndHeader, caller.FrontEnd),
    ]);

    /// <summary>The user of a call on the control socket.</summary>
    public static Caller Read(Metadata? headers) => headers?.GetValue(RoleHeader) is { } role
        ? new Caller(headers.GetValue(NameHeader) ?? "", Enum.TryParse<CallerRole>(role, out var known) ? known : CallerRole.None)
        {
            AllowsExec = headers.GetValue(ExecHeader) == bool.TrueString,
            Stacks = headers.GetValue(StacksHeader)?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [],
            FrontEnd = headers.GetValue(FrontEndHeader) ?? Caller.Local.FrontEnd,
        }
        : Caller.Local;
}
