using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;
using Type = SwarmOrleans.Contracts.VolumeOperation.Types.Type;

namespace SwarmOrleans.Control.Volumes;

/// <summary>Turns requests into operations, and refuses those that the view shows cannot succeed. Pure; refusals are <see cref="UseCaseException"/>s.</summary>
public static class OperationPlans
{
    public static VolumeOperation Of(Type type, LocalVolumeRequest request, StoreView view)
    {
        if (type != Type.Claim || !LocalMounts.IsBind(request.Volume))
        {
            RequireName(request.Volume);
        }

        var (source, target) = NodesOf(type, request, view);
        var operation = new VolumeOperation
        {
            Type = type,
            Volumes = { type == Type.Move ? MovingWith(view, source, request.Volume) : [request.Volume] },
            SourceNodeId = source,
            SourceNodeName = view.NodeName(source),
            TargetNodeId = target,
            TargetNodeName = view.NodeName(target),
            Force = request.Force,
        };
        foreach (var nodeId in operation.NodeIds)
        {
            operation.Volumes.ToList().ForEach(volume => RequireUnlocked(view, nodeId, volume));
        }

        CopyingNodes(operation).ForEach(id => RequireAgent(view, id));
        RequireData(operation, view);
        if (!(type == Type.Backup && request.Live))
        {
            AddUsers(operation, view);
            RequireRoomToStartAgain(operation, view);
        }

        if (request.KeepsMinReady)
        {
            RequireMinReady(operation, view);
        }

        return operation;
    }

    /// <summary>The nodes whose agents read or write the data.</summary>
    public static List<string> CopyingNodes(VolumeOperation operation) => operation.Type switch
    {
        Type.Claim => [],
        Type.Restore => [operation.TargetNodeId],
        _ => [.. operation.NodeIds],
    };

    /// <summary>The volume, then the others that the same slots mount on the node, transitively: a task needs all its volumes on one node.</summary>
    public static List<string> MovingWith(StoreView view, string nodeId, string volume)
    {
        var slots = view.LocalVolumes.ClaimsOn(nodeId).Where(c => IsMounted(view, c)).GroupBy(c => (c.Service, c.Slot), c => c.Volume).ToList();
        List<string> volumes = [volume];
        for (var i = 0; i < volumes.Count; i++)
        {
            foreach (var slot in slots.Where(s => s.Contains(volumes[i])))
            {
                volumes.AddRange(slot.FirstOrDefault(LocalMounts.IsBind) is { } path
                    ? throw UnmovableBind(view, nodeId, slot.Key.Service, path)
                    : slot.Except(volumes).Order(StringComparer.Ordinal).ToList());
            }
        }

        return volumes;
    }

    public static UseCaseException UnmovableBind(StoreView view, string nodeId, string service, string path) => UseCaseException.Precondition(
        $"service {service} writes to bind mount {path}, which cannot be moved; copy it yourself, then run \"swarmctl volume release {path} --node {view.NodeName(nodeId)}\""
        + (view.FindByName<Service>(service) is { } bound
            && ProjectPins.DirectoryOf(view, bound) is not null
            ? ", and \"swarmctl compose up --relocate-mounts\" in the copy"
            : ""));

    public static void RequireName(string volume)
    {
        if (!LocalMounts.IsVolumeName(volume))
        {
            throw UseCaseException.Invalid(LocalMounts.IsBind(volume)
                ? $"{volume} is a bind mount, which can only be claimed or released"
                : "volume: a name has 2 to 255 letters, digits and _.- and starts with a letter or digit");
        }
    }

    public static void RequireAgent(StoreView view, string nodeId)
    {
        var problem = view.Find<Node>(nodeId) switch
        {
            null => "is not in the swarm",
            { Description.IsEngine: true } => "is a stock Docker engine, which gives no access to its volumes",
            var node when !view.IsConnected(nodeId) || node.Description is null => "is not READY",
            var node when node.Description.RunsProcesses() => "runs tasks as processes and has no volumes",
            _ => null,
        };
        if (problem is not null)
        {
            throw UseCaseException.Precondition($"node {view.NodeName(nodeId)} {problem}");
        }
    }

    public static void RequireUnlocked(StoreView view, string nodeId, string volume)
    {
        // The claims of a dead node can still be released or taken over.
        if (view.IsConnected(nodeId) && MoveSwaps.ObstacleOf(view, nodeId, volume) is { } unreverted)
        {
            throw UseCaseException.Precondition(unreverted).Because(ErrorReason.InUse);
        }

        // A restore locks its volumes again if its load fails.
        var locks = view.LocalVolumes.ActiveOperations.Where(o => o.IsLocking || o.RestoreId.Length > 0);
        if (locks.FirstOrDefault(o => o.Volumes.Contains(volume) && o.NodeIds.Contains(nodeId)) is { } operation)
        {
            throw UseCaseException.Precondition($"the {operation.Title} is in progress; wait, or run \"swarmctl volume cancel {volume}\"").Because(ErrorReason.InUse);
        }
    }

