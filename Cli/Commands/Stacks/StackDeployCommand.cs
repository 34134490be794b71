using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Registries;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;
using Action = SwarmOrleans.Contracts.StackChange.Types.Action;
using StacksRpc = SwarmOrleans.Contracts.Stacks;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary><c>swarmctl stack deploy</c>.</summary>
internal static class StackDeployCommand
{
    // As scripts expect of a plan.
    private const int HasChanges = 2;

    public static Command Create(GlobalOptions globals)
    {
        var name = new Argument<string>("STACK");
        var input = new StackInput();
        var prune = new Option<bool>("--prune") { Description = "remove services that are no longer in the stack files" };
        var dryRun = new Option<bool>("--dry-run") { Description = "show the changes without applying them; exits with status 2 if there are any" };
        var login = new Option<bool>("--with-registry-auth") { Description = "send the registry credentials from \"docker login\" to the nodes" };
        var resolve = new Option<string>("--resolve-image") { Description = "when to query the registry and pin images to their digests: never, changed or always", DefaultValueFactory = _ => "never" };
        resolve.AcceptOnlyFromAmong("never", "changed", "always");
        var wait = new StackWaitFlags();
        var command = new Command("deploy", "Deploy a new stack or update an existing one") { name, prune, dryRun, login, resolve };
        command.Aliases.Add("up");
        input.AddTo(command);
        wait.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var (request, locations) = await ReadAsync(globals, result, input, result.GetValue(name)!, cancellationToken);
            request.Prune = result.GetValue(prune);
            request.DryRun = result.GetValue(dryRun);
            request.ResolveImage = Enum.Parse<DeployStackRequest.Types.ResolveImage>(result.GetValue(resolve)!, ignoreCase: true);
            if (result.GetValue(login))
            {
                await AddRegistryAuthAsync(request, cancellationToken);
            }

            await CapabilityCheck.RequireAsync(globals.Client(result), request.Services.SelectMany(s => CapabilityCheck.NeededFor(null, s)), cancellationToken);
            var response = await DeployAsync(new StacksRpc.StacksClient(globals.Connect(result)), request, locations, cancellationToken);
            foreach (var warning in response.Warnings)
            {
                await globals.Error.WriteLineAsync($"Warning: {warning}");
            }

            if (globals.IsJson(result))
            {
                globals.WriteJson(response);
            }
            else
            {
                Write(globals.Output, response, request.DryRun);
            }

            if (request.DryRun)
            {
                return response.Changes.Any(c => c.Action != Action.Keep) ? HasChanges : 0;
            }

            var services = response.Changes.Where(c => c.Kind == "service" && c.Action is Action.Create or Action.Update).Select(c => c.Id).ToList();
            await wait.WaitAsync(globals, result, request.Name, services, cancellationToken);
            return 0;
        });
        return command;
    }

    // Prefixes a manager's error with the object's source location.
    private static async Task<DeployStackResponse> DeployAsync(
        StacksRpc.StacksClient client, DeployStackRequest request, IReadOnlyDictionary<string, SourceLocation> locations, CancellationToken cancellationToken)
    {
        try
        {
            return await client.DeployStackAsync(request, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (locations.GetValueOrDefault(SubjectOf(e)) is { } location)
        {
            throw new CommandException($"{location}: {e.Status.Detail}");
        }
    }

    // Managers of earlier releases name the object only at the start of the message.
    private static string SubjectOf(RpcException error) => ErrorInfo.Of(error)?.Subject ?? error.Status.Detail.Split(": ")[0];

    private static async Task<(DeployStackRequest Request, IReadOnlyDictionary<string, SourceLocation> Locations)> ReadAsync(
        GlobalOptions globals, ParseResult result, StackInput input, string name, CancellationToken cancellationToken)
    {
        var source = await input.ReadAsync(globals, result, cancellationToken);
        try
        {
            var reader = new StackReader(name, new StackFiles(), source.ValueOf);
            var stack = reader.Read(source.Contents);
            source.Report(globals.Error, reader.UsedVariables);
            if (stack.IgnoredKeys.Count > 0)
            {
                await globals.Error.WriteLineAsync($"Warning: ignoring unsupported options: {string.Join(", ", stack.IgnoredKeys)}");
            }

            if (reader.MissingVariables.Count > 0)
            {
                await globals.Error.WriteLineAsync($"Warning: unset variables default to an empty string: {string.Join(", ", reader.MissingVariables.Order(StringComparer.Ordinal))}");
            }

            foreach (var note in stack.Notes)
            {
                await globals.Error.WriteLineAsync($"Warning: {note}");
            }

            var request = new DeployStackRequest
            {
                Name = name,
                Networks = { stack.Networks.Select(n => n.Spec).OfType<NetworkSpec>() },
                Secrets = { stack.Secrets.Select(s => s.Spec).OfType<SecretSpec>() },
                Configs = { stack.Configs.Select(c => c.Spec).OfType<ConfigSpec>() },
                Services = { stack.Services },
            };
            return (request, stack.Locations);
        }
        catch (StackFileException e)
        {
            throw new CommandException(e.Message);
        }
    }

    private static async Task AddRegistryAuthAsync(DeployStackRequest request, CancellationToken cancellationToken)
    {
        var credentials = RegistryCredentials.OfUser();
        foreach (var container in request.Services.Select(s => s.Task.Container))
        {
            if (await credentials.FindAsync(container.Image, cancellationToken) is { } found)
            {
                container.PullOptions = new ContainerSpec.Types.PullOptions { RegistryAuth = found };
            }
        }
    }

    private static void Write(TextWriter output, DeployStackResponse response, bool isDryRun)
    {
        var changes = response.Changes.Where(c => c.Action != Action.Keep).ToList();
        if (changes.Count == 0)
        {
            output.WriteLine("Nothing has changed.");
        }

        foreach (var change in changes)
        {
            var what = change is { Action: Action.Update, Kind: not "service" } ? $"labels of {change.Kind}" : change.Kind;
            output.WriteLine($"{Verb(change.Action, isDryRun)} {what} {change.Name}");
            if (change is { OldSpec: not null, NewSpec: not null })
            {
                foreach (var line in SpecDifference.Of(change.OldSpec, change.NewSpec))
                {
                    output.WriteLine($"  {line}");
                }
            }

            if (DockerSocketMount.IsNewAccess(change.OldSpec, change.NewSpec))
            {
                output.WriteLine($"  new access: {DockerSocketMount.Notice}");
            }

            if (change.Plan is { } plan)
            {
                var replaced = plan.Steps.SelectMany(s => s.Changes).Count(c => c.Action == PlannedChange.Types.Action.Replace);
                var more = plan.CutShort.Length > 0 ? $"; {plan.CutShort}" : "";
                output.WriteLine($"  tasks: {plan.Starts - (ulong)replaced} would start, {replaced} be replaced, {plan.Stops - (ulong)replaced} stop, {plan.Stays} stay{more}");
            }
        }
    }

    private static string Verb(Action action, bool isDryRun) => (action, isDryRun) switch
    {
        (Action.Create, true) => "Would create",
        (Action.Create, false) => "Created",
        (Action.Update, true) => "Would change",
        (Action.Update, false) => "Changed",
        (_, true) => "Would remove",
        _ => "Removed",
    };
}
