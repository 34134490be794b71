using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Control.Backups;

/// <summary>Makes the rows of an upgrade (BAK-70). Refusals are <see cref="UseCaseException"/>s. Pure.</summary>
internal sealed class UpgradePlans(StoreView view, UpgradeDatabaseRequest request)
{
    private readonly Service _service =
        view.Find<Service>(request.ServiceId) ?? throw UseCaseException.NotFound("service", request.ServiceId);

    private string Name => _service.Spec.Annotations.Name;

    public UseCaseException Refusal(string cause) => UseCaseException.Precondition($"cannot upgrade {Name}: {cause}");

    /// <summary>The one task that runs the old version.</summary>
    public SwarmTask FindServer()
    {
        if (UpgradeFacts.InProgress(view, _service.Id) is { } active)
        {
            throw RestoreFacts.InProgress(active);
        }

        if (_service.Spec is not { Replicated.Replicas: 1, Autoscale: null, Task.Container: not null })
        {
            throw Refusal("it must have exactly one replica; replicated servers are not supported");
        }

        var isDeploying = _service.UpdateStatus?.State is State.Updating or State.RollbackStarted
            || view.ReleasesOf(ProblemObjects.StackOf(_service)) is [.., { Outcome: Release.Types.Outcome.Running }];
        if (isDeploying)
        {
            throw Refusal("a deployment is in progress; wait for its end");
        }

        var task = view.Tasks.OfService(_service.Id).FirstOrDefault(task => task.IsWanted() && task.IsServing());
        if (task is null || task.Spec.Container.Image != _service.Spec.Task.Container.Image)
        {
            throw Refusal("it must be running, with the image that fits its data; deploy that with its mount first");
        }

        OperationPlans.RequireAgent(view, task.NodeId);
        return task;
    }

    /// <summary>A spec with the new version.</summary>
    public ServiceSpec FindWanted()
    {
        if (request.Image.Length == 0)
        {
            return view.Find<ServiceProgress>(_service.Id)?.RefusedSpec
                ?? throw Refusal("no update with a new version has been refused; name the new image with --image");
        }

        if (ImageReference.TryParse(request.Image) is null && SwarmImage.Of(request.Image) is null)
        {
            throw UseCaseException.Invalid($"image: \"{request.Image}\" is not a valid image reference");
        }

        var spec = _service.Spec.Clone();
        spec.Task.Container.Image = request.Image;
        ImagePins.Apply(view, spec, _service.Spec);
        return spec;
    }

    /// <summary>One row for each volume with files of the server. The first has the data directory.</summary>
    public PreparedRestore Prepare(ServerFacts facts, IIdSource ids, DateTimeOffset now)
    {
        var task = FindServer();
        var wanted = FindWanted();
        var mounts = facts.Directories.Prepend(facts.Data).Select(path => HolderOf(task, path)).Distinct().ToList();
        var upgrade = new DatabaseUpgrade
        {
            ServiceId = _service.Id,
            ServiceName = Name,
            MountSource = mounts[0].Source,
            Former = ServerVersions.Of(_service.Spec, mounts[0], facts.Major),
            Facts = facts,
            TaskId = task.Id,
            Slot = task.Slot,
        };
        upgrade.Next = ServerVersions.Of(wanted, ServerVersions.MountOf(wanted, upgrade) ?? mounts[0], major: 0);
        if (request.Image.Length > 0 && upgrade.Next.ImageLabel.Length > 0)
        {
            upgrade.Next.ImageLabel = request.Image;
        }

        var rows = mounts.ConvertAll(mount => RestoreRows.Of(view, UnitOf(task, mount), task.NodeId, ids));
        foreach (var row in rows)
        {
            row.Force = true;
            row.Progress.Source = RestoreProgress.Types.Source.Upgrade;
            row.Progress.RestoredTime = now.ToTimestamp();
        }

        var plan = new RestorePlan { Upgrade = upgrade };
        rows[0].Plan = plan;
        var migrations = RestoreScope.Of(view, rows, now).Where(entry => entry is { IsMigration: true, IsHeld: true });
        if (migrations.FirstOrDefault(m => view.Tasks.OfService(m.Id).Any(t => t.IsServing())) is { } running)
        {
            throw Refusal($"migration {running.Name} is running; wait for its end");
        }

        return new PreparedRestore(rows, plan, []);
    }

    private Mount HolderOf(SwarmTask task, string path)
    {
        var mounts = _service.Spec.Task.Container.Mounts;
        var holder = DatabaseSpecs.HolderOf(mounts, path);
        if (holder is not { Source.Length: > 0 } || task.Status.NestedVolumes.Any(IsUnmountedHolder))
        {
            throw Refusal($"{path} is not in a named volume or a bind mount");
        }

        if (holder.VolumeOptions?.Subpath.Length > 0 || mounts.Count(mount => mount.Source == holder.Source) > 1)
        {
            throw Refusal($"{VolumeNames.TitleOf(holder.Source)} must be mounted once, and without a subpath");
        }

        return holder;

        bool IsUnmountedHolder(string volume) =>
            DatabaseSpecs.IsWithin(path, volume) && !DatabaseSpecs.IsWithin(holder.Target, volume);
    }

    private BackupUnit UnitOf(SwarmTask task, Mount mount)
    {
        var node = view.Find<Node>(task.NodeId);
        var source = LocalMounts.Normalize(LocalMounts.SourceOf(mount, task, node?.Description));
        var unit = BackupUnits.Of(view).Find(unit => unit.Volume == source && unit.NodeId == task.NodeId);
        if (unit is not { Claims.Count: > 0 } || mount.VolumeOptions?.DriverConfig?.Options.Count > 0)
        {
            throw Refusal(
                $"{VolumeNames.TitleOf(source)} cannot be set aside; that needs a local volume without driver "
                + "options or a bind mount that is not inside another, and a volume affinity other than none");
        }

        return LocalMounts.IsBind(source) ? unit with { Bind = unit.Bind ?? new BindSource() } : unit;
    }
}
