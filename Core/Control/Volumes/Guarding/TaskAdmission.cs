using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;
using Presence = SwarmOrleans.Contracts.ObservedCopy.Types.Presence;
using Role = SwarmOrleans.Contracts.VolumeClaim.Types.Role;

namespace SwarmOrleans.Control.Volumes;

/// <summary>Decides whether a task may use its volumes as its agent finds them (VOL-11, VOL-12). Pure.</summary>
internal sealed class TaskAdmission
{
    private readonly StoreView _view;
    private readonly SwarmTask _task;
    private readonly VolumeDemand _demand;
    private readonly CopyJudge _judge;
    private readonly AdmitTaskResponse _response = new();
    private readonly StoreTransaction _writes = new();

    private TaskAdmission(StoreView view, SwarmTask task)
    {
        _view = view;
        _task = task;
        _demand = VolumeDemand.Of(task, view.Cluster);
        _judge = new CopyJudge(view);
    }

    /// <summary>The response, which holds only once there is nothing left to write.</summary>
    public static (AdmitTaskResponse Response, StoreTransaction Writes) Decide(
        StoreView view, string nodeId, AdmitTaskRequest request)
    {
        var task = view.Find<SwarmTask>(request.TaskId);
        if (task is null || task.NodeId != nodeId || !MayStart(view, task))
        {
            var refusal = new AdmitTaskResponse
            {
                WaitReason = "waiting for the managers to confirm that it should run",
            };
            return (refusal, new StoreTransaction());
        }

        var admission = new TaskAdmission(view, task);
        if (new DatabaseOwners(view, task).Decide(request, admission._writes) is { } twin)
        {
            admission.Wait(twin);
        }
        else if (request.Database is null)
        {
            admission.Check(request);
        }

        return (admission._response, admission._writes);
    }

    // After a reboot, the agent may ask before it has the stop of the task's service.
    private static bool MayStart(StoreView view, SwarmTask task) =>
        !task.Lost
        && ContainerVerdicts.ShouldRun(view, task)
        && view.Find<Service>(task.ServiceId)?.IsStopped() != true;

    private void Check(AdmitTaskRequest request)
    {
        // The names are as the agent has expanded them. An agent cannot make rows for volumes of its own choice.
        var mounted = LocalMounts.SourcesOf(_task, _view.Find<Node>(_task.NodeId)).ToHashSet();
        var claims = _view.LiveClaimsOn(_task.NodeId).ToLookup(claim => claim.Volume);
        foreach (var observed in request.Copies.DistinctBy(copy => copy.Volume))
        {
            var stored = _view.LocalVolumes.Copy(_task.NodeId, observed.Volume);
            var isNamedVolume = mounted.Contains(observed.Volume) && !LocalMounts.IsBind(observed.Volume);
            if (isNamedVolume && stored?.Mark != Mark.Remote)
            {
                Check(observed, stored, [.. claims[observed.Volume]], request);
            }
        }

        foreach (var path in _demand.Volumes.Select(volume => volume.Name).Where(LocalMounts.IsBind))
        {
            if (request.Sources.TryGetValue(path, out var source))
            {
                CheckBind(path, source);
            }
        }

        foreach (var path in VolumeSources.ReadOnlyBindsOf(_task, _view.Find<Node>(_task.NodeId)))
        {
            CheckReadOnlyBind(path, request.Sources.GetValueOrDefault(path));
        }

        if (_response.WaitReason.Length > 0)
        {
            _response.SourcesToCreate.Clear();
            _response.Updates.Clear();
        }
    }

    private void CheckBind(string path, ObservedSource source)
    {
        var stored = _view.LocalVolumes.Copy(_task.NodeId, path);
        var copy = stored?.Clone() ?? CopySources.Blank(_task.NodeId, path);
        CheckSource(copy, source);
        Store(stored, copy);
        var isReleased = source.IsEmpty && _view.Find<VolumeClaim>(_demand.ClaimId(path)) is null;
        if (isReleased && ClaimedRole(path) is { } role)
        {
            // Without a claim, what the task writes from now on would not be backed up.
            _writes.Create(_demand.ClaimOn(_task.NodeId, path, role));
        }
    }

