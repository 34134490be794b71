using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Docker;

/// <summary>
/// The name of a task's container. It is created with the task's name. With Compose's <c>container_name</c> it takes
/// that name when it starts, and gives it back when its successor starts.
/// </summary>
internal sealed class ContainerName(SwarmTask task, IContainerOperations containers)
{
    /// <summary>The label with the other name that the container may have.</summary>
    public const string Label = "com.docker.swarm.task.container-name";

    private const string TaskNameLabel = "com.docker.swarm.task.name";

    private readonly string _own = ContainerMapper.NameOf(task);
    private readonly string _wanted = WantedBy(task);
    private string? _id;

    /// <summary>Why the container does not have its <c>container_name</c>; null if it does, or has none.</summary>
    public string? Warning { get; private set; }

    /// <summary>Empty for none.</summary>
    public static string WantedBy(SwarmTask task) =>
        task.Spec.OneOff is null && !task.IsCanary() ? task.Spec.Project?.ContainerName ?? "" : "";

    /// <summary>A name or id by which the engine finds the container.</summary>
    public async Task<string> ResolveAsync(CancellationToken cancellationToken)
    {
        if (_wanted.Length > 0 && _id is null)
        {
            var filter = EngineNetworkCalls.Filter("label", $"{TaskNameLabel}={_own}");
            var parameters = new ContainersListParameters { All = true, Filters = filter };
            var listed = await Errors.TranslateAsync(
                () => containers.ListContainersAsync(parameters, cancellationToken), isRepeated: true);

            // A container of an image that was committed from this one has its labels too.
            _id = listed.FirstOrDefault(c => c.HasName(name => name == $"/{_own}" || name == $"/{_wanted}"))?.ID;
        }

        return _id ?? _own;
    }

    /// <summary>Takes the name. A failure is only a warning, because the service works without it.</summary>
    public async Task TakeAsync(CancellationToken cancellationToken)
    {
        if (_wanted.Length == 0)
        {
            return;
        }

        var id = await ResolveAsync(cancellationToken);
        try
        {
            Warning = await Errors.TranslateAsync(() => TryTakeAsync(id, cancellationToken));
        }
        catch (TaskException e) when (!e.IsTemporary)
        {
            Warning = $"container_name {_wanted} is not applied: {e.Message}";
        }
    }

    private async Task<string?> TryTakeAsync(string id, CancellationToken cancellationToken)
    {
        // The engine also finds a container whose id begins with the name.
        var holder = await containers.InspectContainerAsync(_wanted, cancellationToken).OrNullAsync();
        if (holder?.Name == $"/{_wanted}")
        {
            if (holder.ID == id)
            {
                return null;
            }

            if (FormerNameOf(holder) is not { } former)
            {
                return $"container_name {_wanted} is not applied: container {holder.ID[..12]} has that name";
            }

            await RenameAsync(holder.ID, former, cancellationToken);
        }

        await RenameAsync(id, _wanted, cancellationToken);
        return null;
    }

    // Null unless the holder is a task that has stopped, or the one that this task replaces.
    private string? FormerNameOf(ContainerInspectResponse holder)
    {
        var labels = holder.Config?.Labels;
        if (labels is null || !labels.ContainsKey(Label) || !labels.TryGetValue(TaskNameLabel, out var name))
        {
            return null;
        }

        var isSameSlot = name.StartsWith(_own[..(_own.LastIndexOf('.') + 1)], StringComparison.Ordinal);
        return isSameSlot || holder.State?.Running != true ? name : null;
    }

    private Task RenameAsync(string id, string name, CancellationToken cancellationToken) =>
        containers.RenameContainerAsync(id, new ContainerRenameParameters { NewName = name }, cancellationToken);
}
