using System.CommandLine;
using System.Globalization;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.History;

/// <summary><c>swarmctl service events</c>.</summary>
internal static class EventsCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var name = new Argument<string>("SERVICE");
        var command = new Command("events", "Show the last 200 events of a service") { name };
        command.SetAction(async (result, cancellationToken) =>
        {
            var service = await ShortNames.ServiceAsync(
                globals.Client(result), result.GetValue(name)!, cancellationToken);
            var request = new ListServiceEventsRequest { ServiceId = service.Id };
            var events = (await new Histories.HistoriesClient(globals.Connect(result)).ListServiceEventsAsync(request, cancellationToken: cancellationToken)).Events;
            if (globals.IsJson(result))
            {
                globals.WriteJson(events);
                return;
            }

            var table = new TextTable("Time", "Count", "Event");
            foreach (var happened in events)
            {
                table.Add(Text.Time(happened.At), happened.Count.ToString(CultureInfo.InvariantCulture), happened.Text);
            }

            table.WriteTo(globals.Output);
        });
        return command;
    }
}
