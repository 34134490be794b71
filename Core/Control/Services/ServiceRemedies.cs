using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Services;

/// <summary>The problems that may have caused that of a service, and its remedies.</summary>
internal sealed record ServiceHelp(IReadOnlyList<string> CausedBy, params Remedy[] Remedies);

/// <summary>Chooses them by a service's holds and the obstacle of a slot. Pure.</summary>
internal sealed class ServiceRemedies(StoreView view, Service service)
{
    private const string FixPull = "deploy again with a valid image and login (--with-registry-auth), "
        + "adding --store-images so that nodes no longer need the registry";

    private readonly string _name = service.Spec.Annotations.Name;

    private string Explain => $"\"swarmctl service explain {_name}\"";

    private string Fix => $"fix the error that {Explain} and \"swarmctl service logs {_name}\" show";

    /// <summary>For a slot that is not ready; null for one that has no task.</summary>
    public ServiceHelp Of(SlotAssessment? slot, Assessment assessment, DateTimeOffset now)
    {
        if (OfHold() is { } held)
        {
            return held;
        }

        var needsData = slot?.Obstacle is SlotObstacle.NodeDown or SlotObstacle.VolumeData or SlotObstacle.VolumeGuard;
        if (needsData && SlotData.Of(view, slot!) is { } data)
        {
            assessment.Recheck(now + VolumeRemedies.RecheckInterval);
            return OfData(data);
        }

        if (slot?.AwaitedVolumes(view) is { } attached)
        {
            assessment.Recheck(now + VolumeRemedies.RecheckInterval);
            return OfAttachments(attached);
        }

        var lost = view.Find<Node>(slot?.LostNodeId ?? "");
        return slot?.Obstacle switch
        {
            SlotObstacle.NoSuitableNode => OfPlacement(lost),
            SlotObstacle.Failed or SlotObstacle.Unhealthy or SlotObstacle.StartError => OfFailure(),
            SlotObstacle.NotRestarted => OfFailure(hasEnded: true),
            SlotObstacle.Stopped or SlotObstacle.Paused => new([], Remedy.Run("start it", $"service start {_name}")),
            SlotObstacle.ClosedPorts => new([], RouteProblems.CorrectPort),
            SlotObstacle.VolumeLock => new([], Remedy.Manual("wait until that operation has ended")),
            SlotObstacle.Unconfirmed => new([], Remedy.Manual($"wait until {view.NodeName(slot.Task.NodeId)} is up")),
            _ when lost is not null => OfLostNode(lost),
            SlotObstacle.EngineUnresponsive => new(
                [], MachineRemedies.ReviveEngine(view.Find<Node>(slot.Task.NodeId), view.NodeName(slot.Task.NodeId))),
            _ => new([], Remedy.Manual($"remove the obstacle that {Explain} names")),
        };
    }

    /// <summary>For a task that no node takes, perhaps since its own was lost.</summary>
    public ServiceHelp OfPlacement(Node? lost)
    {
        var change = Remedy.Manual($"add a suitable node, or relax the requirement that {Explain} names");
        return OfHold() ?? (lost is null ? new ServiceHelp([], change) : OfLostNode(lost, change));
    }

    /// <summary>For a program that fails.</summary>
    public ServiceHelp OfFailure(bool hasEnded = false)
    {
        var causes = service.Spec.DependsOn.SelectMany(dependency => ProblemsOf(dependency.Service)).ToList();
        causes.Insert(0, ProblemIds.OfOomKills(service.Id));
        var release = ReleaseProblems.FailedRelease(view, ProblemObjects.StackOf(service));
        var isDeployed = release is { Outcome: not Release.Types.Outcome.RolledBack };
        if (isDeployed && release!.Services.Any(released => released.ServiceId == service.Id))
        {
            causes.Add(ProblemIds.OfRelease(release.Stack));
        }

        var fix = LacksRegistryImage() ? FixPull : Fix;
        if (service.IsJob())
        {
            return new(causes, Remedy.Run($"{fix}, and run it again", $"service update {_name} --force"));
        }

        var start = Remedy.Run($"{fix}, and start it", $"service start {_name}");
        return new(causes, hasEnded ? start : Remedy.Manual(fix));
    }

    public Remedy[] OfPausedUpdate()
    {
        var rollBack = ServiceRollbackRemedy.Of(view, service)
            .If(service.UpdateStatus.State == UpdateStatus.Types.UpdateState.Paused);
        var fix = IsFailedPull(service.UpdateStatus.Message) ? FixPull : Fix;
        return StatusCauses.IsPausedByOperator(service)
            ? [Remedy.Run("continue", $"service resume {_name}"), rollBack]
            : [rollBack, Remedy.Run($"{fix}, and continue", $"service resume {_name}")];
    }

    private bool LacksRegistryImage()
    {
        var failed = view.Tasks.OfService(service.Id).Where(task => task.Status is { Err.Length: > 0 });
        return IsFailedPull(failed.MaxBy(task => task.Status.Timestamp)?.Status.Err ?? "");
    }

    // Agents report only a text. A service outside a stack cannot have a copy.
    private bool IsFailedPull(string error) => RegistryCopies.StackOf(service.Spec.Annotations) is not null
        && service.Spec.Task.Container is { Image: var image }
        && !SwarmImage.IsNamedBy(image)
        && error.Contains($"cannot pull image {image}", StringComparison.Ordinal);

    private ServiceHelp? OfHold()
    {
        if (Holds.Of(service).AgainstCreation() is not { } hold)
        {
            return null;
        }

        if (hold.Kind != Hold.Types.Kind.Recovery && service.Wait() is { Service.Length: > 0 } wait)
        {
            return new(ProblemsOf(wait.Service), Remedy.Manual($"repair or start its dependency {wait.Service}"));
        }

        return new([], Remedy.Manual($"end the hold that {Explain} names"));
    }

    private ServiceHelp OfData(SlotData data)
    {
        var claim = data.Claims[0];
        var volumes = new VolumeRemedies(view, VolumeBackups.Instance, data.Claims);
        if (data.Fault is not null)
        {
            var repairs = data.Fault.OwnRemedies ?? volumes.OfFault(data.Fault);
            return new([VolumeProblems.IdOf(view, claim)], [.. repairs]);
        }

        var node = view.Find<Node>(claim.NodeId);
        return node is not null && NodeConditions.OfEngine(node) is not null
            ? OfLostNode(node)
            : new([ProblemIds.OfDownNode(claim.NodeId)], [.. volumes.OfUnusableNode(node)]);
    }

    private ServiceHelp OfAttachments(LostAttachments attached)
    {
        var node = CommandWords.OfNode(view, attached.NodeId);
        var commands = attached.Volumes.Select(volume => $"volume detach {CommandWords.Quote(volume)} --node {node}");
        var detach = Remedy.Run($"power {attached.NodeName} off, and only then detach its volume", commands)
            .Losing($"the volume's consistency if {attached.NodeName} still writes to it");
        return attached.Node is null ? new([], detach) : OfLostNode(attached.Node, detach);
    }

    private ServiceHelp OfLostNode(Node node, params Remedy[] others) => NodeConditions.OfEngine(node) is null
        ? new([ProblemIds.OfDownNode(node.Id)], [MachineRemedies.Start(view, node), .. others])
        : new([ProblemIds.OfEngine(node.Id)], [MachineRemedies.ReviveEngine(node, node.DisplayName()), .. others]);

    private string[] ProblemsOf(string name) => view.FindByName<Service>(name) is { } other
        ? [ProblemIds.OfService(other.Id), $"{ProblemKinds.JobFailed}/{other.Id}"]
        : [];
}
