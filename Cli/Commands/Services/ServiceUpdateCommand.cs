using System.CommandLine;
using SwarmOrleans.Cli.Commands.Images;
using SwarmOrleans.Cli.Commands.Networks;
using SwarmOrleans.Cli.Commands.Secrets;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using static SwarmOrleans.Contracts.UpdateServiceRequest.Types;

namespace SwarmOrleans.Cli.Commands.Services;

/// <summary><c>swarmctl service update</c>.</summary>
internal static class ServiceUpdateCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var name = new Argument<string>("SERVICE");
        var force = new Option<bool>("--force") { Description = "replace all tasks even if nothing has changed" };
        var rollback = new Option<bool>("--rollback") { Description = "roll back to the previous spec" };
        var (flags, networks, files) = (new ServiceFlags(isUpdate: true), new NetworkFlags(isUpdate: true), new FileFlags(isUpdate: true));
        var (registry, wait, dryRun) = (new RegistryFlags(), new WaitFlags(), PlanOutput.DryRun());
        var showValues = DifferenceStyle.ShowValuesFlag();
        var command = new Command("update", "Update a service") { name, force, rollback, dryRun, showValues };
        flags.AddTo(command);
        networks.AddTo(command);
        files.AddTo(command);
        registry.AddTo(command);
        wait.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            if (result.GetValue(showValues) && !result.GetValue(dryRun))
            {
                throw new CommandException("--show-values: needs --dry-run");
            }

            var client = globals.Client(result);
            var service = await Lookup.ServiceAsync(client, result.GetValue(name)!, cancellationToken);
            var spec = service.Spec.Clone();
            flags.Apply(result, spec);
            await networks.ApplyAsync(client, result, spec, cancellationToken);
            await files.ApplyAsync(client, result, spec, cancellationToken);
            await registry.ApplyAsync(globals, result, spec, cancellationToken);
            if (result.GetValue(force))
            {
                spec.Task.ForceUpdate++;
            }

            if (result.GetValue(rollback) != spec.Equals(service.Spec))
            {
                throw new CommandException(result.GetValue(rollback) ? "--rollback: conflicts with flags that change the service" : "no changes detected");
            }

            var request = new UpdateServiceRequest
            {
                ServiceId = service.Id,
                ServiceVersion = service.Meta.Version,
                Spec = spec,
                Rollback = result.GetValue(rollback) ? Rollback.Previous : Rollback.None,
                MonitorsWholeRollout = true,
                Intent = ChangeIntent.Update,
            };
            if (result.GetValue(dryRun))
            {
                var plan = new PlanServiceRequest { ServiceId = request.ServiceId, ServiceVersion = request.ServiceVersion, Spec = spec, Rollback = request.Rollback };
                plan.Intent = request.Intent;
                var style = new DifferenceStyle(result.GetValue(showValues), globals.ShowsDigests(result));
                await PlanOutput.PlanUpdateAsync(globals, result, plan, service.Spec, style, cancellationToken);
                return;
            }

            var updated = (await client.UpdateAsync(service, request, cancellationToken)).Service;
            globals.WriteResult(result, updated, updated.Id);
            await wait.WaitAsync(globals, result, updated, cancellationToken);
        });
        return command;
    }
}
