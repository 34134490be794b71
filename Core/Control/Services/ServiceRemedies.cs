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
using ActionKind = SwarmOrleans.Contracts.RemedyAction.Types.Kind;

namespace SwarmOrleans.Control.Services;

/// <summary>The problems that may have caused that of a service, and its remedies.</summary>
internal sealed record ServiceHelp(IReadOnlyList<string> CausedBy, params Remedy[] Remedies);

/// <summary>Chooses them by a service's holds and the obstacle of a slot. Pure.</summary>
internal sealed class ServiceRemedies(StoreView view, Service service)
{
    private static readonly Remedy FixPull = Remedy.Manual(
        "deploy again with a valid image and login (--with-registry-auth), "
        + "adding --store-images so that nodes no longer need the registry");

    private readonly string _name = service.Spec.Annotations.Name;

    private string Explain => $"\"swarmctl service explain {_name}\"";

    private Remedy AddNode => Remedy.Manual($"add a suitable node, or relax the requirement that {Explain} names");

    private bool IsBeingReleased => ReleaseProblems.RunningReleaseOf(view, service) is not null;

    private RemedyAction Log => ActionOf(ActionKind.ShowLog);

    private RemedyAction Start => ActionOf(ActionKind.StartService);

    private Remedy Fix =>
        Remedy.Manual($"fix the error that {Explain} and \"{Log.Command()}\" show").Showing(Log, "fix the error");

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
            SlotObstacle.NoSuitableNode when lost is null => new([], AddNode, ScaleDown(assessment, now)),
            SlotObstacle.NoSuitableNode => OfPlacement(lost),
            SlotObstacle.Failed or SlotObstacle.Unhealthy or SlotObstacle.StartError => OfFailure(now),
            SlotObstacle.NotRestarted => OfFailure(now, hasEnded: true),
            SlotObstacle.Stopped or SlotObstacle.Paused => new([], Remedy.Do("start it", Start)),
            SlotObstacle.ClosedPorts => new([], RouteProblems.CorrectPort),
            SlotObstacle.VolumeLock => new([], Remedy.Manual("wait until that operation has ended")),
            SlotObstacle.Unconfirmed => new([], Remedy.Manual($"wait until {view.NodeName(slot.Task.NodeId)} is up")),
            _ when lost is not null => OfLostNode(
                lost, Remedy.Do("start it on another node", Start).If(TaskPhases.IsStranded(slot!.Task))),
            SlotObstacle.EngineUnresponsive => new(
                [], MachineRemedies.ReviveEngine(view.Find<Node>(slot.Task.NodeId), view.NodeName(slot.Task.NodeId))),
            _ => new([], Remedy.Manual($"remove the obstacle that {Explain} names")),
        };
    }

    /// <summary>For a task that no node takes, perhaps since its own was lost.</summary>
    public ServiceHelp OfPlacement(Node? lost) =>
        OfHold() ?? (lost is null ? new ServiceHelp([], AddNode) : OfLostNode(lost, AddNode));

    /// <summary>For a program that fails.</summary>
    public ServiceHelp OfFailure(DateTimeOffset now, bool hasEnded = false)
    {
        var causes = service.Spec.DependsOn.SelectMany(dependency => ProblemsOf(dependency.Service)).ToList();
        causes.Insert(0, ProblemIds.OfOomKills(service.Id));
        var release = ReleaseProblems.FailedRelease(view, ProblemObjects.StackOf(service));
        var isDeployed = release is { Outcome: not Release.Types.Outcome.RolledBack };
        if (isDeployed && release!.Services.Any(released => released.ServiceId == service.Id))
        {
            causes.Add(ProblemIds.OfRelease(release.Stack));
        }

        if (service.UpdateStatus is not null && !StatusCauses.IsPausedByOperator(service))
        {
            causes.Add(ProblemIds.OfPausedUpdate(service.Id));
        }

        var fix = LacksRegistryImage() ? FixPull : Fix;
        if (service.IsJob())
        {
            return new(causes, fix.Then("run it again", ActionOf(ActionKind.RestartService)));
        }

        // A release that has failed offers the way back in a problem of its own.
        var goBack = ReleaseProblems.GoBack(view, ProblemObjects.StackOf(service), IsBeingReleased, now);
        var restores = DoubtProblems.RestoresFor(view, service);
        return new(causes, [hasEnded ? fix.Then("start it", Start) : fix, goBack, .. restores]);
    }

    public Remedy[] OfPausedUpdate()
    {
        var rollBack = ServiceRollbackRemedy.Of(view, service)
            .If(service.UpdateStatus.State == UpdateStatus.Types.UpdateState.Paused);
        var fix = IsFailedPull(service.UpdateStatus.Message) ? FixPull : Fix;
        var resume = ActionOf(ActionKind.ResumeService);
        return StatusCauses.IsPausedByOperator(service)
            ? [Remedy.Do("continue", resume), rollBack]
            : [rollBack, fix.Then("continue", resume)];
    }

    private RemedyAction ActionOf(ActionKind kind) => RemedyActions.OnService(kind, service);

    // Only if that ends the problem, and removes nothing but the replicas without a node.
    // A release in progress would succeed by it, although its replicas have never run.
    private Remedy ScaleDown(Assessment assessment, DateTimeOffset now)
    {
        var ready = (ulong)assessment.Ready;
        var isScaledByHand = service.Spec is { Replicated: not null, Autoscale: null };
        var isSettled = service.UpdateStatus?.State
            is null or UpdateStatus.Types.UpdateState.Completed or UpdateStatus.Types.UpdateState.RollbackCompleted;
        var unready = view.Assess(service, now).Slots.Where(slot => !slot.IsServing);
        var placed = ready == 1 ? "the replica that has" : $"the {ready} replicas that have";
        return Remedy.Do($"run only {placed} a node", RemedyActions.OnService(ActionKind.ScaleService, service, ready))
            .If(isScaledByHand && isSettled && ready > 0 && ready >= service.Spec.MinReady)
            .If(!IsBeingReleased)
            .If(unready.All(slot => slot.Obstacle == SlotObstacle.NoSuitableNode));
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
