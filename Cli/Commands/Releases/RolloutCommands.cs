using System.CommandLine;
using System.Globalization;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Releases;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Commands.Releases;

/// <summary><c>swarmctl service pause</c>, <c>resume</c>, <c>promote</c>, <c>rollback</c> and <c>revisions</c>.</summary>
internal static class RolloutCommands
{
    public static Command Pause(GlobalOptions globals) =>
        RolloutCommand(globals, "pause", "Pause a rolling update after the replacements in progress", RolloutAction.Pause);

    public static Command Resume(GlobalOptions globals) =>
        RolloutCommand(globals, "resume", "Resume a paused update and reset its failure count", RolloutAction.Resume);

    public static Command Promote(GlobalOptions globals) =>
        RolloutCommand(globals, "promote", "Update all replicas to the spec of the service's canary", RolloutAction.Promote, new WaitFlags());

    public static Command RollBack(GlobalOptions globals)
    {
        var name = new Argument<string>("SERVICE");
        var to = new Option<string>("--to")
        {
            Description = "revision number from \"service revisions\"; "
                + "by default the previous spec, unless its rollout has failed",
        };
        var wait = new WaitFlags();
        var command = new Command("rollback", "Roll a service back to an earlier spec") { name, to };
        wait.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.Client(result);
            var service = await Lookup.ServiceAsync(client, result.GetValue(name)!, cancellationToken);
            var request = RequestFor(service);
            request.MonitorsWholeRollout = true;
            request.Intent = ChangeIntent.Rollback;
            if (result.GetValue(to) is { } text)
            {
                request.RollbackTo = Quantities.Whole("--to", text);
                if (request.RollbackTo == 0)
                {
                    throw new CommandException("--to: revisions are numbered from 1");
                }
            }
            else
            {
                request.Rollback = UpdateServiceRequest.Types.Rollback.Previous;
            }

            var updated = await UpdateAsync(globals, result, client, request, cancellationToken);
            await wait.WaitAsync(globals, result, updated, cancellationToken);
        });
        return command;
    }

    public static Command Revisions(GlobalOptions globals)
    {
        var name = new Argument<string>("SERVICE");
        var command = new Command("revisions", "List the revisions of a service, oldest first") { name };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.Client(result);
            var service = await ShortNames.ServiceAsync(client, result.GetValue(name)!, cancellationToken);
            var response = await client.GetServiceAsync(new GetServiceRequest { ServiceId = service.Id }, cancellationToken: cancellationToken);
            if (globals.IsJson(result))
            {
                globals.WriteJson(response.Revisions);
                return;
            }

            var table = new TextTable("Revision", "Since", "Image", "Replicas", "") { Optional = [] };
            foreach (var revision in response.Revisions)
            {
                var isPresent = Equals(revision.SpecVersion, response.Service.SpecVersion);
                table.Add(
                    revision.Number.ToString(CultureInfo.InvariantCulture),
                    Text.Time(revision.Since),
                    globals.ImageOf(result, revision.Spec.Task.Container),
                    revision.Spec.Replicated?.Replicas.ToString(CultureInfo.InvariantCulture) ?? "",
                    isPresent ? "present" : "");
            }

            table.WriteTo(globals.Output);
            var unfinished = response.Revisions.Where(r => r.IsUnfinished).Select(r => r.Number).ToList();
            if (unfinished.Count > 0)
            {
                await globals.Error.WriteLineAsync($"Unfinished, so a rollback skips: {string.Join(", ", unfinished)}");
            }
        });
        return command;
    }

    private static Command RolloutCommand(GlobalOptions globals, string verb, string description, RolloutAction action, WaitFlags? wait = null)
    {
        var name = new Argument<string>("SERVICE");
        var command = new Command(verb, description) { name };
        wait?.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.Client(result);
            var request = RequestFor(await Lookup.ServiceAsync(client, result.GetValue(name)!, cancellationToken));
            request.Rollout = action;
            var updated = await UpdateAsync(globals, result, client, request, cancellationToken);
            await (wait?.WaitAsync(globals, result, updated, cancellationToken) ?? Task.CompletedTask);
        });
        return command;
    }

    private static UpdateServiceRequest RequestFor(Service service) =>
        new() { ServiceId = service.Id, ServiceVersion = service.Meta.Version, Spec = service.Spec };

    private static async Task<Service> UpdateAsync(
        GlobalOptions globals, ParseResult result, ControlRpc.ControlClient client, UpdateServiceRequest request, CancellationToken cancellationToken)
    {
        var updated = (await client.UpdateServiceAsync(request, cancellationToken: cancellationToken)).Service;
        globals.WriteResult(result, updated, updated.Id);
        return updated;
    }
}
