using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Nodes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Nodes;

/// <summary>What a retirement does next.</summary>
internal enum RetirementAction
{
    Wait,
    Move,
    Drain,
    Demote,
    Fail,

    /// <summary>The rest needs ssh.</summary>
    Leave,
}

/// <summary>A step, with its note for the user and the volume of a move.</summary>
internal sealed record RetirementStep(RetirementAction Action, string Note, LocalVolume? Volume = null);

/// <summary>Derives a retirement's next step from the store alone, so any manager can go on (NOD-7). Pure.</summary>
internal static class RetirementSteps
{
    // Each attempt stops the volume's tasks.
    private const int MaxFailedMoves = 3;

    public static RetirementStep Next(StoreView view, Node node, GroupHealth group, DateTimeOffset now)
    {
        if (FailureOf(view, node) is { } failure)
        {
            return new(RetirementAction.Fail, failure);
        }

        if (MaintenanceChecks.WorkOnData(view, node).FirstOrDefault() is { } work)
        {
            return Wait(work);
        }

        // Volumes move first, so that the drain separates no task from its data.
        var ties = new NodeTies(view, node);
        if (ties.Movable is [var volume, ..])
        {
            return new(RetirementAction.Move, $"moving volume {volume.Name}", volume);
        }

        if (!node.IsDrained())
        {
            return ties.Unaccepted(node.Retirement).FirstOrDefault() is { } tie
                ? Wait($"it is not drained yet, because then {tie}")
                : new(RetirementAction.Drain, "draining");
        }

        if ((RemainingTaskOf(view, node, now) ?? ShortfallOf(view, node, now)) is { } unfinished)
        {
            return Wait(unfinished);
        }

        if (ties.Unaccepted(node.Retirement).FirstOrDefault() is { } left)
        {
            return Wait(left);
        }

        if (SpoolOn(view, node) is { } spool)
        {
            return Wait(spool);
        }

        if (node.Spec.DesiredRole == NodeRole.Manager)
        {
            return MaintenanceChecks.DemotionError(view, node, group) is { } error
                ? Wait(error)
                : new(RetirementAction.Demote, "demoting");
        }

        var isMember = node.Role == NodeRole.Manager || view.Find<Manager>(node.Id) is not null;
        return isMember ? Wait("demoting") : new(RetirementAction.Leave, "it can leave the swarm");
    }

    /// <summary>The node after a step.</summary>
    public static Node Apply(StoreView view, Node node, RetirementStep step, DateTimeOffset now)
    {
        var next = node.Clone();
        next.Retirement.Note = step.Note;
        next.Retirement.HasFailed = step.Action == RetirementAction.Fail;
        next.Retirement.CanLeave = step.Action == RetirementAction.Leave;
        if (step.Action == RetirementAction.Drain)
        {
            next.Spec.Availability = NodeSpec.Types.Availability.Drain;
            next.Spec.ForceDrain = false;
            NoteServing(view, next, now);
        }
        else if (step.Action == RetirementAction.Demote)
        {
            next.Spec.DesiredRole = NodeRole.Worker;
        }

        return next;
    }

    /// <summary>Records in a clone of the node what has to serve elsewhere in the end.</summary>
    public static void NoteServing(StoreView view, Node next, DateTimeOffset now)
    {
        var retirement = next.Retirement;
        foreach (var service in MaintenanceChecks.ServicesOn(view, next))
        {
            if (service.IsReplicated() && !retirement.Abandoned.Contains(service.Id))
            {
                retirement.Serving[service.Id] = ServingReplicas.Count(view.Assess(service, now));
            }
        }
    }

    /// <summary>The moves from a node that have ended, or are being rolled back.</summary>
    public static IEnumerable<VolumeOperation> DecidedMovesOf(StoreView view, Node node) => view.All<VolumeOperation>()
        .Where(move => move.Type == VolumeOperation.Types.Type.Move && move.SourceNodeId == node.Id)
        .Where(move => move.Phase == VolumeOperation.Types.Phase.Done || move.Error.Length > 0);

    private static RetirementStep Wait(string note) => new(RetirementAction.Wait, note);

    private static string? SpoolOn(StoreView view, Node node)
    {
        var row = view.All<WalStream>().FirstOrDefault(row => row.Chains.Any(chain => chain.NodeId == node.Id));
        if (row is null || TaskFacts.IsDown(node))
        {
            return null;
        }

        return $"uploading the WAL of {row.Volume}{(row.ArchiveError.Length > 0 ? $": {row.ArchiveError}" : "")}";
    }

    private static string? FailureOf(StoreView view, Node node)
    {
        var ended = DecidedMovesOf(view, node)
            .Where(move => move.Phase == VolumeOperation.Types.Phase.Done)
            .Where(move => move.Meta.Version.Index > node.Retirement.RequestedVersion)
            .Where(move => !node.Retirement.EarlierMoveIds.Contains(move.Id))
            .OrderBy(move => move.Meta.Version.Index)
            .ToList();
        var failed = ended.FindAll(move => move.Error.Length > 0);
        if (failed.Count >= MaxFailedMoves || failed.Exists(move => move.Error == VolumeOperations.Cancelled))
        {
            return $"the {failed[^1].Title} was rolled back: {failed[^1].Error}";
        }

        var unstarted = ended.Find(move => move.Error.Length == 0 && move.Note.Length > 0);
        return unstarted is null ? null : $"the {unstarted.Title} is complete, but {unstarted.Note}";
    }

    private static string? RemainingTaskOf(StoreView view, Node node, DateTimeOffset now)
    {
        // Global tasks only wait for the others.
        var task = view.Tasks.OfNode(node.Id)
            .Where(task => task.IsOnNode() && task.ServiceId.Length > 0 && !TaskFacts.IsDown(node))
            .OrderBy(task => task.Slot == 0)
            .ThenBy(LocalVolumeQueries.NameOf, StringComparer.Ordinal)
            .FirstOrDefault();
        if (task is null)
        {
            return null;
        }

        var note = $"waiting for {LocalVolumeQueries.NameOf(task)} to stop";
        var hold = view.Assess([task.ServiceId], now).FirstOrDefault()?.FindHold(Hold.Types.Kind.MinReady);
        if (hold is null && !(task.IsWanted() && node.Retirement.Abandoned.Contains(task.ServiceId)))
        {
            return note;
        }

        return $"{note}: {hold?.Text ?? "it has no replacement"}; "
            + $"\"swarmctl node drain --force {CommandWords.OfNode(view, node.Id)}\" stops it at once";
    }

    private static string? ShortfallOf(StoreView view, Node node, DateTimeOffset now)
    {
        var before = node.Retirement.Serving;
        return view.Assess(before.Keys.Order(StringComparer.Ordinal), now)
            .Select(assessed => ServingReplicas.ShortfallOf(assessed, before[assessed.Service.Id]))
            .FirstOrDefault(shortfall => shortfall is not null);
    }
}
