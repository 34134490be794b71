using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.History;

/// <summary><c>swarmctl events</c>.</summary>
internal sealed class TimelineCommand(GlobalOptions globals)
{
    private const int MaxLimit = 10_000;
    private const string Indent = "  ";

    private static readonly Dictionary<string, TimelineEvent.Types.Kind> Kinds =
        Enum.GetValues<TimelineEvent.Types.Kind>().Skip(1).ToDictionary(kind => kind.ToString().ToLowerInvariant());

    private readonly TimeRangeFlags _range = new("events");
    private readonly Option<bool> _follow = new("--follow", "-f") { Description = "follow new events" };
    private readonly Option<string?> _stack = new("--stack") { Description = "only events of this stack or project" };
    private readonly Option<string?> _service = new("--service") { Description = "only events of this service" };
    private readonly Option<string?> _node = new("--node") { Description = "only events on this node" };
    private readonly Option<string[]> _kinds = new("--kind")
    {
        Description = $"only events of these kinds, separated by commas: {string.Join(", ", Kinds.Keys)}",
        HelpName = "KIND",
    };

    private readonly Option<int> _limit = new("--limit")
    {
        Description = "number of newest events to show, at most 10000",
        DefaultValueFactory = _ => 1000,
    };

    public Command Create()
    {
        var command = new Command("events", "Show the exits, releases, backups and problems of the last 30 days")
        {
            _range.Since, _range.Until, _follow, _stack, _service, _node, _kinds, _limit,
        };
        _kinds.CompletionSources.Add([.. Kinds.Keys]);
        command.SetAction(RunAsync);
        return command;
    }

    // An empty variable in a script must not select everything.
    private static string NameIn(ParseResult result, Option<string?> option)
    {
        if (result.GetValue(option) is "")
        {
            throw new CommandException($"{option.Name}: must not be empty");
        }

        return result.GetValue(option) ?? "";
    }

    private static TimelineEvent.Types.Kind KindOf(string word)
    {
        if (!Kinds.TryGetValue(word.Trim().ToLowerInvariant(), out var kind))
        {
            throw new InvalidValueException("--kind", word, $"must be one of {string.Join(", ", Kinds.Keys)}");
        }

        return kind;
    }

    private static string LineOf(TimelineEvent happened)
    {
        var subject = happened switch
        {
            { Kind: TimelineEvent.Types.Kind.Node, Node: { } node } => node.Name,
            { Kind: not TimelineEvent.Types.Kind.Release, Services: [var service] } => service.Name,
            { Stack.Length: > 0 } => happened.Stack,
            _ => happened.Node?.Name ?? "-",
        };
        var kind = happened.Kind.ToString().ToLowerInvariant();
        return $"{Text.Time(happened.Last)}  {kind,-8}  {subject,-12}  {happened.Text}{ExtentOf(happened)}";
    }

    private static string ExtentOf(TimelineEvent happened)
    {
        if (happened.IsInterval)
        {
            var length = Text.Span(new() { Seconds = happened.Last.Seconds - happened.First.Seconds });
            return $" (lasted {length}, from {Text.Time(happened.First)})";
        }

        return happened.Count > 1 ? $" ({happened.Count} times since {Text.Time(happened.First)})" : "";
    }

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var query = await QueryOfAsync(result, cancellationToken);
        var client = new SwarmHistory.SwarmHistoryClient(globals.Connect(result));
        var follows = result.GetValue(_follow);
        try
        {
            if (!follows)
            {
                var list = await client.ListEventsAsync(query, cancellationToken: cancellationToken);
                Print(result, list);
                if (list.Events.Count == 0)
                {
                    globals.Error.WriteLine("No events match.");
                }

                return;
            }

            using var call = client.FollowEvents(query, cancellationToken: cancellationToken);
            await foreach (var list in call.ResponseStream.ReadAllAsync(cancellationToken))
            {
                StackReport.Warn(globals, list.Warnings);
                Print(result, list);
            }
        }
        catch (Exception) when (follows && cancellationToken.IsCancellationRequested)
        {
            // The user has seen enough.
        }
    }

    private async Task<EventQuery> QueryOfAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var (since, until) = _range.Read(result);
        var query = new EventQuery
        {
            Since = since,
            Until = until,
            Stack = NameIn(result, _stack),
            Service = NameIn(result, _service),
            Node = NameIn(result, _node),
            Kinds = { (result.GetValue(_kinds) ?? []).SelectMany(list => list.Split(',')).Select(KindOf).Distinct() },
            Limit = result.GetValue(_limit),
        };
        if (query.Limit is < 1 or > MaxLimit)
        {
            throw new CommandException($"--limit: must be 1 to {MaxLimit}");
        }

        // A name that nothing has now may be that of a removed object.
        var client = globals.Client(result);
        if (query.Service.Length > 0)
        {
            var service = await ShortNames.InHistoryAsync(globals.Connect(result), query.Service, cancellationToken);
            query.Service = service?.Spec.Annotations.Name ?? Unknown("service", query.Service);
        }

        if (query.Node.Length > 0)
        {
            var node = await Lookup.OrNullAsync(Lookup.NodeAsync(client, query.Node, cancellationToken));
            query.Node = node?.Id ?? Unknown("node", query.Node);
        }

        return query;
    }

    private string Unknown(string kind, string name)
    {
        StackReport.Warn(globals, [$"there is no {kind} {name} now"]);
        return name;
    }

    private void Print(ParseResult result, EventList list)
    {
        if (globals.IsJson(result))
        {
            globals.WriteJson(list.Events);
        }
        else
        {
            foreach (var line in list.Events.Select(LineOf).Select(ControlCharacters.EscapeCell))
            {
                var text = globals.ShowsDigests(result) ? line : Digests.Shorten(line);
                var parts = WordWrap.Split(text, (globals.Output.TableWidth ?? int.MaxValue) - Indent.Length);
                globals.Output.WriteLine(string.Join($"\n{Indent}", parts));
            }
        }

        globals.Output.Flush();
        if (list.HasMore)
        {
            StackReport.Warn(globals, ["older events are left out; use --until, a filter or a higher --limit"]);
        }
    }
}
