using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using ConditionType = SwarmOrleans.Contracts.NodeCondition.Types.Type;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Nodes;

/// <summary>The problems of one node. Pure.</summary>
public static class NodeProblems
{
    /// <summary>Assesses a node; null stands for one that was removed.</summary>
    public static Assessment Of(StoreView view, Node? node, DateTimeOffset now)
    {
        var assessment = new Assessment();
        if (node?.Status is null)
        {
            return assessment;
        }

        if (TaskFacts.IsDown(node))
        {
            assessment.Add(Down(view, node));
            if (view.Count<BackupTarget>() > 0 && view.LocalVolumes.ClaimsOn(node.Id).Any(view.IsLive))
            {
                assessment.Recheck(now + VolumeRemedies.RecheckInterval);
            }
        }
        else
        {
            foreach (var condition in node.Status.Conditions)
            {
                assessment.Add(Of(view, node, condition));
            }

            AddEngineKind(assessment, node);
            if (node.Description is { OverlayProblem.Length: > 0 })
            {
                AddOverlay(assessment, view, node);
            }
        }

        if (node.Status.DuplicateIdentity is { } clone)
        {
            assessment.Add(Duplicate(node, clone));
        }

        AddCertificate(assessment, view, node, now);
        RetirementProblems.Add(assessment, view, node);
        return assessment;
    }

    /// <summary>Whether a change of the task can change the severity of one of its node's problems.</summary>
    internal static bool DependOn(Node node, SwarmTask task) =>
        NodeConditions.OfEngine(node) is not null
        || (node.Description is { OverlayProblem.Length: > 0 } && task.Networks.Count > 0);

    private static Symptom Down(StoreView view, Node node)
    {
        // A drained node is in maintenance, and one without a description has never finished joining.
        var isExpected = node.IsDrained() || node.Description is null;
        var cause = node.Status.Message.Length > 0 ? $"it is down: {node.Status.Message}" : "it is down";

        // The problems of its services then offer the rejoined machine's copy first, and the restore after it.
        var restores = VolumeRemedies.HasRejoined(view, node.Id) ? [] : LostNodeRemedy.Of(view, node.Id);
        Remedy[] remedies = [MachineRemedies.Start(view, node), .. restores, NodeRemedies.Remove(view, node)];
        var severity = isExpected ? Severity.Advice : Severity.Warning;
        return new Symptom(ProblemKinds.NodeDown, severity, ProblemObjects.Of(node), cause, remedies)
        {
            Since = node.Meta.UpdatedAt?.ToDateTimeOffset(),
            CausedBy = [ProblemKinds.SplitBrain],
        };
    }

    private static Symptom Of(StoreView view, Node node, NodeCondition condition)
    {
        var subject = ProblemObjects.Of(node);
        var since = condition.Since?.ToDateTimeOffset();
        if (condition.Type == ConditionType.EngineUnresponsive)
        {
            var hasTasks = view.Tasks.OfNode(node.Id).Any(task => task.IsWanted() && !task.HasEnded());
            var impact = hasTasks ? Severity.Critical : Severity.Warning;
            var restart = MachineRemedies.ReviveEngine(node, subject.Name);
            return new Symptom(ProblemKinds.EngineUnresponsive, impact, subject, condition.Message, restart)
            {
                Since = since,
            };
        }

        var severity = condition.IsExhausted ? Severity.Critical : Severity.Warning;
        var resource = condition.Type.ToString().ToLowerInvariant();
        var remedy = Remedy.Manual(RemedyOf(condition));
        return new Symptom(ProblemKinds.NodePressure, severity, subject, condition.Message, remedy)
        {
            Id = $"{ProblemKinds.NodePressure}/{node.Id}/{resource}/{condition.Subject}".TrimEnd('/'),
            Since = since,
        };
    }

