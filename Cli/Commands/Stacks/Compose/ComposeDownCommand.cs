using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Commands.Volumes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Removing;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary><c>swarmctl compose down</c>.</summary>
internal sealed class ComposeDownCommand(GlobalOptions globals, ProjectInput input)
{
    private const string OrphansHelp =
        "let --volumes delete volumes that services outside the files mount too; those services are always removed";

    private readonly Argument<string[]> _services = ProjectInput.ServicesArgument();
    private readonly SecondsFlag _timeout = SecondsFlag.StopTimeout();
    private readonly Option<bool> _volumes = new("--volumes", "-v") { Description = "also delete the project's volumes and saved logs on all nodes; external volumes and the data of bind mounts are kept" };
    private readonly Option<bool> _orphans = new("--remove-orphans") { Description = OrphansHelp };

    private readonly Option<string?> _environment = new("--environment")
    {
        Description = "fail if the stack belongs to another environment than this",
    };

    public Command Create()
    {
        const string Description =
            "Remove the project, or the named services, in reverse dependency order; volumes are kept";
        var command = new Command("down", Description) { _services, _volumes, _orphans, _timeout, _environment };
        command.SetAction(RunAsync);
        return command;
    }

    /// <summary>Prints what a removal has done.</summary>
    /// <exception cref="CommandException">There are failures among the changes.</exception>
    public static void Report(
        GlobalOptions globals, ParseResult result, List<StackChange> changes, List<StackChange> failures, string ifNone)
    {
        var lines = changes.Select(StackReport.RemovalLine).DefaultIfEmpty(ifNone);
        globals.WriteResult(result, new RemoveStackResponse { Changes = { changes } }, string.Join('\n', lines));
        if (failures.Count > 0)
        {
            var kept = failures.Select(change => $"{change.Kind} {change.Name}");
            throw new CommandException($"cannot remove {string.Join(", ", kept)}");
        }
    }

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var named = await input.KeysAsync(result, _services, cancellationToken);
        var timeout = _timeout.Read(result);
        if (named.Length > 0 && result.GetValue(_orphans))
        {
            throw new CommandException("--remove-orphans applies to the whole project; name no services");
        }

        var project = await ReadAsync(result, named, cancellationToken);
        var environment = result.GetValue(_environment) ?? project.Files?.Stack.Environment ?? "";
        await ProjectEnvironment.RequireAsync(globals, result, project.Name, environment, cancellationToken);
        var selected = named.Length == 0 ? project.Services.ToList() : [.. project.Select(named)];
        var volumes = await PrepareVolumesAsync(result, project, named, selected, cancellationToken);
        if (timeout is not null)
        {
            var stoppable = selected.Where(state => !Revivals.IsJob(state.Service.Spec));
            var busyJobs = selected.Except(stoppable).Where(state => state.OnNodes.Any());
            StackReport.Warn(globals, busyJobs.Select(job => $"{job.Name} is a job, and keeps its stop grace period"));
            var actions = new ServiceActions(globals, result, timeout);
            await actions.StopAsync(stoppable, project.Services, cancellationToken);
        }

        var removal = new OrderedRemoval(globals, result, project) { DeletesVolumes = volumes is not null };
        var changes = await removal.RemoveServicesAsync(selected, cancellationToken);
        if (selected.Count == project.Services.Count)
        {
            changes.AddRange(await removal.RemoveStackAsync(cancellationToken));
        }

        var failures = changes.FindAll(change => change.Reason.Length > 0);
        if (volumes is not null)
        {
            await volumes.RunAsync(isStackGone: failures.Count == 0, cancellationToken);
            var forgotten = new ForgetDataRequest { Name = project.Name };
            forgotten.Services.AddRange(named.Select(key => ProjectNames.Service(project.Name, key)));
            await new StackMemory(globals.Connect(result)).ForgetDataAsync(forgotten, cancellationToken);
            changes.AddRange(volumes.Changes);
            failures.AddRange(volumes.Failures);
            StackReport.Warn(globals, volumes.Warnings);
            if (await DeleteLogsAsync(result, project.Name, named, cancellationToken) is { } kept)
            {
                changes.Add(kept);
                failures.Add(kept);
            }
        }

