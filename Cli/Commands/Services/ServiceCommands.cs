using System.CommandLine;
using System.Globalization;
using Google.Protobuf.Collections;
using SwarmOrleans.Cli.Commands.Backups;
using SwarmOrleans.Cli.Commands.History;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Commands.Releases;
using SwarmOrleans.Cli.Commands.TaskLogs;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;
using Status = SwarmOrleans.Contracts.ListServiceStatusesResponse.Types.ServiceStatus;

namespace SwarmOrleans.Cli.Commands.Services;

/// <summary><c>swarmctl service</c>.</summary>
internal static class ServiceCommands
{
    public static Command Create(GlobalOptions globals)
    {
        var command = new Command("service", "Manage services")
        {
            List(globals), ServiceCreateCommand.Create(globals), Inspect(globals), ServiceUpdateCommand.Create(globals), ScaleCommand.Create(globals), Remove(globals), Ps(globals),
            RolloutCommands.Pause(globals), RolloutCommands.Resume(globals), RolloutCommands.Promote(globals), RolloutCommands.RollBack(globals), RolloutCommands.Revisions(globals),
            ServiceLifecycleCommands.Stop(globals), ServiceLifecycleCommands.Start(globals),
            ServiceLifecycleCommands.Restart(globals), UpgradeDatabaseCommand.Create(globals),
            RebalanceCommand.Create(globals), ExplainCommands.Service(globals), EventsCommand.Create(globals), LogCommands.OfServices(globals),
        };
        command.Aliases.Add("svc");
        return command;
    }

    private static Command List(GlobalOptions globals)
    {
        var quiet = new Option<bool>("--quiet", "-q") { Description = "only show IDs" };
        var format = new Option<string?>("--format") { Description = ListFlags.FormatHelp };
        var command = new Command("ls", "List services") { quiet, format };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.Client(result);
            var services = (await client.ListServicesAsync(new ListServicesRequest(), cancellationToken: cancellationToken)).Services
                .OrderBy(s => s.Spec.Annotations.Name, StringComparer.Ordinal).ToList();
            if (globals.IsJson(result))
            {
                globals.WriteJson(services);
                return;
            }

            if (result.GetValue(quiet))
            {
                services.ForEach(s => globals.Output.WriteLine(s.Id));
                return;
            }

            if (globals.FitsLists && string.IsNullOrEmpty(result.GetValue(format)))
            {
                await ServiceOverview.WriteAsync(globals, result, services, cancellationToken);
                return;
            }

            var counts = await new AssessmentReader(globals.Connect(result))
                .CountAsync(services, cancellationToken);
            if (result.GetValue(format) is { Length: > 0 } template)
            {
                var items = services.Select(service => ServiceFields.Of(service, counts[service.Id]));
                ServiceFields.Format.Write(globals.Output, template, isQuiet: false, items);
                return;
            }
            // SwarmKit's columns, unless there is something to show beside them.
            string[] more = services.Any(s => Ports.Of(s).Count > 0) ? ["Ports"] : [];
            var table = new TextTable(["ID", "Name", "Image", "Replicas", .. more]);
            foreach (var service in services)
            {
                var image = globals.ImageOf(result, service.Spec.Task.Container);
                var replicas = Replicas(service, counts[service.Id]);
                var published = more.Select(_ => Ports.Format(Ports.Of(service)));
                table.Add([service.Id, service.Spec.Annotations.Name, image, replicas, .. published]);
            }

            table.WriteTo(globals.Output);
        });
        return command;
    }

    private static string Replicas(Service service, Status counts) =>
        Number(service, counts) + (service.PendingDelete ? " (being removed)" : "");

    private static string Number(Service service, Status counts) => service.Spec.ModeCase switch
    {
        ServiceSpec.ModeOneofCase.Replicated => string.Create(
            CultureInfo.InvariantCulture,
            $"{counts.RunningTasks}/{service.Spec.Replicated.Replicas + service.CanaryReplicas()}"),
        ServiceSpec.ModeOneofCase.ReplicatedJob => string.Create(
            CultureInfo.InvariantCulture,
            $"{counts.RunningTasks}/{service.Spec.ReplicatedJob.MaxConcurrent} "
            + $"({counts.CompletedTasks}/{service.Spec.ReplicatedJob.TotalCompletions} completed)"),
        ServiceSpec.ModeOneofCase.GlobalJob =>
            string.Create(CultureInfo.InvariantCulture, $"global job ({counts.CompletedTasks} completed)"),
        _ => "global",
    };

    private static Command Inspect(GlobalOptions globals)
    {
        var all = new Option<bool>("--all", "-a") { Description = "include stopped tasks" };
        var command = BatchCommand.Command(globals, "inspect", "Show details and tasks of services", "SERVICE", async (result, name, cancellationToken) =>
        {
            var client = globals.Client(result);
            var service = await ShortNames.ServiceAsync(client, name, cancellationToken);
            if (globals.IsJson(result))
            {
                globals.WriteJson(service);
                return;
            }

            var counts = await new AssessmentReader(globals.Connect(result))
                .CountAsync([service], cancellationToken);
            ServiceSummary.Write(globals.Output, service, Replicas(service, counts[service.Id]));
            globals.Output.WriteLine();
            await WriteTasksAsync(globals, client, [service.Id], result.GetValue(all), result, cancellationToken);
        });
        command.Add(all);
        return command;
    }

    private static Command Ps(GlobalOptions globals)
    {
        var names = new Argument<string[]>("SERVICE") { Arity = ArgumentArity.OneOrMore };
        var all = new Option<bool>("--all", "-a") { Description = "include stopped tasks" };
        var command = new Command("ps", "List the tasks of services") { names, all };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.Client(result);
            var services = new List<string>();
            await BatchCommand.DoAsync(
                result.GetValue(names)!,
                async name => services.Add((await ShortNames.ServiceAsync(client, name, cancellationToken)).Id),
                () => services.Count == 0 ? Task.CompletedTask : WriteTasksAsync(globals, client, services, result.GetValue(all), result, cancellationToken));
        });
        return command;
    }

    private static async Task WriteTasksAsync(
        GlobalOptions globals, ControlRpc.ControlClient client, IReadOnlyCollection<string> services, bool all, ParseResult result, CancellationToken cancellationToken)
    {
        var request = new ListTasksRequest { Filters = new ListTasksRequest.Types.Filters { ServiceIds = { services } } };
        var tasks = (await client.ListTasksAsync(request, cancellationToken: cancellationToken)).Tasks;
        if (globals.IsJson(result))
        {
            globals.WriteJson(TaskTable.Sort(tasks));
            return;
        }

        await TaskTable.WriteAsync(globals, client, tasks, all, result, cancellationToken);
    }

    private static Command Remove(GlobalOptions globals)
    {
        var dryRun = PlanOutput.DryRun();
        var command = BatchCommand.Command(globals, "remove", "Remove services and stop their tasks", "SERVICE", async (result, name, cancellationToken) =>
        {
            var client = globals.Client(result);
            var service = await Lookup.ServiceAsync(client, name, cancellationToken);
            if (result.GetValue(dryRun))
            {
                await PlanOutput.PlanRemovalAsync(globals, result, service.Id, cancellationToken);
                return;
            }

            var request = new RemoveServiceRequest { ServiceId = service.Id };
            var removed = await client.RemoveServiceAsync(request, cancellationToken: cancellationToken);
            StackReport.Warn(globals, removed.Warnings);
            globals.Output.WriteLine(name);
        });
        command.Add(dryRun);
        command.Aliases.Add("rm");
        return command;
    }
}
