using System.CommandLine;
using System.Diagnostics;
using System.Net.Sockets;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;

namespace SwarmOrleans.Cli.Commands.Access;

/// <summary><c>swarmctl context</c>.</summary>
internal static class ContextCommands
{
    public static Command Create(GlobalOptions globals) => new("context", "Manage connections to remote swarms")
    {
        New(globals), Use(globals), List(globals), Remove(globals), DialStdio(globals),
    };

    private static Command New(GlobalOptions globals)
    {
        var name = new Argument<string>("NAME");
        var endpoints = new Argument<string[]>("ENDPOINT")
        {
            Description = "managers, all as ssh://[USER@]HOST[:PORT][/SOCKET] or all as HOST[:PORT]",
            Arity = ArgumentArity.OneOrMore,
        };
        var login = new Option<string?>("--login") { Description = "directory from swarmctl login create, for manager addresses; its files are copied", HelpName = "DIRECTORY" };
        var use = new Option<bool>("--use") { Description = "also make it the current context" };
        var command = new Command("create", "Create a context that connects by ssh or mTLS") { name, endpoints, login, use };
        command.SetAction(result =>
        {
            var addresses = result.GetValue(endpoints)!.SelectMany(e => e.Split(',', StringSplitOptions.TrimEntries));
            var context = new SwarmContext(result.GetValue(name)!, [.. addresses], result.GetValue(login) ?? "");
            if (context.IsSsh == (context.Directory.Length > 0))
            {
                throw new CommandException(context.IsSsh ? "--login: does not apply to an ssh:// endpoint" : "--login: is required unless the endpoint is an ssh:// URL");
            }

            ContextStore.OfUser().Create(context);
            if (result.GetValue(use))
            {
                MakeCurrent(globals, result, context.Name);
            }

            globals.Output.WriteLine(context.Name);
        });
        return command;
    }

    private static Command Use(GlobalOptions globals)
    {
        var name = new Argument<string>("NAME") { Description = "context, or default for the local control socket" };
        var command = new Command("use", "Set the current context") { name };
        command.SetAction(result =>
        {
            MakeCurrent(globals, result, result.GetValue(name)!);
            globals.Output.WriteLine(result.GetValue(name));
        });
        return command;
    }

    public static void MakeCurrent(GlobalOptions globals, ParseResult result, string name)
    {
        ContextStore.OfUser().Use(name);
        if (globals.Manager.HasSocket(result) || globals.Manager.NamedContext(result) is not null)
        {
            globals.Error.WriteLine("Warning: SWARM_SOCKET or SWARM_CONTEXT is set, and takes precedence over the current context");
        }
    }

    private static Command List(GlobalOptions globals) => ListCommand.Create<Struct>(
        globals,
        "contexts",
        new TextTable("Name", "Current", "Endpoints"),
        (result, _) => Task.FromResult<IEnumerable<Struct>>(Rows(globals, result)),
        row => row.Fields["name"].StringValue,
        row => [row.Fields["name"].StringValue, row.Fields["current"].BoolValue ? "*" : "", string.Join(' ', row.Fields["endpoints"].ListValue.Values.Select(v => v.StringValue))]);

    private static List<Struct> Rows(GlobalOptions globals, ParseResult result)
    {
        var store = ContextStore.OfUser();
        var current = globals.Manager.HasSocket(result) ? ContextStore.Default : globals.Manager.NamedContext(result) ?? store.Current;
        return [.. store.List().Prepend(new SwarmContext(ContextStore.Default, [globals.SocketOf(result)], "")).Select(c => new Struct
        {
            Fields = { ["name"] = Value.ForString(c.Name), ["current"] = Value.ForBool(c.Name == current), ["endpoints"] = Value.ForList([.. c.Endpoints.Select(Value.ForString)]) },
        })];
    }

    private static Command Remove(GlobalOptions globals) => BatchCommand.Command(globals, "rm", "Remove contexts and their copies of client certificates", "NAME", (_, name, _) =>
    {
        ContextStore.OfUser().Remove(name);
        return globals.Output.WriteLineAsync(name);
    });

    private static Command DialStdio(GlobalOptions globals)
    {
        var command = new Command("dial-stdio", "Connect standard input and output to the control socket; an ssh context runs this on the manager");
        command.SetAction(async (result, cancellationToken) =>
        {
            var path = globals.SocketOf(result);
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
                await using var stream = new NetworkStream(socket);
                await Task.WhenAny(globals.OpenInput().CopyToAsync(stream, cancellationToken), stream.CopyToAsync(StandardStreams.OpenOutput(), cancellationToken));
            }
            catch (SocketException e)
                when (e.SocketErrorCode == SocketError.AccessDenied && !Environment.IsPrivilegedProcess)
            {
                await DialAsRootAsync(path, cancellationToken);
            }
            catch (Exception e) when (e is SocketException or ArgumentException)
            {
                throw new CommandException($"cannot connect to {path}: {(e is SocketException { SocketErrorCode: SocketError.AddressNotAvailable } ? "no such socket" : e.Message)}; "
                    + "the host must be a manager whose swarmd runs, and the user needs access to its control socket");
            }
        });
        return command;
    }

    private static async Task DialAsRootAsync(string path, CancellationToken cancellationToken)
    {
        const string Script = "exec sudo -n swarmctl --socket \"$0\" context dial-stdio";
        var sudo = await Process.RunAsync("/bin/sh", ["-c", Script, path], silent: false, cancellationToken);
        if (sudo.ExitCode != 0)
        {
            throw new CommandException($"cannot connect to {path} as {Environment.UserName} or with passwordless sudo");
        }
    }
}
