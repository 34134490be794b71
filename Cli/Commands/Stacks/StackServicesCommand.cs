using System.CommandLine;
using SwarmOrleans.Cli.Commands.Services;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary><c>swarmctl stack services</c>.</summary>
internal static class StackServicesCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var stack = new Argument<string>("STACK");
        var flags = new ListFlags("id", "name", "label", "mode");
        var command = new Command("services", "List the services of a stack") { stack };
        flags.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.Client(result);
            var filters = flags.Filters(result);
            var services = (await StackServices.ListAsync(client, result.GetValue(stack)!, leaving: false, cancellationToken, filters))
                .Where(s => !filters["mode"].Any() || filters["mode"].Any(m => m == ServiceFields.Modes.GetValueOrDefault(s.Spec.ModeCase)))
                .OrderBy(s => s.Spec.Annotations.Name, StringComparer.Ordinal).ToList();
            if (services.Count == 0 && filters.Count == 0)
            {
                throw new CommandException($"stack {result.GetValue(stack)} not found");
            }

            if (globals.IsJson(result))
            {
                globals.WriteJson(services);
                return;
            }

            if (globals.FitsLists && flags.Format(result) is null && !flags.IsQuiet(result))
            {
                await ServiceOverview.WriteAsync(globals, result, services, cancellationToken);
                return;
            }

            var statuses = await new AssessmentReader(globals.Connect(result))
                .CountAsync(services, cancellationToken);
            if (flags.Format(result) is not null || flags.IsQuiet(result))
            {
                ServiceFields.Format.Write(globals.Output, flags.Format(result) ?? "table", flags.IsQuiet(result), services.Select(s => ServiceFields.Of(s, statuses[s.Id])));
                return;
            }

            var table = new TextTable("ID", "Name", "Image", "Replicas", "Ports");
            foreach (var service in services)
            {
                var status = statuses[service.Id];
                table.Add(service.Id, service.Spec.Annotations.Name, globals.ImageOf(result, service.Spec.Task.Container), $"{status.RunningTasks}/{status.DesiredTasks}", Ports.Format(Ports.Of(service)));
            }

            table.WriteTo(globals.Output);
        });
        return command;
    }
}
