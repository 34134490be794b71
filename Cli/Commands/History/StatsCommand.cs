using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;
using Scope = SwarmOrleans.Contracts.ListUsageRequest.Types.Scope;

namespace SwarmOrleans.Cli.Commands.History;

/// <summary><c>swarmctl stats</c>.</summary>
internal static class StatsCommand
{
    private const string Unknown = "-";

    private static readonly TimeSpan RefreshPeriod = TimeSpan.FromSeconds(2);

    public static Command Create(GlobalOptions globals)
    {
        var names = new Argument<string[]>("NAME") { Description = "services, or nodes with --nodes; all by default", Arity = ArgumentArity.ZeroOrMore };
        var tasks = new Option<bool>("--tasks") { Description = "show each running task" };
        var nodes = new Option<bool>("--nodes") { Description = "show nodes instead of services" };
        var once = new Option<bool>("--no-stream") { Description = "print once and exit; the default for JSON, and when the output is not a terminal" };
        var command = new Command("stats", "Show live CPU, memory and network usage, and OOM kills") { names, tasks, nodes, once };
        command.SetAction(async (result, cancellationToken) =>
        {
            var scope = (result.GetValue(tasks), result.GetValue(nodes)) switch
            {
                (true, true) => throw new CommandException("--tasks and --nodes cannot be combined"),
                (true, _) => Scope.Tasks,
                (_, var ofNodes) => ofNodes ? Scope.Nodes : Scope.Services,
            };
            var request = await RequestAsync(globals.Client(result), scope, result.GetValue(names) ?? [], cancellationToken);
            var client = new Usages.UsagesClient(globals.Connect(result));
            async Task<IList<UsageRow>> ReadAsync() => (await client.ListUsageAsync(request, cancellationToken: cancellationToken)).Rows;
            if (globals.IsJson(result))
            {
                globals.WriteJson(await ReadAsync());
            }
            else if (result.GetValue(once) || !globals.Terminal.HasOutput)
            {
                Table(scope, await ReadAsync(), globals.ShowsIds(result)).WriteTo(globals.Output);
            }
            else
            {
                while (!cancellationToken.IsCancellationRequested)
                {
                    var table = Table(scope, await ReadAsync(), globals.ShowsIds(result));
                    await globals.Output.Raw.WriteAsync("\e[H\e[J");
                    table.WriteTo(globals.Output);
                    await Task.WhenAny(Task.Delay(RefreshPeriod, TimeProvider.System, cancellationToken));
                }
            }
        });
        return command;
    }

    private static async Task<ListUsageRequest> RequestAsync(Contracts.Control.ControlClient client, Scope scope, string[] names, CancellationToken cancellationToken)
    {
        var request = new ListUsageRequest { Scope = scope };
        foreach (var name in names)
        {
            request.Ids.Add(scope == Scope.Nodes ? (await Lookup.NodeAsync(client, name, cancellationToken)).Id : (await ShortNames.ServiceAsync(client, name, cancellationToken)).Id);
        }

        return request;
    }

    private static TextTable Table(Scope scope, IEnumerable<UsageRow> rows, bool showsIds)
    {
        var table = new TextTable(showsIds ? "ID" : "Name", scope == Scope.Tasks ? "Node" : "Tasks", "CPU", "Memory", "Net in", "Net out", "OOM kills");
        foreach (var row in rows)
        {
            var limit = row.MemoryLimitBytes > 0 ? $" / {ByteSize.Format(row.MemoryLimitBytes)}" : "";
            table.Add(
                showsIds ? row.Id : row.Name,
                scope == Scope.Tasks ? row.Node : $"{row.RunningTasks}{(row.MeasuredTasks < row.RunningTasks ? $" ({row.MeasuredTasks} measured)" : "")}",
                row.Usage is null ? Unknown : $"{row.Usage.NanoCpus / 1e7:0.0}%",
                row.Usage is null ? Unknown : ByteSize.Format(row.Usage.MemoryBytes) + limit,
                row.Usage is { HasReceivedBytesPerSecond: true }
                    ? $"{ByteSize.Format(row.Usage.ReceivedBytesPerSecond)}/s"
                    : Unknown,
                row.Usage is { HasSentBytesPerSecond: true }
                    ? $"{ByteSize.Format(row.Usage.SentBytesPerSecond)}/s"
                    : Unknown,
                $"{row.OomKills}");
        }

        return table;
    }
}
