using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Orchestration.Volumes;

namespace SwarmOrleans.Orchestration.Images;

/// <summary>In a stop-first update, has the node of a running task pull the new image before that task stops (UPD-20).</summary>
internal sealed class PrefetchStep(Workspace work, UpdateConfig config)
{
    private bool? _hasNoNode;

    private TaskSpec Next => work.Service.Spec.Task;

    private NodeFit Fit => field ??= new NodeFit(work);

    /// <summary>Withdraws the requests that no longer precede a replacement.</summary>
    public static void DropStale(Workspace work)
    {
        foreach (var task in work.Tasks)
        {
            if (task.Prefetch is not { } request || !task.IsWanted())
            {
                continue;
            }

            // The answer about a database holds for one spec only.
            var isOfOtherSpec = work.Progress.Update?.SpecVersion != work.SpecVersion
                && NeedsCheck(work, task);
            if (request.Image != work.Service.Spec.Task?.Container?.Image || !work.IsDirty(task) || isOfOtherSpec)
            {
                work.Edit(task).Prefetch = null;
            }
        }
    }

    /// <summary>Withdraws all requests, so that a resumed update does not read an earlier failure as its own.</summary>
    public static void DropAll(Workspace work)
    {
        foreach (var task in work.Tasks.Where(task => task.Prefetch is not null && task.IsWanted()).ToList())
        {
            work.Edit(task).Prefetch = null;
        }
    }

    /// <summary>The task runs an earlier image, and no node could run its replacement with an image of the store.</summary>
    public bool IsIrreplaceable(SwarmTask task) =>
        SwarmImage.IsNamedBy(Next?.Container?.Image) && IsRunning(task) && task.Spec.Container?.Image != Next!.Container!.Image
        && (_hasNoNode ??= !work.Nodes.Any(node => !TaskFacts.IsInvalid(node) && Fit.MatchesPlacement(node) && Fit.IsEquipped(node)));

    /// <summary>Requests the pull if the slot needs one, and tells how far it is.</summary>
    public Prefetch Advance(SlotView slot)
    {
        if (Array.Find(slot.Updatable, IsIrreplaceable) is { } last)
        {
            return new Prefetch(PrefetchState.Unrunnable, last.Id, Error: DescribeNoNode());
        }

        if (TaskToProtect(slot) is not { } task || work.NodeOf(task) is not { } node)
        {
            return default;
        }

        return TaskFacts.IsOpen(node) && node.RunsSwarmd() && !node.Description.RunsProcesses()
            && Fit.MatchesPlacement(node) && Fit.IsEquipped(node)
            ? Follow(task, node)
            : default;
    }

    private static bool NeedsCheck(Workspace work, SwarmTask task) =>
        DatabaseSuccessors.NeedsCheck(work, task) || LostDataWaits.NeedsCheck(work, task);

    private static bool IsRunning(SwarmTask task) => task.IsWanted() && task.Observed() == TaskState.Running;

    private string DescribeNoNode() => work.Nodes.FirstOrDefault(node => !TaskFacts.IsInvalid(node) && Fit.MatchesPlacement(node)) is { } node
        ? $"no node can run image {Next.Container.Image}; node {node.DisplayName()}: {Fit.MissingFeature(node)}"
        : $"no node has the platform {string.Join(" or ", Next.Placement?.Platforms.Select(p => $"{p.Os}/{p.Architecture}") ?? [])} of image {Next.Container.Image}, is available and meets the constraints";

    // A forced update is how users roll out a tag that has moved.
    private bool MayChangeImage(SwarmTask task) => task.Spec.Container?.Image != Next.Container.Image
        || (task.Spec.ForceUpdate != Next.ForceUpdate && Next.Container.PullPolicy != ContainerSpec.Types.PullPolicy.Missing && ImageReference.TryParse(Next.Container.Image)?.IsPinned == false);

    private SwarmTask? TaskToProtect(SlotView slot)
    {
        var task = slot.Updatable is [var only] ? work.Find(only.Id) : null;
        if (Next?.Container is null || task is null || !IsRunning(task))
        {
            return null;
        }

        var pullsFirst = config.Order != UpdateConfig.Types.UpdateOrder.StartFirst
            && Next.Container.PullPolicy != ContainerSpec.Types.PullPolicy.Never
            && MayChangeImage(task);
        return pullsFirst || NeedsCheck(work, task) ? task : null;
    }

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
        else if (task.Status.RefusesSuccessor)
        {
            return new Prefetch(PrefetchState.Refused, task.Id, Error: error);
        }
        else if (LostDataWaits.RefusalOf(work, task) is { } refusal)
        {
            return new Prefetch(PrefetchState.Refused, task.Id, Error: refusal);
        }

        // A forced update is also how users rebalance, so its tasks prefer no node.
        work.Edit(task).Prefetch = null;
        return error.Length > 0
            ? new Prefetch(PrefetchState.Failed, task.Id, Error: $"node {node.DisplayName()}: {error}")
            : new Prefetch(PrefetchState.Done, task.Id, task.Spec.ForceUpdate == Next.ForceUpdate && SpreadsAlike(task.Spec.Placement) ? node.Id : "");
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

    /// <summary>The replacement could not open the task's database.</summary>
    Refused,
}

/// <summary>The progress of a slot's pull.</summary>
/// <param name="State">How far it is.</param>
/// <param name="TaskId">The task that keeps running meanwhile.</param>
/// <param name="NodeId">The node that the replacement should prefer; empty for none.</param>
/// <param name="Error">Why it failed.</param>
internal readonly record struct Prefetch(PrefetchState State, string? TaskId, string? NodeId = null, string? Error = null);