    // A task that still runs on a full disk would get no new container after its stop.
    public static void RequireRoomToStartAgain(VolumeOperation operation, StoreView view)
    {
        var full = NodeConditions.Current(view.Find<Node>(operation.SourceNodeId)?.Status).FirstOrDefault(
            condition => condition is { IsExhausted: true, Type: NodeCondition.Types.Type.DiskPressure });
        if (operation is { Type: Type.Backup, ServiceIds.Count: > 0 } && full is not null)
        {
            throw UseCaseException.Precondition(
                $"the tasks of volume {operation.Volumes[0]} might not start again on {operation.SourceNodeName}: "
                + $"{full.Message}; free space, or move the volume. --live stops nothing, but is unsafe for databases");
        }
    }

    // A move would make a wrong copy the expected one without anybody having chosen it.
    private static void RequireData(VolumeOperation operation, StoreView view)
    {
        var volume = operation.Volumes[0];
        if (operation.Type == Type.Claim
            && view.LocalVolumes.Copy(operation.TargetNodeId, volume) is { IsMissing: true })
        {
            throw UseCaseException.Precondition(
                $"volume {volume} on {operation.TargetNodeName} is missing; "
                + $"to start empty, run \"swarmctl volume release {volume} --node {operation.TargetNodeName}\"");
        }

        var chosen = view.LocalVolumes.Copy(operation.TargetNodeId, volume);
        var takesOver = operation is { Type: Type.Claim, SourceNodeId.Length: > 0 };
        if (takesOver && chosen is not null && CopySources.FaultOf(view, chosen) is { } unmounted)
        {
            throw UseCaseException.Precondition($"{unmounted.Problem}; mount it first");
        }

        if (operation.Type != Type.Move)
        {
            return;
        }

        var judge = new CopyJudge(view);
        foreach (var claim in OperationWrites.SourceClaims(view, operation))
        {
            if (judge.FaultOf(claim) is { } fault)
            {
                throw UseCaseException.Precondition($"{fault.Problem}; {fault.Remedy}");
            }
        }
    }

    private static (string Source, string Target) NodesOf(Type type, LocalVolumeRequest request, StoreView view)
    {
        if (type == Type.Backup)
        {
            return (Find(request.NodeId, "--node"), "");
        }

        if (request.NodeId.Length == 0)
        {
            return type == Type.Restore && LocalVolumeQueries.List(view, request.Volume).Count > 0
                ? ("", Find("", "--node"))
                : throw UseCaseException.Invalid($"{(type == Type.Move ? "--to" : "--node")}: name the node for volume {request.Volume}");
        }

        var target = view.Find<Node>(request.NodeId) ?? throw UseCaseException.NotFound("node", request.NodeId);
        var copy = view.LocalVolumes.Copy(target.Id, request.Volume);
        var acceptsEmpty = copy is { Mark: not VolumeCopy.Types.Mark.Stale } && copy.IsUnmounted();
        if (type == Type.Claim && acceptsEmpty && request.FromNodeId.Length == 0)
        {
            return ("", target.Id);
        }

        var hasBoundData = copy is { Mark: VolumeCopy.Types.Mark.Bound, Source.IsMissing: false };
        if (type == Type.Claim && target.RunsSwarmd() && !hasBoundData)
        {
            // Other nodes report no volumes, so the operator is trusted.
            Find(target.Id, "--node");
        }

        var claimed = LocalVolumeQueries.List(view, request.Volume).FindAll(v => v.State == LocalVolume.Types.State.Claimed);
        var takesOver = claimed.Exists(v => v.NodeId != target.Id) && !(type == Type.Claim && HasUnclaimedWaiter(view, request.Volume));
        var isClaimed = claimed.Exists(v => v.NodeId == target.Id);
        var lacksSource = type == Type.Claim && takesOver && isClaimed && request.FromNodeId.Length == 0;
        if (lacksSource && !AwaitsAcceptance(view, target.Id, request.Volume))
        {
            throw UseCaseException.Precondition(
                $"volume {request.Volume} is claimed on {string.Join(", ", claimed.Select(v => v.NodeName))}; name the node that gives up its claims with --from");
        }

        var hasSource = type == Type.Move || request.FromNodeId.Length > 0 || (takesOver && !isClaimed);
        var source = hasSource ? Find(request.FromNodeId, "--from") : "";
        return source != target.Id ? (source, target.Id) : throw UseCaseException.Precondition($"volume {request.Volume} is already on {target.DisplayName()}");

        string Find(string nodeId, string flag) => LocalVolumeQueries.Resolve(view, request.Volume, nodeId, flag).NodeId;
    }

    // A claim of such a copy accepts it as it is, and the other replicas keep theirs.
    private static bool AwaitsAcceptance(StoreView view, string nodeId, string volume)
    {
        var judge = new CopyJudge(view);
        var claims = view.LocalVolumes.ClaimsOn(nodeId).Where(claim => claim.Volume == volume);
        return view.LocalVolumes.Copy(nodeId, volume) is { Warning.Length: > 0 }
            || claims.Any(claim => claim.Warning.Length > 0 || judge.FaultOf(claim) is not null);
    }

