using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Releases;

/// <summary><c>swarmctl compose history</c> and <c>stack history</c>.</summary>
internal sealed class HistoryCommand(GlobalOptions globals, ProjectInput? project = null)
{
    private readonly StackArgument _stack = new(project);
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "only show the numbers" };

    public Command Create()
    {
        var command = new Command("history", $"List the releases of a {_stack.Noun}, oldest first") { _quiet };
        _stack.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var name = (await _stack.ReadAsync(result, cancellationToken)).Name;
        var releases = await ListAsync(result, name, cancellationToken);
        if (releases.Count == 0)
        {
            var client = globals.Client(result);
            if (await StackServices.ListAsync(client, name, leaving: false, cancellationToken) is [])
            {
                throw new CommandException($"{_stack.Noun} {name} is not deployed");
            }
        }

        if (globals.IsJson(result))
        {
            globals.WriteJson(releases);
        }
        else if (result.GetValue(_quiet))
        {
            releases.ForEach(release => globals.Output.WriteLine($"{release.Number}"));
        }
        else
        {
            var table = new TextTable(
                "Release", "Started", "User", "Outcome", "Changed", "Commit", "Message", "Reason")
            {
                Optional = ["User"],
            };
            releases.ForEach(release => table.Add(ReleaseTexts.Row(release)));
            table.WriteTo(globals.Output);
        }
    }

    private async Task<List<Release>> ListAsync(ParseResult result, string name, CancellationToken cancellationToken)
    {
        var client = new ReleaseControl.ReleaseControlClient(globals.Connect(result));
        var request = new ListReleasesRequest { Stack = name };
        return [.. (await client.ListReleasesAsync(request, cancellationToken: cancellationToken)).Releases];
    }
}
