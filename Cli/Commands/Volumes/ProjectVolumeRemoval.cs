using Grpc.Core;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Removing;
using SwarmOrleans.Compose.Shipping;
using SwarmOrleans.Contracts;
using Action = SwarmOrleans.Contracts.StackChange.Types.Action;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary>
/// The <c>-v</c> of <c>compose down</c>: collects what <see cref="ProjectVolumes"/> needs, and carries out its
/// verdicts.
/// </summary>
internal sealed class ProjectVolumeRemoval(CallInvoker invoker, ProjectVolumes volumes, Config? record)
{
    private readonly LocalVolumeControl.LocalVolumeControlClient _client = new(invoker);

    public ProjectVolumes Volumes => volumes;

    /// <summary>What was removed, and what stays with its reason.</summary>
    public List<StackChange> Changes { get; } = [];

    /// <summary>Those of the changes that should have been removals.</summary>
    public List<StackChange> Failures { get; } = [];

    /// <summary>Why nodes could not be asked.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Limits the removal to the volumes with certain names, while the project stays. Null for all.</summary>
    public Predicate<string>? Scope { get; set; }

    /// <summary>Whether a removed service mounts the volume. Outside the scope, it is reported as kept.</summary>
    public Predicate<string> IsMounted { get; set; } = _ => false;

    /// <summary>Whether it is an anonymous volume of the service, now or before a renewal.</summary>
    public static bool IsAnonymousOf(Service service, string volume) =>
        volume.StartsWith($"{service.Spec.Annotations.Name}.", StringComparison.Ordinal)
        && volume.EndsWith($".{service.Id}", StringComparison.Ordinal);

    /// <summary>Reads the stack, so it has to precede its removal.</summary>
    public static async Task<ProjectVolumeRemoval> PrepareAsync(
        CallInvoker invoker, string name, Project? files, bool isNamedOnly, CancellationToken cancellationToken)
    {
        var client = new ControlRpc.ControlClient(invoker);
        var services = await StackServices.ListAsync(client, name, leaving: false, cancellationToken);
        var record = await ProjectMounts.FindRecordAsync(client, name, cancellationToken);
        var volumes = new ProjectVolumes(name, files, [.. services.Select(s => s.Spec)])
        {
            IsNamedOnly = isNamedOnly,
            Record = new MountRecord(record?.Spec.Annotations.Labels),
            Used = await UsedCopiesAsync(client, services, cancellationToken),
        };
        return new ProjectVolumeRemoval(invoker, volumes, record);
    }

    /// <param name="isStackGone">Whether all of the stack was removed.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task RunAsync(bool isStackGone, CancellationToken cancellationToken)
    {
        var request = new ListLocalVolumesRequest { Details = true };
        var listed = await _client.ListLocalVolumesAsync(request, cancellationToken: cancellationToken);
        var verdicts = volumes.Decide(listed).FindAll(verdict => IsInScope(verdict.Volume.Name));
        foreach (var verdict in verdicts)
        {
            await ApplyAsync(verdict, cancellationToken);
            AddSetAside(verdict.Volume, listed);
        }

        foreach (var shared in listed.Volumes.Where(volume => IsMounted(volume.Name) && !IsInScope(volume.Name)))
        {
            Add("volume", $"{shared.Name} on {shared.NodeName}", "another service mounts it");
        }

        if (verdicts.Exists(v => v.Fate == VolumeFate.Unknown))
        {
            Warnings.AddRange(listed.Warnings);
        }

        foreach (var name in volumes.Untracked.Where(IsInScope))
        {
            Add("volume", name, "it is not on a node's disk; run \"docker volume rm\" on the nodes that have used it");
        }

        if (record is null || Scope is not null)
        {
            return;
        }

        // Without the record, the next "up" could bind a directory in the place of its volume.
        if (verdicts.Exists(v => v.Fate == VolumeFate.KeepDirectory))
        {
            Add("config", record.Spec.Annotations.Name, "it records which directories are in volumes").Id = record.Id;
        }
        else if (!isStackGone || Failures.Count > 0)
        {
            Add("config", record.Spec.Annotations.Name, "it stays until all of the project is removed").Id = record.Id;
        }
        else
        {
            var removal = new RemoveConfigRequest { ConfigId = record.Id };
            await new ControlRpc.ControlClient(
                invoker).RemoveConfigAsync(removal, cancellationToken: cancellationToken);
            Add("config", record.Spec.Annotations.Name, "").Id = record.Id;
        }
    }

    private static async Task<HashSet<(string NodeId, string Volume)>> UsedCopiesAsync(
        ControlRpc.ControlClient client, IReadOnlyList<Service> services, CancellationToken cancellationToken)
    {
        if (services.Count == 0)
        {
            return [];
        }

        var request = new ListTasksRequest { Filters = new() { ServiceIds = { services.Select(s => s.Id) } } };
        var tasks = (await client.ListTasksAsync(request, cancellationToken: cancellationToken)).Tasks;
        return
        [
            .. from task in tasks
               where task.Status?.State is TaskState.Running or TaskState.Complete or TaskState.Failed
               from volume in LocalMounts.SourcesOf(task, node: null)
               select (task.NodeId, volume),
        ];
    }

    private void AddSetAside(LocalVolume volume, ListLocalVolumesResponse listed)
    {
        var prefix = $"{volume.Name}-aside-";
        foreach (var other in listed.Volumes)
        {
            if (other.NodeId == volume.NodeId && other.Name.StartsWith(prefix, StringComparison.Ordinal))
            {
                var reason = $"a restore has set it aside; \"swarmctl backup discard {volume.Name}\" deletes it";
                Add("volume", $"{other.Name} on {other.NodeName}", reason);
            }
        }
    }

    private bool IsInScope(string volume) => Scope?.Invoke(volume) != false;

    private async Task ApplyAsync(VolumeVerdict verdict, CancellationToken cancellationToken)
    {
        var volume = verdict.Volume;
        var name = $"{volume.Name} on {volume.NodeName}";
        try
        {
            if (verdict.Fate == VolumeFate.Remove)
            {
                var request = new LocalVolumeRequest { Volume = volume.Name, NodeId = volume.NodeId };
                await _client.RemoveLocalVolumeAsync(request, cancellationToken: cancellationToken);
            }

            var change = Add("volume", name, verdict.Reason);
            if (verdict.Fate == VolumeFate.Unknown)
            {
                Failures.Add(change);
            }
        }
        catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
        {
            var reason = e.Status.Detail.Length > 0 ? e.Status.Detail : e.StatusCode.ToString();
            Failures.Add(Add("volume", name, reason));
        }
    }

    private StackChange Add(string kind, string name, string reason)
    {
        var action = reason.Length > 0 ? Action.Keep : Action.Remove;
        var change = new StackChange { Action = action, Kind = kind, Name = name, Reason = reason };
        Changes.Add(change);
        return change;
    }
}
