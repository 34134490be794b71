using System.CommandLine;
using SwarmOrleans.Cli.Commands.Releases;
using SwarmOrleans.Cli.Commands.Volumes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary><c>swarmctl stack deploy</c>.</summary>
internal static class StackDeployCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var name = new Argument<string>("STACK");
        var input = new StackInput();
        var stored = new StoredVariableInput(globals);
        var prune = new Option<bool>("--prune") { Description = "remove services that are no longer in the stack files" };
        var deployment = new StackDeployment(globals, resolveImage: "never");
        var wait = new StackWaitFlags();
        var message = NoteFlag.Create();
        var command = new Command("deploy", "Deploy a new stack or update an existing one") { name, prune, message };
        command.Aliases.Add("up");
        input.AddTo(command);
        command.Add(stored.Priority);
        deployment.AddTo(command);
        wait.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            wait.Validate(result);
            var note = message.Read(result);
            var source = await input.ReadAsync(globals, result, cancellationToken);
            var variables = await stored.AddAsync(result, result.GetValue(name)!, source.Variables, cancellationToken);
            var stack = (source with { Variables = variables }).Read(globals, result.GetValue(name)!);
            var beginning = await deployment.BeginAsync(result, result.GetValue(name)!, cancellationToken);
            StackReport.Warn(globals, await ExternalVolumes.FindMissingAsync(globals.Connect(result), stack, cancellationToken));
            var request = await deployment.RequestAsync(result, result.GetValue(name)!, stack, cancellationToken);
            await ProjectEnvironment.RequireAsync(globals, result, request.Name, stack.Environment, cancellationToken);
            request.Beginning = beginning;
            request.Prune = result.GetValue(prune);
            note.GitCommit = await NoteFlag.CommitOfAsync(source.Contents[0].File, cancellationToken);
            request.Note = note;
            var scope = new StackScope(request.Name, IsProject: false);
            var response = await deployment.SendAsync(result, scope, request, stack, cancellationToken);
            deployment.Report(result, request, response);
            if (request.DryRun)
            {
                return StackPlans.StatusOfPlan(response);
            }

            var services = StackPlans.ServicesOf(response);
            var outcome = new DeploymentWait(globals, result, scope, response);
            outcome.Announce();
            message.WarnIfLost(globals, result, response);
            await wait.WaitAsync(globals, result, outcome, services, cancellationToken);
            return 0;
        });
        return command;
    }
}
