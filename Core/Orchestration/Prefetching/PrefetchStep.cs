using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;

namespace SwarmOrleans.Orchestration;

/// <summary>In a stop-first update, has the node of a running task pull the new image before that task stops (UPD-20).</summary>
internal sealed class PrefetchStep(Workspace work, UpdateConfig config)
{
    private TaskSpec Next => work.Service.Spec.Task;

    private NodeFit Fit => field ??= new NodeFit(work);

    /// <summary>Withdraws the requests for images that the service no longer names.</summary>
    public static void DropStale(Workspace work)
    {
        foreach (var task in work.Tasks)
        {
            if (task.Prefetch is { } request && task.IsWanted() && request.Image != work.Service.Spec.Task?.Container?.Image)
            {
                work.Edit(task).Prefetch = null;
            }
        }
    }

    /// <summary>Requests the pull if the slot needs one, and tells how far it is.</summary>
    public Prefetch Advance(SlotView slot)
    {
        if (TaskToProtect(slot) is not { } task || work.NodeOf(task) is not { } node)
        {
            return default;
        }

        if (!Fit.MatchesPlacement(node) && SwarmImage.IsNamedBy(Next.Container.Image) && Next.Placement?.Platforms is [var platform] && !work.Nodes.Any(PlatformSet.Of(Next).Matches))
        {
            return new Prefetch(PrefetchState.Unrunnable, task.Id, Error: $"no node has the platform {platform.Os}/{platform.Architecture} of image {Next.Container.Image}");
        }

        return TaskFacts.IsOpen(node) && NodeCapabilities.ImagePrefetch.IsSupportedBy(node) && !node.Description.RunsProcesses()
            && Fit.MatchesPlacement(node) && Fit.IsEquipped(node) && work.ManagersPrefetch
            ? Follow(task, node)
            : default;
    }

    private SwarmTask? TaskToProtect(SlotView slot) =>
        config.Order != UpdateConfig.Types.UpdateOrder.StartFirst && Next?.Container is { PullPolicy: not ContainerSpec.Types.PullPolicy.Never } container
        && slot.Updatable is [var only] && work.Find(only.Id) is { } task && task.IsWanted() && task.Observed() == TaskState.Running && task.Spec.Container?.Image != container.Image
            ? task
            : null;

    private Prefetch Follow(SwarmTask task, Node node)
    {
        var request = task.Prefetch ?? Request(task);
        var error = task.Status.PrefetchError;
        if (!request.RequestedAt.Equals(task.Status.PrefetchedFor))
        {
            var deadline = config.ProgressDeadline.Or(TimeSpan.Zero);
            if (deadline <= TimeSpan.Zero)
            {
                return new Prefetch(PrefetchState.Pulling, task.Id);
            }

            if (request.RequestedAt.ToDateTimeOffset() + deadline is var due && due > work.Now)
            {
                work.Wake(due);
                return new Prefetch(PrefetchState.Pulling, task.Id);
            }

            error = $"image {request.Image} was not pulled within the progress deadline";
        }

        work.Edit(task).Prefetch = null;
        return error.Length > 0
            ? new Prefetch(PrefetchState.Failed, task.Id, Error: $"node {node.DisplayName()}: {error}")
            : new Prefetch(PrefetchState.Done, task.Id, SpreadsAlike(task.Spec.Placement) ? node.Id : "");
    }

    // The answer to an earlier request must not pass for this one's.
    private ImagePrefetch Request(SwarmTask task) => work.Edit(task).Prefetch = new ImagePrefetch
    {
        Image = Next.Container.Image,
        RequestedAt = work.Timestamp.Equals(task.Status.PrefetchedFor) ? Google.Protobuf.WellKnownTypes.Timestamp.FromDateTimeOffset(work.Now.AddTicks(1)) : work.Timestamp,
    };

    private bool SpreadsAlike(Placement? old) =>
        (old?.Strategy ?? default) == (Next.Placement?.Strategy ?? default) && (old?.Preferences ?? []).Equals(Next.Placement?.Preferences ?? []);
}

internal enum PrefetchState
{
    /// <summary>The slot can be updated: its node has the image, or no pull is needed.</summary>
    Done,
    Pulling,
    Failed,

    /// <summary>No node can run the image, so no slot can be updated.</summary>
    Unrunnable,
}

/// <summary>The progress of a slot's pull.</summary>
/// <param name="State">How far it is.</param>
/// <param name="TaskId">The task that keeps running meanwhile.</param>
/// <param name="NodeId">The node that the replacement should prefer; empty for none.</param>
/// <param name="Error">Why it failed.</param>
internal readonly record struct Prefetch(PrefetchState State, string? TaskId, string? NodeId = null, string? Error = null);
