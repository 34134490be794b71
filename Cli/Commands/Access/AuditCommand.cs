using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Access;

/// <summary><c>swarmctl audit</c>.</summary>
internal static class AuditCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var since = new Option<string?>("--since") { Description = "show records since a timestamp (2030-01-01T12:00:00+02:00) or relative time (10m)" };
        var until = new Option<string?>("--until") { Description = "show records until a timestamp or relative time" };
        var user = new Option<string?>("--user") { Description = "only show this user's records" };
        var target = new Option<string?>("--target") { Description = "only show records whose target contains this text" };
        var denied = new Option<bool>("--denied") { Description = "only show denied requests" };
        var limit = new Option<int>("--limit") { Description = "number of newest records to show, at most 10000", DefaultValueFactory = _ => 100 };
        var command = new Command("audit", "Show the changes, exec sessions and denials that the managers have recorded") { since, until, user, target, denied, limit };
        command.SetAction(async (result, cancellationToken) =>
        {
            var now = TimeProvider.System.GetUtcNow();
            var start = result.GetValue(since) is { } first ? Timestamps.Parse(since.Name, first, now) : null;
            var request = new ListAuditRecordsRequest
            {
                Since = start,
                Until = result.GetValue(until) is { } last ? Timestamps.ParseEnd(until.Name, last, now, start) : null,
                User = result.GetValue(user) ?? "",
                Target = result.GetValue(target) ?? "",
                DeniedOnly = result.GetValue(denied),
                Limit = result.GetValue(limit),
            };
            var response = await new Audit.AuditClient(globals.Connect(result)).ListAuditRecordsAsync(request, cancellationToken: cancellationToken);
            Write(globals, result, [.. response.Records.Reverse()]);
        });
        return command;
    }

    private static void Write(GlobalOptions globals, ParseResult result, List<AuditRecord> records)
    {
        if (globals.IsJson(result))
        {
            globals.WriteJson(records);
            return;
        }

        var table = new TextTable("Time", "User", "Role", "Front end", "Action", "Target", "Outcome", "Detail");
        records.ForEach(r => table.Add(Text.Time(r.Time), r.ShownUser, r.Role, r.FrontEnd, r.Action, r.Target, r.Outcome.ToString().ToLowerInvariant(), r.Detail));
        table.WriteTo(globals.Output);
    }
}
