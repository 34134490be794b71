using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Continuous;
using SwarmOrleans.Tests.Simulation.Restores;
using SwarmOrleans.Tests.Simulation.Scenarios;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Losses;

/// <summary>
/// A streamed database with daily dumps, an application with uploads that are backed up every five minutes, and a
/// cache with a backup every quarter of an hour. The application and its migration share the uploads.
/// </summary>
internal sealed class Project(Database database)
{
    public const string Db = SimPostgres.Volume;
    public const string Uploads = "uploads";
    public const string Cache = "cache";

    // A volume's content is the number of its last file, and each file knows the one before it.
    private readonly List<(int Previous, DateTimeOffset Time)> _files = [];

    public static IReadOnlyList<string> Volumes { get; } = [Db, Uploads, Cache];

    public Database Database => database;

    public Shop Shop => database.Shop;

    public SimWorld World => database.World;

    public StoreView View => Shop.View;

    public Commands Commands => field ??= new Commands(this);

    public int Version { get; private set; }

    public bool IsServing => World.Agents[NodeOf(Uploads)].Machine.UsersOf(Uploads)
        .Any(container => container.Task.ServiceAnnotations.Name == "app");

    /// <summary>Runs a story that begins with backups of everything.</summary>
    /// <param name="story">What happens.</param>
    /// <param name="isTogether">All volumes are on one machine.</param>
    /// <param name="seed">For the world.</param>
    public static Outcome Run(Func<Project, Task> story, bool isTogether = true, int seed = 1)
    {
        return Database.Run(TellAsync, seed: seed);

        async Task TellAsync(Database database)
        {
            var project = new Project(database);
            await project.OpenAsync(isTogether);
            await story(project);
        }
    }

    public string NodeOf(string volume) => View.LocalVolumes.ClaimsOf(volume).First().NodeId;

    public bool Runs(string volume) => World.Agents[NodeOf(volume)].Machine.UsersOf(volume).Count > 0;

    /// <summary>What the claimed copy has, also on a dead machine.</summary>
    public HashSet<Item> ItemsOf(string volume) => ItemsOn(NodeOf(volume), volume);

    public HashSet<Item> ItemsOn(string nodeId, string volume) =>
        ItemsIn(volume, World.LocalVolumes.Content.GetValueOrDefault((nodeId, volume)));

    public HashSet<Item> ItemsIn(string volume, int content)
    {
        if (volume == Db)
        {
            var entries = database.Postgres.Entries.ElementAtOrDefault(content - 1)?.History() ?? [];
            return [.. entries.Where(e => e.CommitTime is not null).Select(e => new Item(e.Id, e.CommitTime!.Value))];
        }

        var items = new HashSet<Item>();
        for (var number = content; number > 0; number = _files[number - 1].Previous)
        {
            items.Add(new Item(number, _files[number - 1].Time));
        }

        return items;
    }

    /// <summary>Deploys the next version, whose migration runs.</summary>
    public async Task ReleaseAsync()
    {
        Version++;
        var specs = Shop.SpecsOf(Version);
        var migration = specs[1];
        var app = WithVolume(specs[2], "app", Uploads, "*/5 * * * *");
        var cache = WithVolume(Shop.SpecsOf(1)[2], Cache, Cache, "*/15 * * * *");
        cache.DependsOn.Clear();
        migration.Task.Container.Mounts.AddRange(app.Task.Container.Mounts.Clone());
        migration.Annotations.Labels[BackupNames.ScheduleLabel] = app.Annotations.Labels[BackupNames.ScheduleLabel];
        await DeployAsync(View.FindByName<Service>(Db)!.Spec.Clone(), migration, app, cache);
        await Shop.UntilAsync(
            "the release succeeds",
            () => View.ReleasesOf(Shop.Name)[^1].Outcome == Release.Types.Outcome.Succeeded && IsServing);
    }

    public async Task DeployAsync(params ServiceSpec[] specs)
    {
        var deployments = new StackDeployments(Shop.Get<ISwarmStore>(), World.Ids, database.Postgres.Clock);
        await deployments.DeployAsync(new DeployStackRequest { Name = Shop.Name, Services = { specs } }, default);
    }

    private static ServiceSpec WithVolume(ServiceSpec spec, string name, string volume, string schedule)
    {
        spec.Annotations.Name = name;
        spec.Annotations.Labels[BackupNames.ScheduleLabel] = schedule;
        spec.Task.Restart = null;
        spec.Task.Container.Mounts.Clear();
        spec.Task.Container.Mounts.Add(new Mount { Type = Mount.Types.Type.Volume, Source = volume, Target = "/data" });
        return spec;
    }

    private async Task OpenAsync(bool isTogether)
    {
        var postgres = database.Postgres;
        World.Backups.Convert = content => postgres.Promote(postgres.Entries[content - 1]).Id;
        World.OnContainerStart += (_, task) =>
        {
            if (task.ServiceAnnotations.Name == Db)
            {
                postgres.Major = task.Spec.Container.Image == UpgradeFaults.NewImage ? 18u : 15u;
            }
        };
        var paused = isTogether ? World.Agents.Keys.Except([database.Server]).ToList() : [];
        await SetAvailabilityAsync(paused, NodeSpec.Types.Availability.Pause);
        await ReleaseAsync();
        await SetAvailabilityAsync(paused, NodeSpec.Types.Availability.Active);
        Store(Uploads);
        Store(Cache);
        World.Watch(WriteAsync());
        await Shop.BackUpAsync();
        await database.UntilStreamingAsync();
        await World.PauseAsync(20);
    }

    private async Task SetAvailabilityAsync(List<string> nodeIds, NodeSpec.Types.Availability availability)
    {
        foreach (var id in nodeIds)
        {
            var node = View.Find<Node>(id)!.Clone();
            node.Spec.Availability = availability;
            await Shop.Get<ISwarmStore>().CommitAsync(new StoreTransaction().Update(node), default);
        }
    }

    private void Store(string volume)
    {
        var place = (NodeOf(volume), volume);
        _files.Add((World.LocalVolumes.Content.GetValueOrDefault(place), database.Now));
        World.LocalVolumes.Content[place] = _files.Count;
    }

    private async Task WriteAsync()
    {
        while (true)
        {
            await World.PauseAsync(1 + (4 * World.Group.Random.NextDouble()));
            foreach (var volume in new[] { Uploads, Cache }.Where(volume => database.HasClients && Runs(volume)))
            {
                Store(volume);
            }
        }
    }
}
