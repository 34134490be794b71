using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Presence = SwarmOrleans.Contracts.ObservedCopy.Types.Presence;
using ServerSeries = SwarmOrleans.Contracts.Databases.ServerSeries;
using Verdict = SwarmOrleans.Contracts.DataCheck.Types.Verdict;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>
/// The volumes and bound directories of a world's nodes. Their agents report them every second, and ask the real
/// guard before a task starts. The image "mysql" has its tag as its server's version.
/// </summary>
internal sealed class FakeDisks(ReleaseWorld world) : IVolumeAgents
{
    private readonly Dictionary<(string NodeId, string Name), Folder> _folders = [];
    private readonly Dictionary<string, LocalVolumeResponse> _responses = [];
    private long _writes;

    public LocalVolumeCatalog Catalog => new(world.Store, this);

    public VolumeOperations Operations => field ??=
        new(world.Store, this, VolumeBackups.Instance, new RandomIdSource(new Random(3)));

    /// <summary>What an agent finds when a new image has exited.</summary>
    public Verdict Verdict { get; set; } = Verdict.Unchanged;

    /// <summary>Runs as soon as a task may use its volumes.</summary>
    public Action<SwarmTask> OnStart { get; set; } = _ => { };

    public void Write(SwarmTask task, string path, string row)
    {
        var (folder, file) = Locate(task, path);
        folder!.Files[file] = row;
        folder.LastChange = ++_writes;
    }

    /// <summary>Empty if the task finds no such file.</summary>
    public string Read(SwarmTask task, string path)
    {
        var (folder, file) = Locate(task, path);
        return folder?.Files.GetValueOrDefault(file) ?? "";
    }

    /// <summary>Takes a volume or directory away. The result puts it back.</summary>
    public Action Delete(string name)
    {
        Assert.True(_folders.Remove(("a", name), out var folder));
        return () => _folders[("a", name)] = folder;
    }

    /// <summary>A new directory with a file that no task has written, as from a checkout.</summary>
    public void CheckOut(string path) =>
        _folders[("a", path)] = new Folder { Files = { ["/README"] = "text" }, LastChange = ++_writes };

    /// <summary>Why a task must not start; empty if it may.</summary>
    public string Admit(SwarmTask task)
    {
        if (Ask(task, wantsUpdates: false).WaitReason is { Length: > 0 } reason)
        {
            return reason;
        }

        foreach (var name in LocalMounts.SourcesOf(task, world.View.Find<Node>(task.NodeId)))
        {
            _folders.TryAdd((task.NodeId, name), new Folder());
        }

        var response = Ask(task, wantsUpdates: true);
        Apply(task.NodeId, response.Updates);
        if (response.WaitReason.Length == 0)
        {
            OnStart(task);
        }

        return response.WaitReason;
    }

    /// <summary>Adds what an agent says of a started container's data.</summary>
    public void Complete(SwarmTask task, SwarmTaskStatus status)
    {
        if (status.State is < TaskState.Starting or TaskState.Rejected)
        {
            return;
        }

        status.Container.ContainerId = task.Id;
        if (task.Spec.Container.Image.Split(':') is ["mysql", var tag])
        {
            status.ServerVersion = ServerSeries.OfTag(tag, "MYSQL_VERSION");
        }

        if (task.MayUpgradeData)
        {
            var hasExited = status.State > TaskState.Running;
            status.DataCheck = new DataCheck { Verdict = hasExited ? Verdict : Verdict.Unknown };
        }
    }

    public async Task StepAsync()
    {
        foreach (var node in world.View.All<Node>().Where(node => !TaskFacts.IsDown(node)))
        {
            await ReportAsync(node.Id);
        }

        foreach (var operation in world.View.LocalVolumes.ActiveOperations)
        {
            world.Commit(OperationWrites.Complete(world.View, operation));
            var done = world.View.Find<VolumeOperation>(operation.Id)!.Clone();
            done.Phase = VolumeOperation.Types.Phase.Done;
            world.Commit(new StoreTransaction().Update(done));
        }
    }

