using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Guarding;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Restores;

/// <summary>
/// A project and its operator. Its database on w01 is backed up as a dump. Its application on w02 waits for a
/// migration, has two volumes, and has no restart policy.
/// </summary>
internal sealed class Shop(SimWorld world)
{
    public const string Name = "shop";

    public static IReadOnlyList<string> Volumes { get; } = ["db", "files", "index"];

    public SimWorld World => world;

    public StoreView View => world.Observer.Current;

    public int Migrations { get; private set; }

    public bool MigrationIsJob { get; set; }

    /// <summary>Without pins, the scheduler chooses the nodes.</summary>
    public bool IsPinned { get; set; } = true;

    public string FilesMode { get; set; } = "pause";

    public Action<ServiceSpec>? EditDatabase { get; set; }

    /// <summary>Of the claimed copies.</summary>
    public int[] Contents => [.. Volumes.Select(v => world.LocalVolumes.Content.GetValueOrDefault((NodeOf(v), v)))];

    private SimManager Manager => world.Managers.Values.First(manager => manager.IsUp);

    public string NodeOf(string volume) => View.LocalVolumes.ClaimsOf(volume).Single().NodeId;

    public bool Runs(string volume) => world.Agents[NodeOf(volume)].Machine.UsersOf(volume).Count == 1;

    public T Get<T>()
        where T : notnull => Manager.Features.GetRequiredService<T>();

    /// <summary>Starts a swarm with guarded volumes.</summary>
    public async Task StartAsync()
    {
        world.OnContainerStart += (_, task) => Migrations += task.ServiceAnnotations.Name == "migrate" ? 1 : 0;
        foreach (var agent in world.Agents.Values)
        {
            SimGuardedEngine.Attach(world, agent);
        }

        await world.StartAsync();

        // Simulated managers have no agents that would describe them.
        var description = new NodeDescription();
        ProtocolLevels.Advertise(description, allowsExec: true);
        var managers = View.Nodes.WithRole(NodeRole.Manager).Select(n => new Node(n) { Description = description });
        await Manager.Store.CommitAllAsync([.. managers.Select(node => new StoreTransaction().Update(node))], default);
    }

    /// <summary>Deploys, writes 1 to every volume, and enables backups.</summary>
    public async Task OpenAsync()
    {
        await StartAsync();
        await DeployAsync(version: 1);
        Write(1);
        var settings = new BackupSettings { Schedule = "0 3 1 7 *", KeepLast = 100, PauseLimit = new Duration() };
        var target = new BackupTarget { Id = BackupTarget.RowId, Access = new() { Url = "/t" }, Settings = settings };
        await Get<BackupWrites>().EnableAsync(target, default);
    }

    public void Write(int content)
    {
        foreach (var volume in Volumes)
        {
            world.LocalVolumes.Content[(NodeOf(volume), volume)] = content;
        }
    }

    public async Task DeployAsync(int version)
    {
        await BeginDeploymentAsync(version);
        await UntilReleasedAsync();
    }

    public async Task BeginDeploymentAsync(int version)
    {
        var request = new DeployStackRequest { Name = Name, Services = { SpecsOf(version) } };
        await new StackDeployments(Manager.Store, world.Ids, Manager.Clock).DeployAsync(request, default);
    }

    /// <summary>Deploys another project on the database's node. Its service and its volume have its name.</summary>
    public async Task AddProjectAsync(string name, string? manualStep = null)
    {
        var spec = SpecOf(name, $"{Behaviour.Good}:1", "w01", name);
        spec.Annotations.Labels["com.docker.stack.namespace"] = name;
        if (manualStep is not null)
        {
            spec.Annotations.Labels["swarmorleans.restore-step"] = manualStep;
        }

        var request = new DeployStackRequest { Name = name, Services = { spec } };
        await new StackDeployments(Manager.Store, world.Ids, Manager.Clock).DeployAsync(request, default);
        await UntilAsync("it runs", () => View.ReleasesOf(name) is [{ Outcome: Release.Types.Outcome.Succeeded }]);
        world.LocalVolumes.Content[("w01", name)] = 1;
        await BackUpAsync(name);
    }

    /// <summary>Adds a service with a volume of its name.</summary>
    public async Task AddServiceAsync(string name, string node)
    {
        var spec = SpecOf(name, $"{Behaviour.Good}:1", node, name);
        await new Services(Manager.Store, world.Ids, Manager.Clock).CreateAsync(spec, default);
        await UntilAsync("it runs", () => View.LocalVolumes.ClaimsOf(name).Count > 0 && Runs(name));
    }

    public async Task RollBackAsync(ulong number)
    {
        var releases = new StackReleases(Manager.Store, world.Ids, Manager.Clock);
        var request = new RollBackStackRequest { Name = Name, Number = number };
        await releases.RollBackAsync(await releases.PrepareAsync(request, default), default);
        await UntilReleasedAsync();
    }

    public async Task BackUpAsync(params string[] names)
    {
        await Get<BackupWrites>().RequestAsync(names, default);
        await UntilBackedUpAsync();
    }

    public Task UntilBackedUpAsync() => UntilAsync(
        "the backups are good",
        () => View.LocalVolumes.ActiveOperations.Count == 0
            && View.All<BackupRecord>().All(r => r is { IsRequested: false, IsRunning: false, Error.Length: 0 }));

