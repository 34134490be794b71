using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Monitoring.CheckSymptoms;
using ActionKind = SwarmOrleans.Contracts.RemedyAction.Types.Kind;
using Outcome = SwarmOrleans.Contracts.NodeExamination.Types.Outcome;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>The symptoms that one machine's checks show by themselves. Pure.</summary>
internal static class MachineSymptoms
{
    public static IEnumerable<Symptom> Of(Examination manager) => OfDisk(
        ProblemObjects.OfNode(manager.NodeId, manager.Hostname), manager.DiskFlush, manager.DiskProblem, "Raft writes");

    public static IEnumerable<Symptom> Of(StoreView view, NodeExamination node)
    {
        var subject = SubjectOf(node);
        return OfDisk(subject, node.DiskFlush, node.DiskProblem, "tasks")
            .Concat(OfAgent(subject, node))
            .Concat(OfHost(subject, node))
            .Concat(OfRestic(view, subject, node))
            .Concat(OfBinds(view, subject, node))
            .Concat(CollationSymptoms.Of(view, node))
            .Concat(OfNetworking(subject, node))
            .Concat(node.TaskChecks.SelectMany(check => OfTask(view, subject, check)));
    }

    private static IEnumerable<Symptom> OfDisk(ProblemObject subject, Duration? flush, string error, string work)
    {
        if (error.Length > 0)
        {
            var remedy = Remedy.Manual("free disk space, or replace the disk");
            var cause = $"cannot write to the state directory: {error}";
            yield return Warning(ProblemKinds.DiskFailed, subject, cause, remedy);
        }

        if (ProblemTimes.SecondsOf(flush) > DiskFlush.Slow.TotalSeconds)
        {
            var cause =
                $"slow disk: fsync takes {Format(ProblemTimes.SecondsOf(flush))} for 4 KiB, which delays {work}";
            var remedy = Remedy.Manual("move the state directory to a faster or less busy disk");
            yield return Advice(ProblemKinds.SlowDisk, subject, cause, remedy);
        }
    }

    private static IEnumerable<Symptom> OfAgent(ProblemObject subject, NodeExamination node)
    {
        if (node.Outcome == Outcome.Silent)
        {
            const string Cause = "node is connected, but its diagnostic checks timed out";
            var remedy = Remedy.Manual($"reduce the load on {subject.Name}, or fix the error in its swarmd log");
            yield return Advice(ProblemKinds.ChecksTimeout, subject, Cause, remedy);
        }

        if (node.EngineProblem.Length > 0)
        {
            var cause = $"container engine is not responding: {node.EngineProblem}";
            var remedy = MachineRemedies.RestartEngine(subject.Name);
            yield return Warning(ProblemKinds.EngineUnresponsive, subject, cause, remedy);
        }

        if (node.CertificateExpiry?.ToDateTimeOffset() is { } end)
        {
            var cause = $"its certificate expires at {end:u} and has not been renewed";
            yield return Warning(ProblemKinds.NodeCertificate, subject, cause, MachineRemedies.Renew(subject.Name));
        }

        foreach (var container in node.ForeignContainers)
        {
            var cause = $"container {container.Name} is left running: {container.Reason}";
            var symptom = Advice(ProblemKinds.LeftoverContainer, subject, cause, Remedy.Manual(container.Remedy));
            yield return symptom with { Id = $"{symptom.Id}/{container.Name}" };
        }
    }

    private static IEnumerable<Symptom> OfHost(ProblemObject subject, NodeExamination node)
    {
        if (node.LacksIpForwarding)
        {
            const string Cause = "IP forwarding is off: its published ports and its tasks' outbound connections fail";
            var remedy = Remedy.Manual(
                $"run \"sysctl -w net.ipv4.ip_forward=1\" on {subject.Name}, "
                + "and remove the setting that turns it off from /etc/sysctl.conf or /etc/sysctl.d");
            yield return Warning(ProblemKinds.IpForwarding, subject, Cause, remedy);
        }

        if (node.NeedsReboot)
        {
            // Nothing is broken, so doctor does not fail.
            const string Cause = "its system updates need a reboot";
            var remedy = Remedy.Manual("run \"swarmctl cluster reboot --if-required\" on an administrator's laptop");
            yield return Advice(ProblemKinds.RebootRequired, subject, Cause, remedy) with { IsFinding = false };
        }
    }