    public Task<NodeVolumes> InspectAsync(
        string nodeId, IEnumerable<string> volumes, bool measure, CancellationToken cancellationToken)
    {
        var present = volumes.Where(name => _folders.ContainsKey((nodeId, name)));
        var found = present.Select(name => new NodeVolume { Name = name });
        return Task.FromResult(new NodeVolumes { Volumes = { found } });
    }

    public Task RemoveAsync(string nodeId, string volume, CancellationToken cancellationToken)
    {
        _folders.Remove((nodeId, volume));
        return Task.CompletedTask;
    }

    public Task SupersedeAsync(string nodeId, string volume, CopyIdentity mark, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<long> MakeRoomAsync(string nodeId, long bytes, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<StagedCopy> StageAsync(
        string sourceNodeId,
        string targetNodeId,
        RestoreCommand import,
        Action<int> progress,
        CancellationToken cancellationToken) => throw new NotSupportedException();

    private (Folder? Folder, string File) Locate(SwarmTask task, string path)
    {
        if (DatabaseSpecs.HolderOf(task.Spec.Container.Mounts, path) is not { } mount)
        {
            return (null, path);
        }

        var file = mount.VolumeOptions?.Subpath + path[mount.Target.Length..];
        return (Find(task.NodeId, LocalMounts.SourceOf(mount, task, null)), file);
    }

    private Folder? Find(string nodeId, string name) => _folders.GetValueOrDefault((nodeId, name));

    private AdmitTaskResponse Ask(SwarmTask task, bool wantsUpdates)
    {
        var request = new AdmitTaskRequest { TaskId = task.Id, WantsUpdates = wantsUpdates };
        foreach (var name in LocalMounts.SourcesOf(task, world.View.Find<Node>(task.NodeId)))
        {
            var folder = Find(task.NodeId, name);
            if (LocalMounts.IsBind(name))
            {
                request.Sources[name] = Observe(name, folder);
                continue;
            }

            request.Copies.Add(new ObservedCopy
            {
                Volume = name,
                Presence = folder is null ? Presence.Missing : Presence.Present,
                Identity = folder?.Identity,
                IsUnwritten = folder is { Files.Count: 0 },
            });
        }

        return new VolumeAdmissions(world.Store).AdmitAsync(task.NodeId, request, default).GetAwaiter().GetResult();
    }

    private async Task ReportAsync(string nodeId)
    {
        var inventory = new VolumeInventory { HasIdentities = true };
        foreach (var ((_, name), folder) in _folders.Where(f => f.Key.NodeId == nodeId && f.Key.Name[0] != '/'))
        {
            inventory.Local.Add(name);
            inventory.Unwritten.AddRange(folder.Files.Count == 0 ? [name] : []);
            if (folder.Identity is not null)
            {
                inventory.Identities[name] = folder.Identity;
            }
        }

        foreach (var path in _responses.GetValueOrDefault(nodeId)?.WatchedPaths ?? [])
        {
            inventory.Sources[path] = Observe(path, Find(nodeId, path));
        }

        var response = await Catalog.ReportAsync(nodeId, inventory, default);
        _responses[nodeId] = response;
        Apply(nodeId, response.Updates);
        foreach (var folder in response.Unmarked.Select(path => Find(nodeId, path)))
        {
            folder?.Lineage ??= $"lineage{++_writes}";
        }
    }

    private void Apply(string nodeId, IEnumerable<IdentityUpdate> updates)
    {
        foreach (var update in updates)
        {
            Find(nodeId, update.Volume)?.Identity = update.Next;
        }
    }

    private static ObservedSource Observe(string path, Folder? folder) => new()
    {
        Path = path,
        MountPoint = "/",
        IsMissing = folder is null,
        IsEmpty = folder is not { Files.Count: > 0 },
        Lineage = folder?.Lineage ?? "",
        LastChange = folder?.LastChange ?? 0,
    };

    private sealed class Folder
    {
        public Dictionary<string, string> Files { get; } = [];

        public CopyIdentity? Identity { get; set; }

        public string? Lineage { get; set; }

        public long LastChange { get; set; }
    }
}