    public Task<List<VolumeRestore>> BeginAsync(StartRestoreRequest? request = null) =>
        OrderAsync(request ?? new StartRestoreRequest { Project = Name, Force = true });

    public Task<List<VolumeRestore>> OrderAsync(RestoreOrder order) =>
        PlanRecords.RecordAsync(Get<RestorePlanner>().StartAsync(order, default));

    public async Task<List<VolumeRestore>> RestoreAsync(StartRestoreRequest? request = null) =>
        await SucceedAsync((await BeginAsync(request))[0]);

    public async Task<List<VolumeRestore>> RestoreAsync(RestoreFromBackupRequest request) =>
        await SucceedAsync((await OrderAsync(request))[0]);

    public async Task<List<VolumeRestore>> UndoAsync(string name = Name, bool allowsPartial = false)
    {
        var request = new NamedRestoreRequest { Name = name, AllowsPartial = allowsPartial };
        return await SucceedAsync((await OrderAsync(request))[0]);
    }

    public async Task<List<VolumeRestore>> EndOfAsync(VolumeRestore row)
    {
        await UntilAsync("the restore ends", () => !View.Find<VolumeRestore>(row.Id)!.IsInProgress());
        return RestoreFacts.GroupOf(View, row);
    }

    public Task LoseAsync(string nodeId)
    {
        world.Agents[nodeId].PowerOff();
        return UntilAsync("it is down", () => View.Find<Node>(nodeId)!.Status.State == NodeStatus.Types.State.Down);
    }

    public Task ReturnAsync(string nodeId)
    {
        world.Agents[nodeId].Start();
        return UntilAsync("it is back", () => View.Find<Node>(nodeId)!.Status.State == NodeStatus.Types.State.Ready);
    }

    public async Task UntilAsync(string goal, Func<bool> holds)
    {
        var deadline = world.Time.Elapsed + TimeSpan.FromMinutes(20);
        while (!holds())
        {
            if (world.Time.Elapsed > deadline)
            {
                throw new ViolationException(nameof(Shop), $"not in time: {goal}{Describe()}");
            }

            await world.PauseAsync(0.1);
        }

        // Every replica has caught up by then.
        await world.PauseAsync(1);
    }

    private async Task<List<VolumeRestore>> SucceedAsync(VolumeRestore row)
    {
        var rows = await EndOfAsync(row);
        Assert.True(rows[0] is { Error: "", Plan.StartError: "" }, Describe());
        return rows;
    }

    private Task UntilReleasedAsync() => UntilAsync(
        "the release succeeds",
        () => View.ReleasesOf(Name)[^1].Outcome == Release.Types.Outcome.Succeeded && Volumes.All(Runs));

    private string Describe() => string.Concat(View.All<VolumeRestore>()
        .Select(r => $"\n  {r.Volume} {r.Progress.Step} {r.Progress.Content} {r.Note} {r.Error} {r.Plan?.StartError}")
        .Concat(View.All<BackupRecord>().Select(record => $"\n  {record.Id} {record.IsRunning} {record.Error}"))
        .Concat(View.ReleasesOf(Name).Select(release => $"\n  {release.Number} {release.Outcome} {release.Reason}"))
        .Concat(View.All<SwarmTask>().Select(
            t => $"\n  {t.ServiceAnnotations.Name} {t.NodeId} {t.DesiredState} {t.Status.State} {t.Status.Err}")));

    public ServiceSpec[] SpecsOf(int version)
    {
        var database = SpecOf("db", $"{Behaviour.Good}:1", "w01", "db");
        database.Task.Restart = null;
        database.Annotations.Labels[BackupNames.ModeLabel] = "command";
        database.Annotations.Labels[BackupNames.CommandLabel] = "dump";
        database.Annotations.Labels[BackupNames.RestoreCommandLabel] = "load";
        EditDatabase?.Invoke(database);
        var migration = SpecOf("migrate", $"{Behaviour.Working}:{version}", "w01");
        migration.DependsOn.Add(new ServiceDependency { Service = "db" });
        if (MigrationIsJob)
        {
            migration.ReplicatedJob = new ReplicatedJob { MaxConcurrent = 1, TotalCompletions = 1 };
        }

        var app = SpecOf("app", $"{Behaviour.Good}:{version}", "w02", "files", "index");
        var completed = ServiceDependency.Types.Condition.Completed;
        app.Annotations.Labels[BackupNames.ModeLabel] = FilesMode;
        app.DependsOn.Add(new ServiceDependency { Service = "migrate", Condition = completed });
        return [database, migration, app];
    }

    private ServiceSpec SpecOf(string name, string image, string node, params string[] volumes)
    {
        var mounts = volumes.Select(v => new Mount { Type = Mount.Types.Type.Volume, Source = v, Target = $"/{v}" });
        var placement = new Placement { VolumeAffinity = VolumeAffinity.Require };
        placement.Constraints.AddRange(IsPinned ? [$"node.hostname=={node}"] : []);
        return new ServiceSpec
        {
            Annotations = new Annotations { Name = name, Labels = { ["com.docker.stack.namespace"] = Name } },
            Replicated = new ReplicatedService { Replicas = 1 },
            Task = new TaskSpec
            {
                Container = new ContainerSpec { Image = image, Mounts = { mounts } },
                Placement = placement,
                Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None },
            },
        };
    }
}