    private static string RemedyOf(NodeCondition condition) => condition.Type switch
    {
        ConditionType.DiskPressure when condition.IsBuildCache =>
            "empty BuildKit's cache with \"docker builder prune --all\" on the node",
        ConditionType.DiskPressure or ConditionType.InodePressure => condition.Subject switch
        {
            "engine" => "delete files or enlarge the disk; \"docker system df\" on the node shows what uses it",
            "images" => "delete files or enlarge the disk; \"swarmctl image ls\" shows the stored images",
            _ => "delete files or enlarge the disk",
        },
        ConditionType.MemoryPressure => "find the tasks with \"swarmctl stats\", and limit or move them",
        ConditionType.NeighborTablePressure => "raise the sysctl net.ipv4.neigh.default.gc_thresh3 on the node",
        ConditionType.ConntrackPressure => "raise the sysctl net.netfilter.nf_conntrack_max on the node",
        _ => "see the node's swarmd log",
    };

    // Other nodes have no routes to the tasks that it ran before it lost its overlay networking.
    private static void AddOverlay(Assessment assessment, StoreView view, Node node)
    {
        var severity = Severity.Advice;
        var cause = $"it has no overlay networking: {node.Description.OverlayProblem}";
        List<Remedy> remedies = [Remedy.Manual($"fix that on {node.DisplayName()}, which keeps retrying")];
        var tasks = view.Tasks.OfNode(node.Id).Where(task => task.IsWanted() && !task.HasEnded());
        if (tasks.Any(task => task.Networks.Any(attachment => attachment.Addresses.Count > 0)))
        {
            severity = Severity.Critical;
            cause = $"its tasks are unreachable, because {cause}";
            remedies.Add(NodeRemedies.Drain(view, node));
        }

        assessment.Add(new Symptom(ProblemKinds.NoOverlay, severity, ProblemObjects.Of(node), cause, [.. remedies])
        {
            IsFinding = true,
        });
    }

    private static void AddEngineKind(Assessment assessment, Node node)
    {
        if (node.Description is { LacksEngine: true })
        {
            Advise(
                ProblemKinds.NoEngine,
                "has no Docker engine, so it cannot run containers",
                Remedy.Manual("install and start Docker; swarmd uses it after a restart, or once it runs no process"),
                Remedy.Manual("if that is intended, start swarmd with --executor process"));
        }

        if (node.Description?.EngineConfinement is { Length: > 0 } confinement)
        {
            Advise(
                ProblemKinds.ConfinedEngine,
                $"has a {confinement} Docker engine, where overlay networks, secrets and bind mounts may fail",
                Remedy.Manual(
                    "use the engine of the package docker.io or docker-ce; first move or back up this engine's "
                    + "volumes (\"docker volume ls\"), which the new one will not have, and a removal can delete"));
        }

        void Advise(string kind, string cause, params Remedy[] remedies) => assessment.Add(
            new Symptom(kind, Severity.Advice, ProblemObjects.Of(node), cause, remedies) { IsFinding = true });
    }

    private static Symptom Duplicate(Node node, DuplicateIdentity clone)
    {
        var cause = $"two machines have the same node ID: a clone, {clone.Hostname} at {clone.Addr}, is refused";
        var remedy = Remedy.Manual($"stop swarmd at {clone.Addr}; its log says how to join it as a new node");
        return new Symptom(ProblemKinds.DuplicateIdentity, Severity.Warning, ProblemObjects.Of(node), cause, remedy)
        {
            Since = clone.Since?.ToDateTimeOffset(),
        };
    }

    private static void AddCertificate(Assessment assessment, StoreView view, Node node, DateTimeOffset now)
    {
        if (ValidityPeriod.Of(node.Certificate?.Certificate_) is not { } period)
        {
            return;
        }

        var overdueAt = period.RenewalOverdueAt;
        if (now < overdueAt)
        {
            assessment.Recheck(overdueAt);
            return;
        }

        var cause = $"its certificate expired at {period.End:u}";
        var remedy =
            TaskFacts.IsDown(node) ? MachineRemedies.Start(view, node) : MachineRemedies.Renew(node.DisplayName());
        if (now < period.End)
        {
            assessment.Recheck(period.End);
            cause = $"its certificate expires at {period.End:u} and has not been renewed";
        }
        else if (!TaskFacts.IsDown(node))
        {
            // It has a session, and so another certificate than the stored one.
            return;
        }

        var subject = ProblemObjects.Of(node);
        assessment.Add(new Symptom(ProblemKinds.NodeCertificate, Severity.Warning, subject, cause, remedy)
        {
            Since = overdueAt,
            CausedBy = [ProblemIds.OfDownNode(node.Id)],
        });
    }
}
