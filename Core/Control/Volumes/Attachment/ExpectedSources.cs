using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>Remembers the directory with a service's data, so that it starts on no other (VOL-31). Pure.</summary>
internal static class ExpectedSources
{
    /// <summary>Changes a row when a task is about to start on a source that has no fault.</summary>
    public static void Begin(VolumeCopy copy, ObservedSource source)
    {
        if (copy.ExpectedSource?.Matches(source) != true)
        {
            copy.ExpectedSource = new ExpectedSource { LastChange = source.LastChange, BootId = source.BootId };
            Observe(copy, source);
        }
    }

    /// <summary>Changes a row after its node has looked at the source.</summary>
    public static void Observe(VolumeCopy copy, ObservedSource source)
    {
        if (copy.ExpectedSource is { } expected && expected.Matches(source) && !copy.IsUnmounted())
        {
            expected.Lineage = source.Lineage;
            expected.BootId = source.BootId;
            expected.IsFile = source.IsFile;
            expected.HasFiles |= !source.IsEmpty;
            var hasChanged = source.LastChange > Math.Max(0, expected.LastChange) || source.LastChange == long.MaxValue;

            // What has looked like data during a build may turn out to be a part of the site.
            expected.IsWritten = (expected.IsWritten || hasChanged) && source.LastChange != DataMounts.OnlyBuiltFiles;
        }
    }

    /// <summary>Changes a row after a report, which <see cref="Observe"/> has seen.</summary>
    public static void Report(StoreView view, DataUsers users, VolumeCopy copy, VolumeInventory inventory)
    {
        if (!inventory.Sources.TryGetValue(copy.Volume, out var source))
        {
            return;
        }

        if (!users.Of(copy.Volume).Any())
        {
            copy.ExpectedSource = null;
        }
        else if (copy.ExpectedSource is { } expected)
        {
            var isBuilt = source.LastChange == DataMounts.OnlyBuiltFiles;
            expected.IsWritten |= inventory.Written.Contains(copy.Volume) && !isBuilt;
        }
        else if (!source.IsMissing && IsInUse(view, users, copy))
        {
            // The task has started under an earlier version, and may have written all the files.
            copy.ExpectedSource = new ExpectedSource { LastChange = source.IsFile ? source.LastChange : 0 };
            Observe(copy, source);
        }
    }

    /// <summary>Tells an agent which sources to mark, and where to expect a first write.</summary>
    public static void Watch(LocalVolumeResponse response, StoreView view, string nodeId)
    {
        var users = new DataUsers(view, nodeId);
        var copies = view.LocalVolumes.CopiesOn(nodeId).OrderBy(copy => copy.Volume, StringComparer.Ordinal);
        foreach (var copy in copies.Where(copy => users.Of(copy.Volume).Any()))
        {
            response.AwaitsSource |= copy.IsReplaced();
            var isPresent = copy.Source is null ? !copy.IsMissing : copy.ExpectedSource?.Matches(copy.Source) == true;
            if (isPresent && copy.AwaitsWrite())
            {
                response.Unwritten.Add(copy.Volume);
            }

            if (isPresent && copy.ExpectedSource is { Lineage: "", IsFile: false })
            {
                response.Unmarked.Add(copy.Volume);
            }
        }
    }

    /// <summary>Null unless the directory has been replaced, and a service requires it.</summary>
    public static CopyFault? FaultOf(StoreView view, VolumeCopy copy)
    {
        if (!copy.IsReplaced() || !new DataUsers(view, copy.NodeId).Require(copy.Volume))
        {
            return null;
        }

        var node = CommandWords.OfNode(view, copy.NodeId);
        var volume = CommandWords.Quote(copy.Volume);
        var state = copy.Source.IsMissing ? "is gone" : "has been replaced by another directory";
        var accept = copy.Source.IsEmpty ? "start empty" : "accept it as it is";
        return new CopyFault(
            $"{VolumeNames.TitleOf(copy.Volume)} on {view.NodeName(copy.NodeId)} {state}",
            $"put the former directory back, {RestoreOf(copy.Volume, node)}, "
            + $"or {accept} with \"swarmctl volume claim {volume} --node {node}\"");
    }

    /// <summary>The remedy that restores a volume or directory from its last backup.</summary>
    public static string RestoreOf(string volume, string node) =>
        $"restore its backup with \"swarmctl volume restore {CommandWords.Quote(volume)} --from-backup latest "
        + $"--node {node} --force\" if it has one";

    /// <summary>The admission rule. A service outside a stack is not remembered.</summary>
    public static void ForgetRemoved(Proposal proposal, Admitted admitted)
    {
        var single = proposal.Removed.Where(service => ProblemObjects.StackOf(service).Length == 0);
        Forget(admitted.Transaction, proposal.View, [.. single.Select(service => service.Spec.Annotations.Name)]);
    }

    /// <summary>A running container still has the directory that its next start would lack.</summary>
    public static void RequireRestartable(Proposal proposal)
    {
        var view = proposal.View;
        var faults = from service in proposal.Services
                     where service is { KeepsSpec: true, Next.Command.Action: ServiceCommand.Types.Action.Restart }
                     where !service.Next.Command.Equals(service.Stored?.Command)
                     from task in view.Tasks.OfService(service.Next.Id)
                     where task.IsWanted() && task.IsServing()
                     from source in LocalMounts.SourcesOf(task, view.Find<Node>(task.NodeId))
                     select view.LocalVolumes.Copy(task.NodeId, source) is { } copy ? FaultOf(view, copy) : null;
        if (faults.OfType<CopyFault>().FirstOrDefault() is { } fault)
        {
            throw UseCaseException.Precondition($"it would not start again: {fault.Problem}; {fault.Remedy}");
        }
    }

    /// <summary>Lets new services start on whatever is where only these have had their data.</summary>
    public static void Forget(StoreTransaction transaction, StoreView view, HashSet<string> services)
    {
        var copies = services.SelectMany(view.LocalVolumes.ClaimsBy)
            .Select(claim => view.LocalVolumes.Copy(claim.NodeId, claim.Volume))
            .Where(copy => copy?.ExpectedSource is not null);
        foreach (var copy in copies.OfType<VolumeCopy>().DistinctBy(copy => copy.Id))
        {
            var users = new DataUsers(view, copy.NodeId).Of(copy.Volume);
            if (users.All(user => services.Contains(user.Spec.Annotations.Name)))
            {
                transaction.Update(new VolumeCopy(copy) { ExpectedSource = null });
            }
        }
    }

    private static bool IsInUse(StoreView view, DataUsers users, VolumeCopy copy) => users.Of(copy.Volume)
        .SelectMany(service => view.Tasks.OfService(service.Id))
        .Any(task => task.NodeId == copy.NodeId && task.IsWanted() && task.IsServing()
            && LocalMounts.SourcesOf(task, view.Find<Node>(copy.NodeId)).Contains(copy.Volume));
}