    // Most are on the root file system, and need no row.
    private void CheckReadOnlyBind(string path, ObservedSource? source)
    {
        if (source is null)
        {
            return;
        }

        var stored = _view.LocalVolumes.Copy(_task.NodeId, path);
        var copy = stored?.Clone() ?? CopySources.Blank(_task.NodeId, path);
        CheckSource(copy, source);
        if (stored is not null || copy.HasOwnDisk())
        {
            Store(stored, copy);
        }
    }

    // No policy lets a task write below a mount point: the disk would hide that data when it returns.
    private void CheckSource(VolumeCopy copy, ObservedSource? source)
    {
        CopySources.Observe(_view, copy, source);
        if (CopySources.FaultOf(_view, copy) is { } fault)
        {
            Wait($"{fault.Problem}; {fault.Remedy}");
            return;
        }

        if (copy.CreatesSource)
        {
            _response.SourcesToCreate.Add(copy.Volume);
        }

        var mounts = DataMounts.Of(_task.Spec, _task.JobIteration is not null);
        if (source is not null && mounts.Any(mount => LocalMounts.SourceOf(mount, _task, null) == copy.Volume))
        {
            ExpectedSources.Begin(copy, source);
        }
    }

    private void Check(ObservedCopy observed, VolumeCopy? stored, List<VolumeClaim> claims, AdmitTaskRequest request)
    {
        var volume = observed.Volume;
        var role = ClaimedRole(volume);
        var own = role is null ? null : _view.Find<VolumeClaim>(_demand.ClaimId(volume));
        if ((ObstacleOf(volume, own, claims) ?? MoveSwaps.ObstacleOf(_view, _task.NodeId, volume)) is { } obstacle)
        {
            Wait(obstacle);
            return;
        }

        var blank = CopySources.Blank(_task.NodeId, volume);
        var copy = CopyIdentities.After(stored ?? blank, observed, isClaimed: claims.Count > 0);
        if (role is not null && own is null && observed.Presence != Presence.Inaccessible)
        {
            // The operator has released the volume while the task waited for it.
            _writes.Create(_demand.ClaimOn(_task.NodeId, volume, role.Value));
            copy.Mark = Mark.Found;
            copy.Reason = "";
        }

        CheckSource(copy, request.Sources.GetValueOrDefault(volume));
        if (!copy.IsUnmounted() && !copy.IsReplaced())
        {
            Judge(copy, own, claims);
        }

        Store(stored, copy);
        if (copy.Warning.Length > 0)
        {
            _response.Warnings.Add(copy.Warning);
        }

        var wantsUpdate = request.WantsUpdates && observed.Presence == Presence.Present;
        if (wantsUpdate && NextIdentity(observed, own, claims) is { } next)
        {
            _response.Updates.Add(new IdentityUpdate { Volume = volume, Previous = observed.Identity, Next = next });
        }
    }

    private string? ObstacleOf(string volume, VolumeClaim? own, List<VolumeClaim> claims)
    {
        var locking = _view.LocalVolumes.ActiveOperations.FirstOrDefault(
            operation =>
                operation.IsLocking && operation.Volumes.Contains(volume) && operation.NodeIds.Contains(_task.NodeId));
        if (locking is not null)
        {
            return $"the {locking.Title} is in progress; to abort it, run \"swarmctl volume cancel {volume}\"";
        }

        if (own is not null && own.NodeId != _task.NodeId)
        {
            return $"volume {volume} of this slot is now on {_view.NodeName(own.NodeId)}; "
                + $"replace the task with \"swarmctl service update {_demand.Service} --force\"";
        }

        if (claims.Count > 0 && _view.Cluster?.VolumeCensus > 0)
        {
            return "the cluster was restored, and a node that has not reported yet may have a newer copy of "
                + $"volume {volume}; \"swarmctl node ls\" shows the nodes that are not READY";
        }

        return null;
    }

