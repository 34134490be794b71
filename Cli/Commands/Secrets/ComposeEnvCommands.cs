using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Secrets;

/// <summary><c>swarmctl compose env</c>.</summary>
internal sealed class ComposeEnvCommands(GlobalOptions globals, ProjectInput input)
{
    public Command Create() =>
        new("env", "Manage the variables that the swarm stores for the project") { Set(), Import(), List(), Remove() };

    private static Argument<string[]> Several(string name, string description) =>
        new(name) { Arity = ArgumentArity.OneOrMore, Description = description };

    private static StoredVariable Hidden(StoredVariable variable) => new(variable) { Value = "", Template = "" };

    private Command Set()
    {
        var pairs = Several("NAME=VALUE", "variables; a single NAME takes its value from standard input");
        var command = new Command("set", "Store variables for the next deployments") { pairs };
        command.SetAction(async (result, cancellationToken) =>
        {
            var given = result.GetValue(pairs)!;
            var values = given is [var name] && DotEnv.IsName(name)
                ? new() { [name] = await VariableArguments.OfInputAsync(globals, cancellationToken) }
                : VariableArguments.OfPairs(given);
            await UpdateAsync(result, new() { Values = { values } }, cancellationToken);
        });
        return command;
    }

    private Command Import()
    {
        var files = Several("FILE", "files in the format of .env, plain or encrypted with SOPS; - for standard input");
        var command = new Command("import", "Store the variables of files, and keep the other stored ones") { files };
        command.SetAction(async (result, cancellationToken) =>
        {
            var request = await VariableArguments.OfFilesAsync(globals, result.GetValue(files)!, cancellationToken);
            await UpdateAsync(result, request, cancellationToken);
        });
        return command;
    }

    private Command Remove()
    {
        var names = Several("NAME", "variables to remove");
        var command = new Command("rm", "Remove stored variables") { names };
        command.Aliases.Add("remove");
        command.SetAction((result, cancellationToken) =>
            UpdateAsync(result, new() { RemovedNames = { result.GetValue(names)! } }, cancellationToken));
        return command;
    }

    private Command List()
    {
        var quiet = new Option<bool>("--quiet", "-q") { Description = "only show the names" };
        var values = new Option<bool>("--show-values") { Description = "print the values, in the format of .env" };
        var command = new Command("ls", "List the stored variables") { quiet, values };
        command.Aliases.Add("list");
        command.SetAction(async (result, cancellationToken) =>
        {
            var request = new ListVariablesRequest { Stack = await input.ReadNameAsync(result, cancellationToken) };
            var client = Connect(result);
            var stored = (await client.ListVariablesAsync(request, cancellationToken: cancellationToken)).Variables;
            if (globals.IsJson(result))
            {
                globals.WriteJson(stored.Select(v => result.GetValue(values) ? v : Hidden(v)));
            }
            else if (result.GetValue(quiet))
            {
                await globals.Output.WriteAsync(string.Concat(stored.Select(variable => $"{variable.Name}\n")));
            }
            else if (result.GetValue(values))
            {
                var output = globals.Terminal.HasOutput ? globals.Output : globals.Output.Raw;
                await output.WriteAsync(string.Concat(stored.Select(v => DotEnv.Line(v.Name, v.Value))));
            }
            else
            {
                WriteTable(stored);
            }
        });
        return command;
    }

    private void WriteTable(IEnumerable<StoredVariable> variables)
    {
        var table = new TextTable("Name", "Updated", "User");
        foreach (var variable in variables)
        {
            table.Add(variable.Name, Text.Time(variable.UpdatedAt), variable.User);
        }

        table.WriteTo(globals.Output);
    }

    private async Task UpdateAsync(
        ParseResult result, UpdateVariablesRequest request, CancellationToken cancellationToken)
    {
        request.Stack = await input.ReadNameAsync(result, cancellationToken);
        var client = Connect(result);
        var response = await client.UpdateVariablesAsync(request, cancellationToken: cancellationToken);
        var settings = request.Values.Keys.Where(name => name.StartsWith("COMPOSE_", StringComparison.Ordinal));
        StackReport.Warn(
            globals, settings.Select(name => $"a stored {name} does not configure swarmctl; keep it in each checkout"));
        StackReport.Warn(globals, response.Warnings);
        var reach = await VariableReach.ReadAsync(input, result, request, cancellationToken);
        StackReport.Warn(globals, reach.Warnings);
        Report(result, request.Stack, response, reach.AppliesToAny);
    }

    private void Report(ParseResult result, string project, UpdateVariablesResponse response, bool applies)
    {
        if (globals.IsJson(result))
        {
            globals.WriteJson(response);
            return;
        }

        var lines = response.AddedNames.Select(name => $"Added {name}")
            .Concat(response.ChangedNames.Select(name => $"Changed {name}"))
            .Concat(response.RemovedNames.Select(name => $"Removed {name}"))
            .ToList();
        if (lines.Count == 0)
        {
            lines.Add("Nothing has changed.");
        }
        else if (applies)
        {
            lines.Add($"This applies from the next deployment of {project}.");
        }

        foreach (var line in lines)
        {
            globals.Output.WriteLine(line);
        }
    }

    private VariableControl.VariableControlClient Connect(ParseResult result) => new(globals.Connect(result));
}
