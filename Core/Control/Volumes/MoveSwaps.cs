using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The commands and writes with which a move swaps its target's data, and swaps it back. Pure.</summary>
public static class MoveSwaps
{
    private const int MaxStemLength = 200;

    /// <summary>The moves with an attempt that their target has not ended.</summary>
    public static IEnumerable<VolumeOperation> Open(StoreView view) =>
        view.All<VolumeOperation>().Where(operation => operation.Swap is not null);

    /// <summary>Whether the target may have data in place that the move has not committed.</summary>
    public static bool NeedsRevert(VolumeOperation move) => move.Swap?.FormerCopies.Count > 0 && !HasCommitted(move);

    /// <summary>A command of the present attempt. Those that end it overtake the others.</summary>
    public static RestoreCommand CommandOf(VolumeOperation move, string volume, Verb verb) => new()
    {
        Verb = verb,
        Volume = volume,
        OperationId = move.Id,
        AsideName = AsideNameOf(move, volume),
        Sequence = move.Swap.Version + (verb is Verb.Revert or Verb.Finish ? 1u : 0),

        // A version before 0.5.0 may have installed this volume before the upgrade.
        Force = move.Force || move.Installed.Contains(volume),
        IsMove = true,
        Identity = move.Swap.FormerCopies.FirstOrDefault(copy => copy.Volume == volume)?.Identity,
        KeepsOnly = HasCommitted(move) ? RestoreContent.Restored : RestoreContent.Former,
    };

    /// <summary>Commits before the first swap. It keeps the target's copies from attracting tasks.</summary>
    public static StoreTransaction BeforeSwap(StoreView view, VolumeOperation move, IEnumerable<StagedCopy> staged)
    {
        var next = move.Clone();
        var transaction = new StoreTransaction();

        // A commit with an unknown outcome is repeated.
        foreach (var copy in staged.Where(_ => move.Swap.FormerCopies.Count == 0))
        {
            var former = view.LocalVolumes.Copy(move.TargetNodeId, copy.Volume)
                ?? CopySources.Blank(move.TargetNodeId, copy.Volume);
            next.Swap.FormerCopies.Add(new VolumeCopy(former) { Identity = copy.FormerIdentity });
            transaction.SetMark(view, move.TargetNodeId, copy.Volume, Mark.Stale, ReasonOf(move));
        }

        return transaction.Update(next);
    }

    /// <summary>Commits once the target has ended the attempt.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="move">The stored move.</param>
    /// <param name="reverted">The volumes that have their former data again.</param>
    public static StoreTransaction End(StoreView view, VolumeOperation move, IReadOnlyCollection<string> reverted)
    {
        var transaction = new StoreTransaction().Update(new VolumeOperation(move) { Swap = null });
        foreach (var volume in move.Volumes.Where(_ => move.Swap is not null))
        {
            if (view.LocalVolumes.Copy(move.TargetNodeId, AsideNameOf(move, volume)) is { } aside)
            {
                transaction.Remove(aside);
            }

            if (reverted.Contains(volume) && view.LocalVolumes.Copy(move.TargetNodeId, volume) is { } stored)
            {
                RestoreRow(transaction, move, stored);
            }
        }

        return transaction;
    }

    /// <summary>Why a copy must not be used yet; null unless it may have the data of an uncommitted move.</summary>
    internal static string? ObstacleOf(StoreView view, string nodeId, string volume)
    {
        var move = Unreverted(view, nodeId).FirstOrDefault(move => move.Volumes.Contains(volume));
        return move switch
        {
            null => null,
            { IsLocking: true } => $"the {move.Title} is in progress",
            _ => $"the {move.Title} has failed, and {DescribeRevert(move)}",
        };
    }

    /// <summary>Whether a copy has the identity that a failed move has swapped in.</summary>
    internal static bool IsUndone(StoreView view, VolumeCopy copy) =>
        view.Find<VolumeOperation>(copy.Identity?.Id ?? "")
            is { Type: VolumeOperation.Types.Type.Move, Error.Length: > 0, Installed.Count: 0 };

    internal static IEnumerable<VolumeOperation> Unreverted(StoreView view, string nodeId) =>
        Open(view).Where(move => move.TargetNodeId == nodeId && NeedsRevert(move));

    /// <summary>A move that is about to be done waits for a target that responds, and reports any other.</summary>
    internal static VolumeOperation AwaitTarget(StoreView view, VolumeOperation next, TimeSpan waited)
    {
        if (next is not { Phase: VolumeOperation.Types.Phase.Done, Swap: { } swap })
        {
            return next;
        }

        if (swap.Error.Length == 0 && view.IsConnected(next.TargetNodeId) && waited < OperationSteps.Lease)
        {
            var note = $"waiting for {next.TargetNodeName} to clean up";
            return new(next) { Phase = VolumeOperation.Types.Phase.Starting, Note = note };
        }

        var separator = next.Note.Length > 0 ? "; " : "";
        return NeedsRevert(next) ? new(next) { Note = next.Note + separator + DescribeRevert(next) } : next;
    }

    private static void RestoreRow(StoreTransaction transaction, VolumeOperation move, VolumeCopy stored)
    {
        var former = move.Swap.FormerCopies.First(copy => copy.Volume == stored.Volume);
        var restored = new VolumeCopy(stored)
        {
            Identity = former.Identity,
            Expected = former.Expected,
            IsMissing = former.IsMissing,
        };
        if (stored.Reason != ReasonOf(move))
        {
            // An operator or a placement has marked it since.
            transaction.Update(restored);
        }
        else if (former.Meta is null)
        {
            transaction.Remove(stored);
        }
        else
        {
            restored.StaleSince = former.StaleTime();
            transaction.Update(new VolumeCopy(restored) { Mark = former.Mark, Reason = former.Reason });
        }
    }

    private static bool HasCommitted(VolumeOperation move) => move is { IsLocking: false, Error.Length: 0 };

    private static string ReasonOf(VolumeOperation move) => $"from an unfinished {move.Title}";

    private static string DescribeRevert(VolumeOperation move) =>
        $"{move.TargetNodeName} puts its former data back as soon as it can"
        + (move.Swap.Error.Length > 0 ? $" ({move.Swap.Error})" : "");

    private static string AsideNameOf(VolumeOperation move, string volume)
    {
        // Long names may differ only after the stem.
        var attempt = FormattableString.Invariant($"{move.Swap.Version}-{move.Volumes.IndexOf(volume)}");
        return $"{volume[..Math.Min(MaxStemLength, volume.Length)]}-aside-{RestoreFacts.Shorten(move.Id)}-{attempt}";
    }
}
