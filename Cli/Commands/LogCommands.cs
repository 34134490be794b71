using System.CommandLine;
using System.Globalization;
using System.Text;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.TaskLogs;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands;

/// <summary><c>swarmctl service logs</c>, <c>task logs</c> and <c>compose logs</c>.</summary>
internal sealed class LogCommands
{
    private readonly Option<bool> _follow = new("--follow", "-f") { Description = "follow log output, including new tasks" };
    private readonly Option<string> _tail = new("--tail") { Description = "number of lines to show from the end of each task's log, or all", DefaultValueFactory = _ => "all" };
    private readonly Option<string?> _since = new("--since") { Description = "show logs since a timestamp (2030-01-01T12:00:00+02:00) or relative time (10m)" };
    private readonly Option<bool> _timestamps = new("--timestamps", "-t") { Description = "show timestamps" };
    private readonly Option<bool> _details = new("--details") { Description = "show extra attributes from the log driver" };
    private readonly Option<bool> _noPrefix = new("--no-log-prefix")
    {
        Description = "do not print the task and node before each line",
    };

    private readonly Option<bool> _noMerge = new("--no-merge")
    {
        Description = "print lines as they arrive, and give all tasks of a slot the same name",
    };

    private readonly Argument<string[]> _names;
    private readonly GlobalOptions _globals;

    private LogCommands(GlobalOptions globals, string argument, bool isOptional = false)
    {
        _globals = globals;
        _names = new Argument<string[]>(argument) { Arity = isOptional ? ArgumentArity.ZeroOrMore : ArgumentArity.OneOrMore };
    }

    public static Command OfServices(GlobalOptions globals) => new LogCommands(globals, "SERVICE").Create("Show the logs of services", async (result, names, stop) =>
    {
        var selector = new LogSelector();
        foreach (var name in names)
        {
            selector.ServiceIds.Add((await Lookup.ServiceAsync(globals.Client(result), name, stop)).Id);
        }

        return selector;
    });

    public static Command OfTasks(GlobalOptions globals) => new LogCommands(globals, "TASK").Create("Show the logs of tasks", async (result, names, stop) =>
    {
        var selector = new LogSelector();
        foreach (var name in names)
        {
            selector.TaskIds.Add((await Lookup.TaskAsync(globals.Client(result), name, stop)).Id);
        }

        return selector;
    });

    public static Command OfProject(GlobalOptions globals, Func<ParseResult, string[], CancellationToken, Task<IReadOnlyList<Service>>> find)
    {
        var logs = new LogCommands(globals, "SERVICE", isOptional: true);
        var command = logs.Create(
            "Show the logs of the project's services", async (result, names, stop) => new LogSelector { ServiceIds = { (await find(result, names, stop)).Select(s => s.Id) } });
        command.Add(logs._noPrefix);
        command.Add(new Option<bool>("--no-color")
        {
            Description = "no effect, accepted for Compose compatibility: swarmctl adds no colour",
        });
        return command;
    }

    private Command Create(string description, Func<ParseResult, string[], CancellationToken, Task<LogSelector>> select)
    {
        var command = new Command("logs", description) { _names, _follow, _tail, _since, _timestamps, _details, _noMerge };
        command.Aliases.Add("log");
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = _globals.Client(result);
            var request = new SubscribeLogsRequest { Options = Options(result), Selector = await select(result, result.GetValue(_names)!, cancellationToken) };
            using var call = _globals.LogsClient(result).SubscribeLogs(request, cancellationToken: cancellationToken);
            var merges = !result.GetValue(_noMerge);
            var names = new LogSourceNames(client, _globals.ShowsIds(result)) { TellsTasksApart = merges };
            var merge = new LogMerge(
                () => ReadAsync(call.ResponseStream, cancellationToken),
                messages => WriteAsync(result, messages, names, cancellationToken),
                TimeProvider.System)
            {
                IsFollowed = request.Options.Follow,
                Sorts = merges && request.Selector.TaskIds.Count != 1,
            };
            try
            {
                await merge.RunAsync();
            }
            catch (Exception e)
                when (cancellationToken.IsCancellationRequested && e is RpcException or OperationCanceledException)
            {
                // Logs that are followed end when the user has seen enough: that is no failure.
            }
        });
        return command;
    }

    private static async Task<IReadOnlyList<LogMessage>?> ReadAsync(
        IAsyncStreamReader<SubscribeLogsMessage> stream, CancellationToken cancellationToken) =>
        await stream.MoveNext(cancellationToken) ? stream.Current.Messages : null;

    private async Task WriteAsync(
        ParseResult result, IEnumerable<LogMessage> messages, LogSourceNames names, CancellationToken cancellationToken)
    {
        foreach (var message in messages)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_globals.IsJson(result))
            {
                _globals.WriteJson(message);
                continue;
            }

            // Redirected logs stay exactly as the task wrote them.
            var (output, isTerminal) = message.Stream == LogStream.Stderr ? (_globals.Error, _globals.Terminal.HasError) : (_globals.Output, _globals.Terminal.HasOutput);
            var line = Line(result, message);
            if (!result.GetValue(_noPrefix))
            {
                line = $"{ControlCharacters.EscapeCell(await names.NameAsync(message.Context, cancellationToken))}❯ {line}";
            }

            await output.Raw.WriteAsync(isTerminal ? ControlCharacters.EscapeLog(line) : line);
        }

        await _globals.Output.FlushAsync(cancellationToken);
    }

    private LogSubscriptionOptions Options(ParseResult result)
    {
        var options = new LogSubscriptionOptions { Follow = result.GetValue(_follow) };
        var tail = result.GetValue(_tail)!;
        if (tail != "all")
        {
            // The last n lines are -n-1: zero means all.
            options.Tail = long.TryParse(tail, NumberStyles.None, CultureInfo.InvariantCulture, out var lines) && lines < long.MaxValue
                ? -lines - 1
                : throw new CommandException($"--tail: \"{tail}\" must be a number of lines or \"all\"");
        }

        if (result.GetValue(_since) is { } since)
        {
            options.Since = Timestamps.Parse("--since", since, TimeProvider.System.GetUtcNow());
        }

        return options;
    }

    private string Line(ParseResult result, LogMessage message)
    {
        var line = new StringBuilder();
        if (result.GetValue(_timestamps) && message.Timestamp is { } time)
        {
            line.Append(time.ToDateTime().ToString("yyyy-MM-dd'T'HH:mm:ss.fffffff'Z '", CultureInfo.InvariantCulture));
        }

        if (result.GetValue(_details) && message.Attrs.Count > 0)
        {
            line.AppendJoin(',', message.Attrs.Select(a => $"{a.Key}={a.Value}")).Append(' ');
        }

        line.Append(message.Data.ToStringUtf8());
        return line.Length > 0 && line[^1] == '\n' ? line.ToString() : line.Append('\n').ToString();
    }
}
