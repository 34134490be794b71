using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;
using Action = SwarmOrleans.Contracts.StackChange.Types.Action;

namespace SwarmOrleans.Cli.Commands.Releases;

/// <summary><c>swarmctl compose rollback</c> and <c>stack rollback</c>.</summary>
internal sealed class RollbackCommand(GlobalOptions globals, ProjectInput? project = null)
{
    private readonly StackArgument _stack = new(project);
    private readonly Argument<string?> _number = new("RELEASE")
    {
        Description =
            "number from \"history\"; by default the last release that succeeded, other than the deployed one",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<bool> _dryRun = StackPlans.DryRunFlag();
    private readonly Option<bool> _showValues = DifferenceStyle.ShowValuesFlag();
    private readonly NoteFlag _note = NoteFlag.Create();
    private readonly StackWaitFlags _wait = new();

    public Command Create()
    {
        var description = $"Roll a {_stack.Noun} back to an earlier release; no migration is run or undone";
        var command = new Command("rollback", description) { _dryRun, _showValues, _note };
        _stack.AddTo(command);
        command.Add(_number);
        _wait.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    // A migration that the rollback leaves alone may well have failed.
    private static List<StackChange> AwaitedServices(DeployStackResponse response, List<Service> deployed)
    {
        var specs = response.Changes.SelectMany(change => new[] { change.OldSpec, change.NewSpec });
        var migrations = StackWait.JobsAmong(specs.OfType<ServiceSpec>()).ToHashSet(StringComparer.Ordinal);
        var released = response.Release?.Services.Select(entry => entry.ServiceId).ToList() ?? [];
        var services = StackPlans.ServicesOf(response);
        services.RemoveAll(change => IsLeftAlone(change) && !released.Contains(change.Id));

        // The rollback does not start these.
        var settled = response.Release?.Services.Where(entry => entry.Outcome == Release.Types.Outcome.Succeeded) ?? [];
        services.RemoveAll(change => settled.Any(entry => entry.ServiceId == change.Id));
        services.RemoveAll(change => !released.Contains(change.Id) && deployed.Exists(s => IsStopped(s, change)));
        return services;

        static bool IsStopped(Service service, StackChange change) =>
            service.Id == change.Id && service.IsStopped() && service.PendingStart is null;

        bool IsLeftAlone(StackChange change) =>
            change.Action == Action.Keep && (change.Note.Length > 0 || migrations.Contains(change.Name));
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        _wait.Validate(result);
        var stack = await _stack.ReadAsync(result, cancellationToken);
        var request = new RollBackStackRequest
        {
            Name = stack.Name,
            Number = ReadNumber(result),
            DryRun = result.GetValue(_dryRun),
            Note = _note.Read(result),
        };
        var client = new ReleaseControl.ReleaseControlClient(globals.Connect(result));
        var response = await WaitGuard.SendAsync(
            () => client.RollBackStackAsync(request, cancellationToken: cancellationToken).ResponseAsync,
            stack.Command("history"),
            cancellationToken);
        Report(result, response, request.DryRun);
        if (request.DryRun)
        {
            return StackPlans.StatusOfPlan(response);
        }

        var wait = new DeploymentWait(globals, result, stack, response);
        wait.Announce();
        _note.WarnIfLost(globals, result, response);
        List<Service> deployed = [];
        await wait.GuardAsync(ListAsync, cancellationToken);
        await _wait.WaitAsync(globals, result, wait, AwaitedServices(response, deployed), cancellationToken);
        return 0;

        async Task ListAsync() =>
            deployed = [.. await StackServices.ListAsync(globals.Client(result), stack.Name, false, cancellationToken)];
    }

    private ulong ReadNumber(ParseResult result)
    {
        if (result.GetValue(_number) is not { } text)
        {
            return 0;
        }

        var number = Quantities.Whole("RELEASE", text);
        if (number == 0)
        {
            throw new CommandException("RELEASE: releases are numbered from 1");
        }

        return number;
    }

    private void Report(ParseResult result, DeployStackResponse response, bool isDryRun)
    {
        StackReport.Warn(globals, response.Warnings);
        if (globals.IsJson(result))
        {
            globals.WriteJson(response);
            return;
        }

        globals.Output.WriteLine($"{(isDryRun ? "Would roll" : "Rolling")} back to release {response.RollbackTo}.");
        var style = new DifferenceStyle(result.GetValue(_showValues), globals.ShowsDigests(result));
        StackReport.Write(globals.Output, response, isDryRun, style);
    }
}
