using System.CommandLine;
using Grpc.Core.Interceptors;
using Grpc.Core;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>Chooses the swarm: <c>--socket</c>, SWARM_SOCKET, <c>--context</c>, SWARM_CONTEXT, the current context, then the default socket.</summary>
/// <param name="connect">Replaces every real connection; null for none.</param>
internal sealed class ManagerSelection(Func<string, CallInvoker>? connect)
{
    private (ParseResult Command, CallInvoker Manager)? _connected;
    private SwarmContext? _context;

    public Option<string> Socket { get; } = new("--socket", "-s")
    {
        Description = "path of a manager's control socket",
        Recursive = true,
        DefaultValueFactory = _ => Variable("SWARM_SOCKET") ?? ControlSocket.Default,
    };

    public Option<string?> Context { get; } = new("--context") { Description = "context to use; --socket and SWARM_SOCKET take precedence", Recursive = true };

    /// <summary>False for a command that is meant for the context's own endpoints only.</summary>
    public bool Follows { get; set; } = true;

    /// <summary>True for the commands that also work with managers that are too old for all others.</summary>
    public bool AcceptsOldManagers { get; set; }

    /// <summary>Null for a socket.</summary>
    public SwarmContext? ConnectedContext => _context;

    public bool HasSocket(ParseResult result) => result.GetResult(Socket) is { Implicit: false } || Variable("SWARM_SOCKET") is not null;

    /// <summary>False on a machine that knows no swarm.</summary>
    public bool IsSelected(ParseResult result) =>
        connect is not null || HasSocket(result) || SelectedContext(result) is not null
        || File.Exists(result.GetValue(Socket));

    /// <summary>The context that the flag or the environment names.</summary>
    public string? NamedContext(ParseResult result) => result.GetValue(Context) ?? Variable("SWARM_CONTEXT");

    /// <summary>Null for a socket.</summary>
    public SwarmContext? SelectedContext(ParseResult result)
    {
        if (connect is not null || HasSocket(result))
        {
            return null;
        }

        var store = ContextStore.OfUser();
        var name = NamedContext(result) ?? store.Current;
        return name == ContextStore.Default ? null : store.Get(name);
    }

    /// <summary>One connection per command, since ssh may ask for a passphrase.</summary>
    public CallInvoker Connect(ParseResult result, TextWriter error)
    {
        if (connect is not null)
        {
            return connect(result.GetValue(Socket)!);
        }

        if (_connected is { } known && known.Command == result)
        {
            return known.Manager;
        }

        if (HasSocket(result) && NamedContext(result) is { } ignored)
        {
            error.WriteLine($"Warning: context {ignored} is ignored: --socket or SWARM_SOCKET selects {result.GetValue(Socket)}");
        }

        _context = SelectedContext(result);
        var manager = _context is null
            ? ControlSocket.Connect(result.GetValue(Socket)!)
            : ControlSocket.Over(_context.CreateHandler(error, Follows), isTls: !_context.IsSsh);
        _connected = (result, AcceptsOldManagers ? manager : manager.Intercept(new ManagerVersionCheck(manager)));
        return _connected.Value.Manager;
    }

    /// <summary>The user's message for a failed call or stream.</summary>
    public string Describe(Exception e) => e switch
    {
        RpcException rpc => DescribeCall(rpc),
        Contracts.NodeStreamException { IsTransient: true, InnerException: RpcException } when _context is { IsSsh: false } =>
            $"{e.Message.TrimEnd('.')}; the manager may have stopped or lost quorum, or the login was revoked",
        _ => e.Message,
    };

    private string DescribeCall(RpcException e) => (e.Status.DebugException?.GetBaseException().Message, _context) switch
    {
        ({ } cause, { } context) when e.StatusCode is StatusCode.Unavailable or StatusCode.Internal =>
            $"cannot reach a manager of context {context.Name}: {SilentManagers.Explain(cause)}",
        ({ } cause, _) when e.StatusCode == StatusCode.Unavailable =>
            $"cannot connect to the manager's control socket: {cause}; check that swarmd is running as a manager, and --socket or SWARM_SOCKET",
        _ => e.Status.Detail,
    };

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
