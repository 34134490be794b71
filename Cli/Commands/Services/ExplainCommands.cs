using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Services;

/// <summary><c>swarmctl task explain</c> and <c>swarmctl service explain</c>.</summary>
internal static class ExplainCommands
{
    public static Command Task(GlobalOptions globals)
    {
        var id = new Argument<string>("TASK");
        var limit = new Option<string>("--nodes") { Description = "number of nodes to show, at most 1000, best candidates first", DefaultValueFactory = _ => "20" };
        var command = new Command("explain", "Show why a task does not run, or its health checks and processes")
        {
            id,
            limit,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            var maximum = Quantities.Whole("--nodes", result.GetValue(limit)!);
            if (maximum is 0 or > 1000)
            {
                throw new CommandException("--nodes: must be between 1 and 1000");
            }

            var task = await Lookup.TaskAsync(globals.Client(result), result.GetValue(id)!, cancellationToken);
            var request = new ExplainTaskRequest { TaskId = task.Id, Limit = (uint)maximum, IncludeLive = true };
            var explanation = await globals.ExplainerClient(result).ExplainTaskAsync(request, cancellationToken: cancellationToken);
            if (globals.IsJson(result))
            {
                globals.WriteJson(explanation);
            }
            else
            {
                Write(globals, explanation, globals.ShowsIds(result));
            }
        });
        return command;
    }

    public static Command Service(GlobalOptions globals)
    {
        var name = new Argument<string>("SERVICE");
        var command = new Command("explain", "Explain why a service has not converged") { name };
        command.SetAction(async (result, cancellationToken) =>
        {
            var service = await ShortNames.ServiceAsync(
                globals.Client(result), result.GetValue(name)!, cancellationToken);
            var request = new ExplainServiceRequest { ServiceId = service.Id };
            var explanation = await globals.ExplainerClient(result).ExplainServiceAsync(request, cancellationToken: cancellationToken);
            if (globals.IsJson(result))
            {
                globals.WriteJson(explanation);
            }
            else
            {
                Write(globals.Output, explanation);
                await WriteProblemsAsync(globals, result, service.Id, cancellationToken);
            }
        });
        return command;
    }

    /// <summary>A rule as users see it: <c>HOST_PORTS</c>.</summary>
    public static string Format(PlacementRule rule) => rule switch
    {
        PlacementRule.EngineResponsive => "ENGINE_RESPONSIVE",
        PlacementRule.HostAccess => "HOST_ACCESS",
        PlacementRule.HostPorts => "HOST_PORTS",
        PlacementRule.MaxReplicas => "MAX_REPLICAS",
        _ => Text.Upper(rule),
    };

    private static void Write(GlobalOptions globals, TaskExplanation explanation, bool showsIds)
    {
        var place = explanation.Slot > 0 ? $".{Text.Number(explanation.Slot)}" : "";
        new Summary().Add("ID", explanation.TaskId).Add("Service", explanation.ServiceName + place)
            .Add("Desired State", Text.Of(explanation.DesiredState)).Add("Last State", Text.Of(explanation.State))
            .Add("Node", showsIds ? explanation.NodeId : explanation.NodeName).Add("Phase", Text.Upper(explanation.Phase))
            .Add("Until", Text.Time(explanation.Until)).Add("Why", explanation.Summary).WriteTo(globals.Output);
        if (explanation.Placement is { } placement)
        {
            Write(globals.Output, placement, showsIds);
        }

        if (explanation.Live is { } live)
        {
            LiveTaskReport.Write(globals.Output, live);
        }
    }

    private static void Write(TextWriter output, PlacementExplanation placement, bool showsIds)
    {
        if (placement.Rules.Count > 0)
        {
            output.WriteLine();
            var rules = new TextTable("Rule", "Nodes", "Only Cause", "Requirement");
            foreach (var rule in placement.Rules)
            {
                rules.Add(Format(rule.Rule), $"{Text.Number(rule.Nodes)}/{Text.Number(placement.Nodes)}", Text.Number(rule.OnlyNodes), rule.Asks);
            }

            rules.WriteTo(output);
        }

        if (placement.ShownNodes.Count == 0)
        {
            return;
        }

        output.WriteLine();
        var nodes = new TextTable("Node", "Rule", "Why");
        foreach (var node in placement.ShownNodes)
        {
            var name = showsIds ? node.NodeId : node.NodeName;
            if (node.Refusals.Count == 0)
            {
                nodes.Add(name, "", "can run it");
            }

            foreach (var refusal in node.Refusals)
            {
                nodes.Add(name, Format(refusal.Rule), refusal.Detail + Holders(refusal));
            }
        }

        nodes.WriteTo(output);
        if (placement.ShownNodes.Count < placement.Nodes)
        {
            output.WriteLine($"and {Text.Number(placement.Nodes - (uint)placement.ShownNodes.Count)} more nodes");
        }
    }

    private static string Holders(NodeRefusal refusal) => refusal.Ports.Count == 0
        ? ""
        : $" ({string.Join(", ", refusal.Ports.Select(p => $"{Text.Number(p.Port)}: {(p.ServiceName.Length > 0 ? $"{p.ServiceName} " : "")}{p.TaskId}"))})";

    // A service that has converged can still have some, such as OOM kills.
    private static async Task WriteProblemsAsync(
        GlobalOptions globals, ParseResult result, string serviceId, CancellationToken cancellationToken)
    {
        var response = await new Problems.ProblemsClient(globals.Connect(result))
            .ListProblemsAsync(new() { ObjectId = serviceId }, cancellationToken: cancellationToken);
        foreach (var problem in response.Problems.Where(problem => problem.Object.Id == serviceId))
        {
            await globals.Output.WriteLineAsync($"{Text.Upper(problem.Severity)} in status: {problem.Cause}");
        }
    }

    private static void Write(TextWriter output, ServiceExplanation explanation)
    {
        var summary = new Summary().Add("ID", explanation.ServiceId).Add("Name", explanation.Name)
            .Add("Running", $"{Text.Number(explanation.Running)}/{Text.Number(explanation.Desired)}");
        Add(summary, "Starting", explanation.Starting);
        Add(summary, "Pending", explanation.Pending);
        Add(summary, "Outdated", explanation.Outdated);
        summary.Add("Waits For", explanation.WaitsFor);
        if (explanation.UpdateStatus is { } update)
        {
            summary.Add("Update", $"{Text.Of(update.State)}: {update.Message}");
        }

        summary.Add("Why", explanation.Summary).WriteTo(output);
        if (explanation.Holds.Count > 0)
        {
            output.WriteLine();
            var holds = new TextTable("Hold", "Tasks", "Until", "Example", "Why");
            foreach (var hold in explanation.Holds)
            {
                holds.Add(Format(hold.Kind), hold.Count == 0 ? "" : Text.Number(hold.Count), Text.Time(hold.Until), hold.ExampleTaskId, hold.Text);
            }

            holds.WriteTo(output);
        }

        PendingReport.Write(output, explanation);
    }

    private static void Add(Summary summary, string name, ulong count) => summary.Add(name, count == 0 ? "" : Text.Number(count));

    // RestartDelay as RESTART_DELAY.
    private static string Format(Hold.Types.Kind kind) =>
        string.Concat(kind.ToString().Select((letter, i) => i > 0 && char.IsAsciiLetterUpper(letter) ? $"_{letter}" : $"{letter}")).ToUpperInvariant();
}
