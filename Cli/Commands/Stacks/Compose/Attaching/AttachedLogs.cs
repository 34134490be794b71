using System.CommandLine;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>Prints what services write from a deployment on. A later read continues where the last one ended.</summary>
/// <param name="globals">The global options.</param>
/// <param name="result">The command line.</param>
/// <param name="project">The project's name.</param>
/// <param name="before">Its tasks before the deployment, by id.</param>
internal sealed class AttachedLogs(
    GlobalOptions globals, ParseResult result, string project, IReadOnlyDictionary<string, SwarmTask> before)
{
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(10);

    private readonly DateTimeOffset _start = TimeProvider.System.GetUtcNow();
    private readonly Dictionary<(string Task, LogStream Stream), Position> _printed = [];
    private readonly Dictionary<string, string> _names = new(StringComparer.Ordinal);

    /// <summary>As Compose names a container in its output.</summary>
    public string NameOf(SwarmTask task)
    {
        var spec = new ServiceSpec { Annotations = task.ServiceAnnotations, Task = task.Spec };
        return $"{StackServices.KeyOf(project, spec)}-{(task.Slot == 0 ? task.NodeId : task.Slot)}";
    }

    public async Task PrintAsync(IEnumerable<string> serviceIds, bool follows, CancellationToken cancellationToken)
    {
        var since = before.Count > 0 ? Timestamp.FromDateTimeOffset(_start - MaxClockSkew) : null;
        var request = new SubscribeLogsRequest
        {
            Selector = new LogSelector { ServiceIds = { serviceIds } },
            Options = new LogSubscriptionOptions { Follow = follows, Since = since },
        };
        var read = new Dictionary<(string Task, LogStream Stream), Position>();
        try
        {
            using var call = globals.LogsClient(result).SubscribeLogs(request, cancellationToken: cancellationToken);
            while (await call.ResponseStream.MoveNext(cancellationToken))
            {
                foreach (var message in call.ResponseStream.Current.Messages.Where(IsOfThisRun))
                {
                    var source = (message.Context.TaskId, message.Stream);
                    read[source] = read.GetValueOrDefault(source).Next(TimeOf(message.Timestamp));
                    if (follows || read[source].IsAfter(_printed.GetValueOrDefault(source)))
                    {
                        await WriteAsync(message, cancellationToken);
                        _printed[source] = read[source];
                    }
                }
            }
        }
        catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
        {
            var consequence = follows ? "the rest of the logs comes at the end" : "the logs may be incomplete";
            StackReport.Warn(globals, [$"{consequence}: {globals.Manager.Describe(e)}"]);
        }
    }

    private static DateTimeOffset TimeOf(Timestamp? time) => time?.ToDateTimeOffset() ?? default;

    private bool IsOfThisRun(LogMessage message)
    {
        if (!before.TryGetValue(message.Context.TaskId, out var task))
        {
            return true;
        }

        // The time of an exit is by the same clock as the log.
        var stoppedAt = task.HasLiveContainer() ? null : task.Lifecycle()?.LastExit?.Time;
        return !task.HasEnded() && TimeOf(message.Timestamp) > (stoppedAt?.ToDateTimeOffset() ?? _start);
    }

    private async Task WriteAsync(LogMessage message, CancellationToken cancellationToken)
    {
        var name = ControlCharacters.EscapeCell(await NameOfAsync(message.Context.TaskId, cancellationToken));
        var line = $"{name}  | {message.Data.ToStringUtf8().TrimEnd('\n')}\n";
        var isError = message.Stream == LogStream.Stderr || globals.IsJson(result);
        var isTerminal = isError ? globals.Terminal.HasError : globals.Terminal.HasOutput;
        var output = isError ? globals.Error : globals.Output;
        await output.Raw.WriteAsync(isTerminal ? ControlCharacters.EscapeLog(line) : line);
    }

    private async Task<string> NameOfAsync(string taskId, CancellationToken cancellationToken)
    {
        if (!_names.TryGetValue(taskId, out var name))
        {
            var request = new ListTasksRequest { Filters = new() { IdPrefixes = { taskId } } };
            var found = await globals.Client(result).ListTasksAsync(request, cancellationToken: cancellationToken);
            name = found.Tasks.Select(NameOf).FirstOrDefault(taskId);
            _names[taskId] = name;
        }

        return name;
    }

    // Several lines can have the same time.
    private readonly record struct Position(DateTimeOffset Time, int Count)
    {
        public Position Next(DateTimeOffset time) => new(time, time == Time ? Count + 1 : 1);

        public bool IsAfter(Position other) => Time > other.Time || (Time == other.Time && Count > other.Count);
    }
}
