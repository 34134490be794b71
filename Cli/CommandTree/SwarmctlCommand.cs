using System.CommandLine;
using Grpc.Core;
using Grpc.Core.Interceptors;
using SwarmOrleans.Cli.Commands.Access;
using SwarmOrleans.Cli.Commands.Backups;
using SwarmOrleans.Cli.Commands.Clusters;
using SwarmOrleans.Cli.Commands.Exec;
using SwarmOrleans.Cli.Commands.History;
using SwarmOrleans.Cli.Commands.Images;
using SwarmOrleans.Cli.Commands.Monitoring;
using SwarmOrleans.Cli.Commands.Networks;
using SwarmOrleans.Cli.Commands.Nodes;
using SwarmOrleans.Cli.Commands.Routes;
using SwarmOrleans.Cli.Commands.Secrets;
using SwarmOrleans.Cli.Commands.Services;
using SwarmOrleans.Cli.Commands.Stacks;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.CommandLine;
using SwarmOrleans.Compose.Shipping;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Cli.CommandTree;

/// <summary>The command tree (CLI-2).</summary>
public sealed class SwarmctlCommand
{
    /// <summary>Exit status of every failure.</summary>
    public const int Failure = 255;

    private readonly RootCommand _root = new("Manage a SwarmOrleans cluster.");
    private readonly GlobalOptions _globals;
    private readonly ProjectInput _project;

    private SwarmctlCommand(TextWriter output, TextWriter error, Func<string, CallInvoker>? connect, Func<Stream> input)
    {
        var globals = _globals = new GlobalOptions(output, error, connect, input);
        _project = new ProjectInput(globals);
        globals.AddTo(_root);
        _root.Add(ClusterCommands.Create(globals));
        _root.Add(NodeCommands.Create(globals));
        _root.Add(ServiceCommands.Create(globals));
        _root.Add(StackCommands.Create(globals));
        _root.Add(ComposeCommands.Create(globals, _project));
        _root.Add(TaskCommands.Create(globals));
        _root.Add(ImageCommands.Create(globals));
        _root.Add(new ExecCommand(globals, isRun: false));
        _root.Add(new ExecCommand(globals, isRun: true));
        _root.Add(CopyCommand.Create(globals));
        _root.Add(PortForwardCommand.Create(globals));
        _root.Add(NetworkCommands.Create(globals));
        _root.Add(IngressCommands.Create(globals));
        _root.Add(RouteCommands.Create(globals));
        _root.Add(SecretCommands.Create(globals));
        _root.Add(ConfigCommands.Create(globals));
        _root.Add(VolumeCommandGroup.Create(globals));
        _root.Add(OffsiteBackupCommands.Create(globals));
        _root.Add(StatsCommand.Create(globals));
        _root.Add(StatusCommand.Create(globals));
        _root.Add(NotifyCommands.Create(globals));
        _root.Add(DoctorCommand.Create(globals));
        _root.Add(SupportCommand.Create(globals, (text, manager, words) =>
            new SwarmctlCommand(text, text, _ => manager.Intercept(new TaskErrorRedactor()), input).RunAsync(words)));
        _root.Add(ContextCommands.Create(globals));
        _root.Add(LoginCommands.Create(globals));
        _root.Add(AccessCommands.Create(globals));
        _root.Add(GrantCommands.Create(globals));
        _root.Add(AuditCommand.Create(globals));
        _root.Add(new TimelineCommand(globals).Create());
        _root.Add(RaftToolCommand.Create());
        _root.Add(VersionCommand.Create(globals));
        _root.Add(CompletionCommand.Create(globals));
        HelpPages.AddTo(_root);
    }

    /// <summary>The tree.</summary>
    /// <param name="output">Tables, ids and JSON.</param>
    /// <param name="error">Errors.</param>
    /// <param name="connect">Opens a control socket; null for a real one.</param>
    /// <param name="input">Standard input; null for the process's.</param>
    public static SwarmctlCommand Create(
        TextWriter output, TextWriter error, Func<string, CallInvoker>? connect = null, Func<Stream>? input = null) =>
        new(output, error, connect, input ?? Console.OpenStandardInput);

    /// <summary>The tree's root.</summary>
    internal Command Root => _root;

    /// <summary>Sets which streams are terminals; none by default.</summary>
    public SwarmctlCommand In(TerminalInfo terminal)
    {
        _globals.Terminal = terminal;
        return this;
    }

    /// <summary>Runs one command line.</summary>
    /// <returns>0, <see cref="Failure"/>, or the exit status of a command in a task.</returns>
    public async Task<int> RunAsync(string[] args)
    {
        if (await new Suggestions(_root, _globals, _project).TryWriteAsync(args))
        {
            return 0;
        }

        var parsed = _root.Parse(ArgumentOrder.Arrange(_root, args));
        if (UsageErrors.Describe("swarmctl", parsed, typed => Equivalents.AdviceFor(_root, typed)) is { } usage)
        {
            await _globals.Error.WriteLineAsync($"Error: {usage}");
            return Failure;
        }

        try
        {
            var configuration = new InvocationConfiguration { EnableDefaultExceptionHandler = false };
            configuration.Output = _globals.Output;
            if (parsed.CommandResult.Command is ExecCommand)
            {
                // It forwards signals to the task.
                configuration.ProcessTerminationTimeout = null;
            }
            else if (AbortFlags.AreGiven(parsed))
            {
                configuration.ProcessTerminationTimeout = AbortFlags.SignalTimeout;
            }

            return await InvokeAsync(parsed, configuration);
        }
        catch (RpcException e)
            when (e is { StatusCode: StatusCode.Cancelled, Status.DebugException: OperationCanceledException })
        {
            await _globals.Error.WriteLineAsync("Error: interrupted");
            return Failure;
        }
        catch (Exception e) when (e is RpcException or Contracts.NodeStreamException)
        {
            await _globals.Error.WriteLineAsync($"Error: {_globals.Manager.Describe(e)}");
            return Failure;
        }
        catch (Exception e) when (e is CommandException or InvalidValueException or StackFileException or MountException or OperationCanceledException)
        {
            await _globals.Error.WriteLineAsync($"Error: {(e is OperationCanceledException ? "interrupted" : e.Message)}");
            return Failure;
        }
    }

    private async Task<int> InvokeAsync(ParseResult parsed, InvocationConfiguration configuration)
    {
        // With --help, the values of other options may be invalid.
        if (parsed.Action == parsed.CommandResult.Command.Action)
        {
            _globals.SetUpOutput(parsed);
        }

        try
        {
            return await parsed.InvokeAsync(configuration);
        }
        finally
        {
            _globals.Live.Finish();
        }
    }
}
