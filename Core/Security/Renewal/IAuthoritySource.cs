using Grpc.Core;

namespace SwarmOrleans.Security;

/// <summary>The managers that a node can ask for its certificate.</summary>
public interface IAuthoritySource
{
    /// <summary>A way to some manager; null while none is known.</summary>
    /// <param name="remoteOnly">True to leave out the manager in this node: it has just failed.</param>
    IAuthorityLink? PickAuthority(bool remoteOnly);
}

/// <summary>A connection to one manager.</summary>
public interface IAuthorityLink : IAsyncDisposable
{
    /// <summary>host:port, for the log.</summary>
    string Address { get; }

    /// <summary>Calls to it.</summary>
    CallInvoker Invoker { get; }
}
