using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Calls;

/// <summary>The kinds of operation. Every RPC and HTTP route declares its kind.</summary>
public enum Operation
{
    /// <summary>Undeclared, and therefore denied to every role.</summary>
    None,

    /// <summary>Needs no authentication, such as the console's login page.</summary>
    Public,

    /// <summary>Reads objects, events or logs.</summary>
    Read,

    /// <summary>Changes the swarm, or plans a change.</summary>
    Write,

    /// <summary>A read that is open to deployers, because its result is limited to their stacks.</summary>
    ReadStack,

    /// <summary>A change that is open to deployers, because the manager authorizes each object.</summary>
    WriteStack,

    /// <summary>Reads the audit log.</summary>
    ReadAudit,

    /// <summary>Reads join tokens or the unlock key.</summary>
    ReadKeys,

    /// <summary>Reaches into tasks and their data: exec, run, cp, port-forward, and volume backup and restore.</summary>
    Exec,

    /// <summary>Uses the containers, images or volumes of the node's Docker engine.</summary>
    UseEngine,

    /// <summary>Manages credentials or backups, or belongs to the protocols between nodes.</summary>
    Administer,
}

/// <summary>The authorization decision for gRPC, the Docker API and the web console.</summary>
public static class AccessPolicy
{
    internal const string NotForDeployers = "this operation is not available to deployers";

    /// <summary>Whether the caller may perform that kind of operation.</summary>
    public static bool May(this Caller? caller, Operation operation) => operation switch
    {
        Operation.Public => true,
        Operation.Read => caller?.Role is CallerRole.ReadOnly or CallerRole.Operator or CallerRole.Administrator,
        Operation.ReadStack => caller?.Role is CallerRole.Deployer || caller.May(Operation.Read),
        Operation.WriteStack => caller?.Role is CallerRole.Deployer || caller.May(Operation.Write),
        Operation.Write or Operation.ReadKeys or Operation.ReadAudit => caller?.Role is CallerRole.Operator or CallerRole.Administrator,
        Operation.Exec => caller is { Role: CallerRole.Administrator } or { Role: CallerRole.Operator or CallerRole.Deployer, AllowsExec: true },
        Operation.UseEngine or Operation.Administer => caller?.Role is CallerRole.Administrator,
        _ => false,
    };

    /// <summary>The error message, or null if the operation is allowed.</summary>
    public static string? Denial(Caller? caller, Operation operation) => caller.May(operation) ? null : "permission denied: " + operation switch
    {
        Operation.None => "this operation has no authorization rule",
        Operation.UseEngine => "the engine's containers, images and volumes are available on unix sockets only",
        Operation.Administer => "this operation is available on the control socket only; run it on a manager",
        Operation.Exec when caller is { Role: CallerRole.Operator or CallerRole.Deployer } => $"token {caller.Name} was created without --exec",
        _ when caller is { Role: CallerRole.Deployer } => NotForDeployers,
        _ => caller is { Role: CallerRole.ReadOnly } ? $"login {caller.Name} is read-only" : "the caller has no known role",
    };

    /// <summary>The cluster without the fields that the caller may not read.</summary>
    public static Cluster VisibleTo(this Cluster cluster, Caller caller)
    {
        if (caller.May(Operation.ReadKeys) || cluster.RootCa is null)
        {
            return cluster;
        }

        var visible = cluster.Clone();
        visible.RootCa.JoinTokens = new JoinTokens();
        return visible;
    }
}
