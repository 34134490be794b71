using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Judges whether the nodes of a restore can take its data. Refusals are <see cref="UseCaseException"/>s.
/// </summary>
internal static class NodeChecks
{
    /// <summary>Notes in the rows which of them replace data.</summary>
    /// <param name="rows">They have their snapshots.</param>
    /// <param name="others">The rows of the order's earlier parts, which need their room at the same time.</param>
    /// <param name="facts">The answers so far.</param>
    /// <returns>The questions that must be answered first, or null.</returns>
    public static OpenQuestions? Apply(List<VolumeRestore> rows, List<VolumeRestore> others, PlanFacts facts)
    {
        foreach (var row in rows.Where(row => row.Swaps() && row.Bind is not null))
        {
            row.Progress.ReplacesData = !row.ChangesNode();
        }

        var nodes = rows.Where(SwapsVolume).GroupBy(row => row.TargetNodeId).ToList();
        if (facts.OpenAmong(nodes.Select(VolumesOf)) is { } open)
        {
            return open;
        }

        foreach (var onNode in nodes)
        {
            var name = onNode.First().TargetNodeName;
            var node = facts.AnswerTo<NodeVolumes>(VolumesOf(onNode));
            if (OperationPreflight.ProblemOn(name, node, isLive: false) is { } problem)
            {
                throw UseCaseException.Precondition(problem);
            }

            foreach (var row in onNode)
            {
                row.Progress.ReplacesData = node.Volumes.Any(volume => volume.Name == row.Volume && volume.HasData);
            }

            var neighbours = others.Where(other => other.TargetNodeId == onNode.Key && SwapsVolume(other));
            var room = new RoomQuestion(onNode.Key, onNode.Concat(neighbours).Sum(BytesOf));
            if (room.Bytes <= 0 || room.Bytes + DiskLimits.MoveReserve <= node.FreeBytes)
            {
                continue;
            }

            if (facts.OpenAmong([room]) is { } cleanUp)
            {
                return cleanUp;
            }

            RequireRoom(name, room.Bytes + DiskLimits.MoveReserve, facts.AnswerTo<long>(room));
        }

        return null;
    }

    // Only its node knows the disk of a bind mount.
    private static bool SwapsVolume(VolumeRestore row) => row.Swaps() && row.Bind is null;

    private static Question VolumesOf(IGrouping<string, VolumeRestore> onNode) =>
        new VolumesQuestion(onNode.Key, [.. onNode.Select(row => row.Volume)]);

    // A dump is on the disk while it is loaded.
    private static long BytesOf(VolumeRestore row)
    {
        var bytes = row.Snapshot?.SizeBytes ?? 0;
        return row.Progress.LoadsDump ? (2 * bytes) - (row.Snapshot?.Contents?.FilesBytes ?? 0) : bytes;
    }

    private static void RequireRoom(string node, long needed, long free)
    {
        if (needed > free)
        {
            throw UseCaseException.Precondition(
                $"not enough space on {node} for the backups beside the present data: "
                + $"{needed >> 20} MiB needed, {free >> 20} MiB free");
        }
    }
}
