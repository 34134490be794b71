using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary><c>service upgrade-database</c>.</summary>
internal static class UpgradeDatabaseCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var name = new Argument<string>("SERVICE");
        var image = new Option<string>("--image")
        {
            Description = "image of the new version; by default that of the update that could not open the data",
        };
        var command = new Command("upgrade-database", "Upgrade PostgreSQL and its data to a later major version")
        {
            name, image,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            var control = globals.Client(result);
            var service = await Lookup.ServiceAsync(control, result.GetValue(name)!, cancellationToken);
            var request = new UpgradeDatabaseRequest { ServiceId = service.Id, Image = result.GetValue(image) ?? "" };
            var client = new RestoreControl.RestoreControlClient(globals.Connect(result));
            var first = (await client.UpgradeDatabaseAsync(request, cancellationToken: cancellationToken)).Volumes[0];
            RestoreReport.WriteWarnings(globals.Error, first);
            await new RestoreWait(globals, result).FinishAsync(first, cancellationToken);
        });
        return command;
    }
}