        var subject = named.Length == 0 ? $"Project {project.Name}" : $"Service {string.Join(", ", named)}";
        Report(globals, result, changes, failures, $"{subject} is not deployed.");
    }

    /// <returns>The failure; null for none.</returns>
    private async Task<StackChange?> DeleteLogsAsync(
        ParseResult result, string project, string[] named, CancellationToken cancellationToken)
    {
        var request = new DeleteSavedLogsRequest { Stack = project };
        request.ServiceNames.AddRange(named.Select(key => ProjectNames.Service(project, key)));
        try
        {
            var client = new SwarmHistory.SwarmHistoryClient(globals.Connect(result));
            await client.DeleteSavedLogsAsync(request, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
        {
            const StackChange.Types.Action Keep = StackChange.Types.Action.Keep;
            return new StackChange { Action = Keep, Kind = "saved logs of", Name = project, Reason = e.Status.Detail };
        }

        return null;
    }

    private async Task<DeployedProject> ReadAsync(
        ParseResult result, string[] named, CancellationToken cancellationToken)
    {
        // The files say which volumes are the project's: one that it once created may be external by now.
        var needsFiles = result.GetValue(_volumes) && input.HasFiles(result);
        if (named.Length > 0 && !needsFiles)
        {
            return await DeployedProject.ReadAsync(globals, input, result, named, cancellationToken);
        }

        var reader = needsFiles ? await input.OpenAsync(result, [], cancellationToken) : null;
        var files = reader?.Read(readsContent: false);
        if (files is not null && named.Intersect(files.Services.All).Except(files.Services.Enabled).Any())
        {
            // Naming a service enables its profile.
            var enabled = named.Intersect(files.Services.All).Union(files.Services.Enabled);
            files = reader!.Naming([.. enabled]).Read(readsContent: false);
        }

        var name = files?.Name ?? await input.ReadNameAsync(result, cancellationToken);
        var services = await StackState.ReadAsync(globals.Connect(result), name, cancellationToken);
        return new DeployedProject(name, services, files);
    }

    private async Task<ProjectVolumeRemoval?> PrepareVolumesAsync(
        ParseResult result,
        DeployedProject project,
        string[] named,
        List<ServiceState> selected,
        CancellationToken cancellationToken)
    {
        if (!result.GetValue(_volumes))
        {
            return null;
        }

        var removal = await ProjectVolumeRemoval.PrepareAsync(
            globals.Connect(result), project.Name, project.Files, input.IsNamedOnly(result), cancellationToken);
        if (named.Length == 0)
        {
            removal.Volumes.SparesOrphans = !result.GetValue(_orphans) && !input.IsNamedOnly(result);
            return removal;
        }

        // Only the volumes that no other service mounts, deployed or not.
        var names = selected.Select(state => state.Name)
            .Concat(named.Select(key => ProjectNames.Service(project.Name, key)))
            .ToHashSet(StringComparer.Ordinal);
        var specs = project.Services.Select(state => state.Service.Spec).Concat(project.Files?.Stack.Services ?? []);
        var isLeaving = specs.ToLookup(spec => names.Contains(spec.Annotations.Name));
        var own = MountedVolume.Of(isLeaving[true]);
        var others = MountedVolume.Of(isLeaving[false]);
        removal.IsMounted = volume => own.Exists(mount => mount.Matches(volume));
        removal.Scope = volume => selected.Exists(state => ProjectVolumeRemoval.IsAnonymousOf(state.Service, volume))
            || (own.Exists(mount => mount.Matches(volume)) && !others.Exists(mount => mount.Matches(volume)));
        return removal;
    }
}
