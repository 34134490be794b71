using System.CommandLine;
using Grpc.Core;
using Grpc.Core.Interceptors;
using SwarmOrleans.Cli.Commands;
using SwarmOrleans.Cli.Commands.Projects;
using SwarmOrleans.Cli.Commands.Stacks;
using SwarmOrleans.Compose.Shipping;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Cli;

/// <summary>The command tree (CLI-2).</summary>
public sealed class SwarmctlCommand
{
    /// <summary>Exit status of every failure.</summary>
    public const int Failure = 255;

    private readonly RootCommand _root = new("Manage a SwarmOrleans cluster.");
    private readonly GlobalOptions _globals;

    private SwarmctlCommand(TextWriter output, TextWriter error, Func<string, CallInvoker> connect, Func<Stream> input)
    {
        var globals = _globals = new GlobalOptions(output, error, path => WithNotices(connect(path)), input);
        globals.AddTo(_root);
        _root.Add(ClusterCommands.Create(globals));
        _root.Add(NodeCommands.Create(globals));
        _root.Add(ServiceCommands.Create(globals));
        _root.Add(StackCommands.Create(globals));
        _root.Add(ComposeCommands.Create(globals));
        _root.Add(TaskCommands.Create(globals));
        _root.Add(NetworkCommands.Create(globals));
        _root.Add(IngressCommands.Create(globals));
        _root.Add(RouteCommands.Create(globals));
        _root.Add(SecretCommands.Create(globals));
        _root.Add(ConfigCommands.Create(globals));
        _root.Add(VolumeCommands.Create(globals));
        _root.Add(DoctorCommand.Create(globals));
        _root.Add(SupportCommand.Create(globals, text => new SwarmctlCommand(text, text, path => connect(path).Intercept(new TaskErrorRedactor()), input)));
        _root.Add(LoginCommands.Create(globals));
        _root.Add(AccessCommands.Create(globals));
        _root.Add(RaftToolCommand.Create());
    }

    /// <summary>The tree.</summary>
    /// <param name="output">Tables, ids and JSON.</param>
    /// <param name="error">Errors.</param>
    /// <param name="connect">Opens a control socket; null for a real one.</param>
    /// <param name="input">Standard input; null for the process's.</param>
    public static SwarmctlCommand Create(
        TextWriter output, TextWriter error, Func<string, CallInvoker>? connect = null, Func<Stream>? input = null) =>
        new(output, error, connect ?? ControlSocket.Connect, input ?? Console.OpenStandardInput);

    /// <summary>The tree's root.</summary>
    internal Command Root => _root;

    /// <summary>Sets which streams are terminals; none by default.</summary>
    public SwarmctlCommand In(TerminalInfo terminal)
    {
        _globals.Terminal = terminal;
        return this;
    }

    /// <summary>Runs one command line.</summary>
    /// <returns>0, or <see cref="Failure"/>.</returns>
    public async Task<int> RunAsync(string[] args)
    {
        var parsed = _root.Parse(ArgumentOrder.Arrange(_root, args));
        if (UsageErrors.Describe("swarmctl", parsed) is { } usage)
        {
            await _globals.Error.WriteLineAsync($"Error: {usage}");
            return Failure;
        }

        try
        {
            return await parsed.InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false });
        }
        catch (RpcException e)
        {
            await _globals.Error.WriteLineAsync($"Error: {Describe(e)}");
            return Failure;
        }
        catch (Exception e) when (e is CommandException or InvalidValueException or StackFileException or MountException)
        {
            await _globals.Error.WriteLineAsync($"Error: {e.Message}");
            return Failure;
        }
    }

    private CallInvoker WithNotices(CallInvoker invoker) => invoker.Intercept(new StaleReadNotice(_globals.Error), new WarningNotice(_globals.Error));

    private static string Describe(RpcException e) => e.StatusCode == StatusCode.Unavailable && e.Status.DebugException is { } cause
        ? $"cannot connect to the manager's control socket: {cause.GetBaseException().Message}; check that swarmd is running as a manager, and --socket or SWARM_SOCKET"
        : e.Status.Detail;
}