    private void Judge(VolumeCopy copy, VolumeClaim? own, List<VolumeClaim> claims)
    {
        // A one-off task has no claim, and stands in for the service whose volume it mounts.
        var claim = own ?? (_task.Spec.OneOff is null ? null : claims.FirstOrDefault());
        if (claim is null || _judge.FaultOf(claim, copy) is not { } fault)
        {
            return;
        }

        if (!fault.IsDisputed && own is not null && _demand.HasNoData(copy.Volume, copy) && claims.Count == 1)
        {
            copy.Expected = copy.Identity;
            return;
        }

        var isOptional = _demand.IsOptional(copy.Volume, copy);
        var isRequired = !isOptional && claims.Exists(IsRequired);
        var mustWait = own is null ? isRequired : _demand.Policy == VolumeAffinity.Require && !isOptional;
        if (fault.IsDisputed || mustWait)
        {
            Wait($"{fault.Problem}; {fault.Remedy}");
            return;
        }

        var warning = $"{fault.Problem}; {_demand.SlotName} starts without that data, "
            + "which --volume-affinity require prevents";
        if (own is null || isRequired)
        {
            // The fault must still stop the service that requires the data.
            _response.Warnings.Add(warning);
            return;
        }

        copy.Expected = copy.Identity;
        copy.Warning = $"{warning}; dismiss this with "
            + $"\"swarmctl volume claim {copy.Volume} --node {_view.NodeName(copy.NodeId)}\"";
        copy.WarnedTaskId = _task.Id;
    }

    private CopyIdentity? NextIdentity(ObservedCopy observed, VolumeClaim? own, List<VolumeClaim> claims)
    {
        var isFirst = observed.Identity is null;
        if (isFirst ? claims.Count == 0 : !Writes(observed.Volume))
        {
            return null;
        }

        var next = isFirst
            ? CopyIdentities.First(_view, _task.Id)
            : CopyIdentities.InCluster(_view, observed.Identity!);
        if (!isFirst)
        {
            next.Generation++;
        }

        if (own?.Role == Role.Writer)
        {
            next.WriterClaimId = own.Id;
            next.WriterVersion = Math.Max(next.WriterVersion, own.Meta.Version.Index);
            next.SupersededVersion = 0;
        }

        return next;
    }

    private void Store(VolumeCopy? stored, VolumeCopy copy)
    {
        if (stored is null)
        {
            if (copy.Identity is not null || copy.Source is not null)
            {
                _writes.Create(copy);
            }
        }
        else if (!copy.Equals(stored))
        {
            _writes.Update(copy);
        }
    }

    // Null for a task that is not tied to the volume: its placement has written no claim, or only an unpinned one.
    private Role? ClaimedRole(string volume)
    {
        var hasSlot = _task.Spec.OneOff is null
            && !_task.IsCanary()
            && !_view.Find<Service>(_task.ServiceId).IsPerNode();
        foreach (var (name, role) in _demand.Volumes)
        {
            if (hasSlot && name == volume && role != Role.Unpinned)
            {
                return role;
            }
        }

        return null;
    }

    private bool IsRequired(VolumeClaim claim)
    {
        var spec = _view.FindByName<Service>(claim.Service)?.Spec.Task;
        return VolumeDemand.PolicyOf(spec, _view.Cluster) == VolumeAffinity.Require;
    }

    private bool Writes(string volume) =>
        ContainerVerdicts.WrittenSources(_task, _view.Find<Node>(_task.NodeId)).Contains(volume);

    private void Wait(string reason)
    {
        if (_response.WaitReason.Length == 0)
        {
            _response.WaitReason = VolumeMessages.Waiting + reason;
        }
    }
}