    // The operator then chooses that slot's copy, and the other replicas keep theirs.
    private static bool HasUnclaimedWaiter(StoreView view, string volume) => view.All<SwarmTask>().Any(t => VolumeMessages.IsWaiting(t)
        && LocalMounts.SourcesOf(t, null).Contains(volume) && view.Find<VolumeClaim>(VolumeClaim.IdOf(t.ServiceAnnotations.Name, t.Slot, volume)) is null
        && view.LocalVolumes.ClaimsOf(volume).All(c => c.Service == t.ServiceAnnotations.Name) && t.Spec.Placement?.ShareVolumes != true);

    // A claim outlives its mount. Those of a removed service are taken as they are.
    public static bool IsMounted(StoreView view, VolumeClaim claim) => claim.Role != VolumeClaim.Types.Role.Unpinned && (view.FindByName<Service>(claim.Service) is { } service
        ? Array.Exists([service.Spec, service.ActiveSpec()], spec => LocalMounts.SourcesOf(
            new SwarmTask { Spec = spec?.Task, ServiceId = service.Id, ServiceAnnotations = spec?.Annotations, Slot = claim.Slot }, null).Contains(claim.Volume))
        : !LocalMounts.IsBind(claim.Volume));

    public static void AddUsers(VolumeOperation operation, StoreView view)
    {
        var users = LocalVolumeQueries.UsersOf(view, operation).Where(t => t.IsWanted()).ToList();
        var replaced = users.FindAll(
            task => operation.Type != Type.Backup || !SuspensionStep.CanSuspend(task, view.Find<Node>(task.NodeId)));
        if (operation.Type is Type.Backup or Type.Move)
        {
            NestedVolumes.RequireKept(view, replaced, $"the {operation.Type.ToString().ToLowerInvariant()}");
        }

        foreach (var task in replaced)
        {
            if (task.JobIteration is not null && !task.Status.WaitsForVolume)
            {
                throw UseCaseException.Precondition($"job {task.ServiceAnnotations.Name} is using the volume; wait until it has finished").Because(ErrorReason.InUse);
            }

            if (view.Find<Node>(task.NodeId)?.Spec.Availability == NodeSpec.Types.Availability.Pause)
            {
                throw UseCaseException.Precondition($"node {view.NodeName(task.NodeId)} is paused, so {LocalVolumeQueries.NameOf(task)} could not start there again; activate it first");
            }
        }

        var claims = operation.NodeIds.SelectMany(view.LocalVolumes.ClaimsOn).Where(c => operation.Volumes.Contains(c.Volume) && IsMounted(view, c));
        var services = claims.Select(c => view.FindByName<Service>(c.Service)).Concat(users.Select(t => view.Find<Service>(t.ServiceId))).OfType<Service>().DistinctBy(s => s.Id).ToList();
        operation.ServiceIds.AddRange(services.Select(s => s.Id));
        if (operation.NodeIds.Count() == 2)
        {
            RequireRoom(operation, view, services, users);
        }
    }

    private static void RequireMinReady(VolumeOperation operation, StoreView view)
    {
        var ready = LocalVolumeQueries.UsersOf(view, operation).Where(task => task.IsWanted() && task.IsServing());
        foreach (var tasks in ready.GroupBy(task => task.ServiceId))
        {
            if (view.Find<Service>(tasks.Key) is not { Spec.MinReady: > 0 } service)
            {
                continue;
            }

            var work = new Workspace(ServiceAssessments.InputOf(view, service, DateTimeOffset.UnixEpoch));
            var minimum = new ReadyMinimum(work);
            var reason = minimum.Reason;
            if (!tasks.All(task => minimum.TryStop(work.KeyOf(task))))
            {
                throw UseCaseException.Precondition(
                    $"service {service.Spec.Annotations.Name} cannot spare a replica: {reason}; "
                    + "try again later, or use \"swarmctl volume move\", which ignores the minimum");
            }
        }
    }

    // The tasks must fit on the target together. A service without tasks is checked for one.
    private static void RequireRoom(VolumeOperation operation, StoreView view, List<Service> services, List<SwarmTask> users)
    {
        var moving = users.Where(t => view.Find<Service>(t.ServiceId)?.IsPerNode() != true).ToLookup(t => t.ServiceId);
        var input = VolumeWarnings.InputOf(view).Without(moving.SelectMany(tasks => tasks).Select(t => t.Id).ToHashSet());
        foreach (var (service, task) in services.Where(s => !s.IsPerNode()).OrderBy(s => moving.Contains(s.Id)).SelectMany(s => moving[s.Id].DefaultIfEmpty(), (s, t) => (s, t)))
        {
            if (new PredictedEligibility(service, input).ProblemOf(operation.TargetNodeId) is { } problem)
            {
                throw UseCaseException.Precondition($"service {service.Spec.Annotations.Name} cannot run on {operation.TargetNodeName}: {problem}");
            }

            input = task is null ? input : input.With(new SwarmTask(task) { NodeId = operation.TargetNodeId });
        }
    }
}
