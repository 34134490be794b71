using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Routes;

/// <summary><c>swarmctl compose maintenance</c>.</summary>
internal sealed class MaintenanceCommand(GlobalOptions globals, ProjectInput input)
{
    public Command Create()
    {
        var allow = new Option<string[]>("--allow")
        {
            Description = "client address or CIDR range that still reaches the site",
            HelpName = "ADDRESS",
        };
        var on = new Command("on", "Answer the project's visitors with a page and status 503") { allow };
        on.SetAction((result, cancellationToken) =>
        {
            var ranges = (result.GetValue(allow) ?? []).SelectMany(value => value.Split(','));
            return SetAsync(result, new SetMaintenanceRequest { IsOn = true, Allow = { ranges } }, cancellationToken);
        });

        var off = new Command("off", "Send the visitors to the project's tasks again");
        off.SetAction((result, cancellationToken) => SetAsync(result, new SetMaintenanceRequest(), cancellationToken));
        return new Command("maintenance", "Take the project's routes offline; its tasks keep running") { on, off };
    }

    private static string Describe(SetMaintenanceRequest request, bool hasChanged)
    {
        if (!request.IsOn)
        {
            return $"{request.Stack} is {(hasChanged ? "no longer" : "not")} in maintenance.";
        }

        var allowed = request.Allow.Count > 0 ? $", except to {string.Join(", ", request.Allow)}" : "";
        return $"{request.Stack} is in maintenance: its routes answer 503{allowed}.";
    }

    private async Task SetAsync(ParseResult result, SetMaintenanceRequest request, CancellationToken cancellationToken)
    {
        request.Stack = await input.ReadNameAsync(result, cancellationToken);
        var client = new IngressControl.IngressControlClient(globals.Connect(result));
        var response = await client.SetMaintenanceAsync(request, cancellationToken: cancellationToken);
        StackReport.Warn(globals, response.Warnings);
        if (globals.IsJson(result))
        {
            globals.WriteJson(response);
            return;
        }

        await globals.Output.WriteLineAsync(Describe(request, response.HasChanged));
    }
}
