using System.CommandLine;
using System.Text.Json.Nodes;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.CommandTree;

/// <summary><c>swarmctl version</c>. It also works without a swarm.</summary>
internal static class VersionCommand
{
    private const int MaxNames = 5;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public static Command Create(GlobalOptions globals)
    {
        var isShort = new Option<bool>("--short") { Description = "only print the number of swarmctl" };
        var command = new Command("version", "Show the versions of swarmctl and of the nodes") { isShort };
        command.SetAction(async (result, cancellationToken) =>
        {
            if (result.GetValue(isShort))
            {
                globals.Output.WriteLine(BuildVersion.Text);
                return;
            }

            globals.Manager.AcceptsOldManagers = true;
            var nodes = await ListAsync(globals, result, cancellationToken);
            if (globals.IsJson(result))
            {
                var items = nodes.Select(n => new JsonObject { ["name"] = Lookup.NameOf(n), ["version"] = Of(n) });
                var all = new JsonObject { ["version"] = BuildVersion.Text, ["nodes"] = new JsonArray([.. items]) };
                globals.Output.WriteLine(all.ToJsonString());
                return;
            }

            globals.Output.WriteLine($"swarmctl  {BuildVersion.WithCommit}");
            foreach (var alike in nodes.GroupBy(Of, Lookup.NameOf))
            {
                var names = alike.Count() > MaxNames ? $"{alike.Count()} nodes" : string.Join(", ", alike);
                globals.Output.WriteLine($"swarmd    {alike.Key} on {names}");
            }
        });
        return command;
    }

    private static string Of(Node node) => node.Description?.SwarmdVersion is { Length: > 0 } known ? known : "unknown";

    private static async Task<IEnumerable<Node>> ListAsync(
        GlobalOptions globals, ParseResult result, CancellationToken cancellationToken)
    {
        try
        {
            var deadline = TimeProvider.System.GetUtcNow().UtcDateTime + Timeout;
            var listed = await globals.Client(result).ListNodesAsync(new(), null, deadline, cancellationToken);
            return listed.Nodes.OrderBy(Lookup.NameOf, StringComparer.Ordinal);
        }
        catch (Exception e) when (e is RpcException or CommandException && !cancellationToken.IsCancellationRequested)
        {
            var cause = e is RpcException ? globals.Manager.Describe(e) : e.Message;
            StackReport.Warn(globals, [$"the nodes' versions are unknown: {cause}"]);
            return [];
        }
    }
}
