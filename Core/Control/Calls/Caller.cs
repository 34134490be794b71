using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Calls;

/// <summary>The role of an authenticated user.</summary>
public enum CallerRole
{
    /// <summary>An unknown role, which has no permissions.</summary>
    None,

    /// <summary>Reads objects, events and logs.</summary>
    ReadOnly,

    /// <summary>Reads and changes only what its stacks own or were granted.</summary>
    Deployer,

    /// <summary>Reads and changes the whole swarm, and reads its join tokens and unlock key.</summary>
    Operator,

    /// <summary>Has every permission.</summary>
    Administrator,
}

/// <summary>The authenticated user of a request, whichever front end received it.</summary>
public sealed record Caller(string Name, CallerRole Role)
{
    /// <summary>A process that can open one of the node's unix sockets.</summary>
    public static Caller Local { get; } = new("local", CallerRole.Administrator);

    /// <summary>A client without a valid credential.</summary>
    public static Caller Anonymous { get; } = new("", CallerRole.None);

    /// <summary>The credential allows <see cref="Operation.Exec"/>, if the role does. Console tokens have to opt in.</summary>
    public bool AllowsExec { get; init; }

    /// <summary>The stacks of a deployer.</summary>
    public IReadOnlyList<string> Stacks { get; init; } = [];

    /// <summary>The front end that received the request, for the audit log.</summary>
    public string FrontEnd { get; init; } = "grpc";

    /// <summary>The holder of a client certificate; null if it is unknown, revoked or expired.</summary>
    public static Caller? Of(Login? login, DateTimeOffset now) => login is { RevokedAt: null } && login.ExpiresAt.ToDateTimeOffset() > now
        ? new(login.Name, login.Stacks.Count > 0 ? CallerRole.Deployer : login.IsReadOnly ? CallerRole.ReadOnly : CallerRole.Operator) { AllowsExec = true, Stacks = login.Stacks }
        : null;

    /// <summary>The holder of a valid console token.</summary>
    public static Caller Of(AccessToken token)
    {
        var role = token.Role switch
        {
            AccessRole.ReadOnly => CallerRole.ReadOnly,
            AccessRole.Deployer => CallerRole.Deployer,
            AccessRole.Operator => CallerRole.Operator,
            _ => CallerRole.None,
        };
        return new(token.Name, role) { AllowsExec = token.AllowsExec, Stacks = token.Stacks, FrontEnd = "console" };
    }
}