    private static IEnumerable<Symptom> OfRestic(StoreView view, ProblemObject subject, NodeExamination node)
    {
        if (node.ResticProblem.Length == 0 || view.Count<BackupTarget>() == 0)
        {
            yield break;
        }

        // A worker's volumes may have opted out. If not, their backups fail.
        var cause = $"it cannot back up or restore: {node.ResticProblem}";
        var remedy = Remedy.Manual($"install restic 0.14 or later on {subject.Name}");
        if (view.Find<Node>(node.NodeId) is { Role: NodeRole.Manager })
        {
            yield return Warning(ProblemKinds.NoRestic, subject, cause, remedy);
        }
        else if (view.LocalVolumes.ClaimsOn(node.NodeId).Count > 0)
        {
            yield return Advice(ProblemKinds.NoRestic, subject, cause, remedy);
        }
    }

    private static IEnumerable<Symptom> OfBinds(StoreView view, ProblemObject subject, NodeExamination node)
    {
        var listed = new HashSet<(string ServiceId, string Source)>();
        foreach (var bind in node.ReplacedBinds)
        {
            var task = view.Find<SwarmTask>(bind.TaskId);
            var owner = view.Find<Service>(task?.ServiceId ?? "");
            if (task is null || owner is null || !task.IsWanted() || !listed.Add((owner.Id, bind.Source)))
            {
                continue;
            }

            var name = owner.Spec.Annotations.Name;
            var cause = $"{bind.Source} was deleted, moved or replaced, and {name} still has the former directory; "
                + "writes there fail, or reach neither that path nor its backups";
            var remedy = Remedy.Manual(
                $"run \"swarmctl service stop {name}\", put the directory with its data at that path, "
                + $"and run \"swarmctl service start {name}\"");
            var symptom = Warning(ProblemKinds.ReplacedBind, subject, cause, remedy);
            yield return symptom with { Id = $"{symptom.Id}/{owner.Id}{bind.Source}" };
        }
    }

    private static IEnumerable<Symptom> OfNetworking(ProblemObject subject, NodeExamination node)
    {
        if (node.OverlayProblem.Length > 0)
        {
            var cause = $"overlay networking does not work: {node.OverlayProblem}";
            var remedy = Remedy.Manual($"fix that on {subject.Name}, which keeps retrying");
            yield return Warning(ProblemKinds.NoOverlay, subject, cause, remedy);
        }

        if (node.LacksOutboundNat)
        {
            const string Cause = "no outbound NAT: its tasks cannot reach hosts outside the swarm";
            var remedy = Remedy.Manual(
                $"restart Docker on {subject.Name}, which restores its firewall rules and restarts its containers");
            yield return Warning(ProblemKinds.OutboundNat, subject, Cause, remedy);
        }

        if (node.UsesMacvlan)
        {
            const string Cause = "not converted: its containers still use the macvlan networks of an earlier release";
            var remedy = Remedy.Manual(
                $"drain {subject.Name}, stop its standalone containers on overlay networks, then activate it again");
            yield return Advice(ProblemKinds.NotConverted, subject, Cause, remedy);
        }
    }

    private static IEnumerable<Symptom> OfTask(StoreView view, ProblemObject subject, TaskNetworkCheck check)
    {
        var task = view.Find<SwarmTask>(check.TaskId);
        var owner = view.Find<Service>(task?.ServiceId ?? "");
        if (task is null || owner is null || !task.IsWanted() || !task.IsServing())
        {
            yield break;
        }

        var name = owner.Spec.Annotations.Name;
        var restart = RemedyActions.OnService(ActionKind.RestartService, owner);
        var replace = Remedy.Do($"replace the tasks of {name}", restart).If(!owner.IsJob());
        var noOverlay = $"{ProblemKinds.NoOverlay}/{subject.Id}";
        if (check.DnsProblem.Length > 0)
        {
            var cause = $"DNS fails in task {task.Id} on network {check.Network}: {check.DnsProblem}";
            var repair = Remedy.Manual($"fix the error in the log of the network daemon on {subject.Name}");
            var symptom = Warning(ProblemKinds.TaskDns, subject, cause, replace, repair);
            yield return symptom with
            {
                Id = $"{symptom.Id}/{check.Network}",
                CausedBy = [ProblemIds.OfEngine(subject.Id), noOverlay],
            };
        }

        if (check.PeerProblem.Length > 0)
        {
            // A container may ignore pings.
            var cause = $"task {task.Id} cannot reach its peers on network {check.Network}: {check.PeerProblem}";
            var allow = Remedy.Manual("allow the data path port between the nodes, and the next one for encryption");
            var symptom = Advice(ProblemKinds.TaskPeers, subject, cause, allow, replace);
            yield return symptom with
            {
                Id = $"{symptom.Id}/{check.Network}",
                CausedBy = [$"{ProblemKinds.OverlayBlocked}/{subject.Id}", noOverlay],
                Delay = PathSymptoms.DeathDelay,
            };
        }
    }
}
