using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Exec;

/// <summary><c>exec</c> and <c>run</c>, with the defaults of Docker or, in a project, of Compose.</summary>
internal sealed class ExecCommand : Command
{
    private readonly Argument<string> _target;
    private readonly Argument<string[]> _command = new("COMMAND") { Arity = ArgumentArity.ZeroOrMore };
    private readonly Option<bool> _interactive = new("--interactive", "-i") { Description = "pass standard input to the command" };
    private readonly Option<bool> _tty = new("--tty", "-t") { Description = "allocate a pseudo-terminal" };
    private readonly Option<bool> _noTty = new("--no-tty", "-T", "--no-TTY") { Description = "do not allocate a pseudo-terminal, which is the default in a terminal" };
    private readonly Option<uint?> _index = new("--index") { Description = "slot of the replica" };
    private readonly Option<string[]> _env = new("--env", "-e") { Description = "environment variable, as NAME=VALUE, or NAME to pass on its local value" };
    private readonly Option<string?> _user = new("--user", "-u") { Description = "user, as NAME or UID[:GID]" };
    private readonly Option<string?> _workdir = new("--workdir", "-w") { Description = "working directory" };
    private readonly Option<string?> _entrypoint = new("--entrypoint") { Description = "program that replaces the entrypoint" };

    /// <param name="globals">The global options.</param>
    /// <param name="isRun">Start a one-off task.</param>
    /// <param name="project">Null outside <c>swarmctl compose</c>.</param>
    /// <param name="run">Only for <c>compose run</c>.</param>
    public ExecCommand(GlobalOptions globals, bool isRun, ProjectInput? project = null, IRunPreparation? run = null)
        : base(isRun ? "run" : "exec", isRun ? "Run a one-off task with a service's image, secrets, networks and volumes" : "Run a command in a running task")
    {
        Add(_target = project is not null ? new("SERVICE") : isRun ? new("SERVICE") { Description = "service or SERVICE.SLOT" } : TargetArgument());
        Add(_command);
        Array.ForEach<Option>([_interactive, _tty, _env, _user, _workdir], Add);
        if (isRun)
        {
            Add(_entrypoint);
            Add(new Option<bool>("--rm") { Description = "no effect, accepted for Docker compatibility: the task is always removed" });
        }

        run?.AddTo(this);
        if (project is not null)
        {
            _interactive.DefaultValueFactory = _ => true;
            Add(_noTty);
            if (!isRun)
            {
                Add(_index);
            }
        }

        ArgumentOrder.EndOptionsAtFirstArgument(this);
        SetAction(async (result, cancellationToken) =>
        {
            var spec = SpecOf(result, isRun, project is not null && !result.GetValue(_noTty) && globals.Terminal.HasOutput && !Console.IsInputRedirected);
            var request = isRun ? new ExecRequest { Run = spec } : new ExecRequest { Exec = spec };
            var target = project is null
                ? new ServiceKey(result.GetValue(_target)!)
                : await new ServiceKeys(globals, project, result)
                    .FindAsync(result.GetValue(_target)!, cancellationToken);
            request.Target = target.Key;
            if (run is not null && await run.PrepareAsync(result, request, cancellationToken) is { } service)
            {
                request.ServiceSpec = service;
                request.Target = service.Annotations.Name;
            }
            else if (project is not null)
            {
                var name = ProjectNames.Service(await project.ReadNameAsync(result, cancellationToken), request.Target);
                var replica = result.GetValue(_index) is { } slot ? $"{slot}" : target.Replica;
                if (target.Replica is not null && target.Replica != replica)
                {
                    throw new CommandException($"--index {replica} contradicts {result.GetValue(_target)}");
                }

                request.Target = replica is null ? name : $"{name}.{replica}";
            }

            using var session = await OpenAsync(globals, result, request, cancellationToken);
            return await AttachedConsole.RunAsync(session, spec);
        });
    }

    public static Argument<string> TargetArgument() => new("TARGET") { Description = "service, SERVICE.SLOT, SERVICE.NODE or task ID" };

    public static Task<ExecSession> OpenAsync(GlobalOptions globals, ParseResult result, ExecRequest request, CancellationToken cancellationToken) =>
        ExecSession.OpenAsync(globals.Connect(result), request, warning => globals.Error.WriteLine($"Warning: {warning}"), cancellationToken);

    private static string WithValue(string variable) => variable.Contains('=', StringComparison.Ordinal) ? variable
        : $"{variable}={Environment.GetEnvironmentVariable(variable) ?? throw new CommandException($"--env: {variable} is not set here; write NAME=VALUE")}";

    private ExecSpec SpecOf(ParseResult result, bool isRun, bool defaultsToTty)
    {
        var command = (result.GetValue(_command) ?? []) switch
        {
            [] or ["--"] when !isRun => throw new CommandException("missing argument COMMAND"),
            ["--", .. var rest] => rest,
            [['-', ..] flag, .. var rest] when !isRun || rest.Contains("--") => throw new CommandException($"{flag}: flags go before {_target.Name}"),
            var words => words,
        };
        var spec = new ExecSpec
        {
            Command = { command },
            Env = { (result.GetValue(_env) ?? []).Select(WithValue) },
            User = result.GetValue(_user) ?? "",
            Dir = result.GetValue(_workdir) ?? "",
            Stdin = result.GetValue(_interactive),
            Terminal = result.GetValue(_tty) || defaultsToTty ? AttachedConsole.Size() : null,
        };
        if (result.GetValue(_entrypoint) is { } entrypoint)
        {
            spec.Entrypoint = entrypoint;
        }

        return spec is { Stdin: true, Terminal: not null } && Console.IsInputRedirected ? throw new CommandException("--tty: the input device is not a TTY") : spec;
    }
}
