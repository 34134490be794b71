using System.CommandLine;
using System.Globalization;
using System.Text;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.TaskLogs;

/// <summary><c>swarmctl service logs</c>, <c>task logs</c> and <c>compose logs</c>.</summary>
internal sealed class LogCommands
{
    private readonly Option<bool> _follow = new("--follow", "-f") { Description = "follow log output, including new tasks" };
    private readonly Option<string> _tail = new("--tail") { Description = "number of lines to show from the end of each task's log, or all", DefaultValueFactory = _ => "all" };
    private readonly TimeRangeFlags _range = new("logs");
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

    public static Command OfServices(GlobalOptions globals) => new LogCommands(globals, "SERVICE")
        .Create("Show the logs of services", (_, targets, names, stop) => targets.AddServicesAsync(names, stop));

    public static Command OfTasks(GlobalOptions globals) => new LogCommands(globals, "TASK")
        .Create("Show the logs of tasks", (_, targets, names, stop) => targets.AddTasksAsync(names, stop));

    public static Command OfProject(GlobalOptions globals, ProjectInput input)
    {
        var logs = new LogCommands(globals, "SERVICE", isOptional: true);
        var command = logs.Create(
            "Show the logs of the project's services",
            async (result, targets, names, stop) =>
                await targets.AddProjectAsync(
                    await input.ReadNameAsync(result, stop), new ServiceKeys(globals, input, result), names, stop));
        command.Add(logs._noPrefix);
        command.Add(new Option<bool>("--no-color")
        {
            Description = "no effect, accepted for Compose compatibility: swarmctl adds no colour",
        });
        return command;
    }

    private Command Create(string description, Func<ParseResult, LogTargets, string[], CancellationToken, Task> select)
    {
        var command = new Command("logs", description) { _names, _follow, _tail, _range.Since, _range.Until, _timestamps, _details, _noMerge };
        command.Aliases.Add("log");
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = _globals.Client(result);
            await RefuseLineCountAsync(result, cancellationToken);
            var request = RequestOf(result);
            var targets = new LogTargets(_globals.Connect(result), request);
            await select(result, targets, result.GetValue(_names)!, cancellationToken);
            request.Options.Follow &= targets.CanBeFollowed;
            using var call = _globals.LogsClient(result).SubscribeLogs(request, cancellationToken: cancellationToken);
            var merges = !result.GetValue(_noMerge);
            var names = new LogSourceNames(client, _globals.ShowsIds(result)) { TellsTasksApart = merges };
            var merge = new LogMerge(
                () => ReadAsync(call.ResponseStream, targets, cancellationToken),
                messages => WriteAsync(result, messages, names, cancellationToken),
                TimeProvider.System)
            {
                IsFollowed = request.Options.Follow,
                Sorts = merges && request.Selector.TaskIds.Count != 1,
            };
            try
            {
                await merge.RunAsync();
                targets.RequireFound();
            }
            catch (Exception e)
                when (cancellationToken.IsCancellationRequested && e is RpcException or OperationCanceledException)
            {
                // Logs that are followed end when the user has seen enough: that is no failure.
            }
        });
        return command;
    }

    // Docker's -n is --tail. Here its number would be taken for the start of some ID.
    private async Task RefuseLineCountAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var words = result.Tokens.Select(token => token.Value).ToList();
        var count = words.SkipWhile(word => word != "-n").ElementAtOrDefault(1);
        if (count is null || (count != "all" && !int.TryParse(count, CultureInfo.InvariantCulture, out _)))
        {
            return;
        }

        var listed = await _globals.Client(result).ListServicesAsync(new(), cancellationToken: cancellationToken);
        if (!listed.Services.Any(s => s.Spec.Annotations.Name == count || s.Spec.Task.Project?.Service == count))
        {
            throw new CommandException($"-n means --no-resolve; for the last lines, use --tail {count}");
        }
    }

    private SubscribeLogsRequest RequestOf(ParseResult result)
    {
        var request = new SubscribeLogsRequest { Options = Options(result), Selector = new LogSelector() };
        if (request.Options is { Since: not null } or { Until: not null })
        {
            request.Saved = new SavedLogSelector();
        }
        else
        {
            request.Options.AcceptsWarnings = true;
        }

        return request;
    }

    private async Task<IReadOnlyList<LogMessage>?> ReadAsync(
        IAsyncStreamReader<SubscribeLogsMessage> stream, LogTargets targets, CancellationToken cancellationToken)
    {
        if (!await stream.MoveNext(cancellationToken))
        {
            return null;
        }

        var lines = new List<LogMessage>();
        foreach (var message in stream.Current.Messages)
        {
            if (message.Warning.Length > 0)
            {
                StackReport.Warn(_globals, [ControlCharacters.EscapeCell(message.Warning)]);
                continue;
            }

            targets.Observe(message.Context);
            lines.Add(message);
        }

        return lines;
    }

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

        (options.Since, options.Until) = _range.Read(result);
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
