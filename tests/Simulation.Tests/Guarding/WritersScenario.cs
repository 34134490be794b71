using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Faults;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.Scenarios;
using SwarmOrleans.Tests.Simulation.World;
using Condition = SwarmOrleans.Contracts.RestartPolicy.Types.RestartCondition;

namespace SwarmOrleans.Tests.Simulation.Guarding;

/// <summary>
/// A database that requires its volume, a global service with a bind path, and replicas that share a volume, through
/// the incidents that put two writers on a volume or a task on the wrong copy. All of them are slow to stop.
/// </summary>
/// <param name="seed">Selects the history.</param>
/// <param name="restartsInPlace">Whether the containers of all three restart in place, or are replaced.</param>
/// <param name="bug">The mistake to make.</param>
internal sealed class WritersScenario(int seed, bool restartsInPlace, InjectedBug bug = InjectedBug.None)
{
    private const string Data = "data";
    private const string Metrics = "/srv/metrics";
    private const string Uploads = "uploads";
    private const int Incidents = 8;
    private const int WebReplicas = 3;
    private const int LongestBackoffSeconds = 60;

    private readonly Random _random = new(seed);
    private SimWorld _world = null!;
    private VolumeOperator _operator = null!;
    private Havoc _havoc = null!;
    private string _database = "db";
    private int _names;

    private StoreView View => _world.Observer.Current;

    private Service Database => View.FindByName<Service>(_database)!;

    private SimAgent Home => _world.Agents[View.LocalVolumes.ClaimsBy(_database).Single().NodeId];

    public Outcome Run()
    {
        var scheduler = new SimScheduler(seed);
        _world = new SimWorld(scheduler, seed, managers: 3, agents: 3, bug);
        _operator = new VolumeOperator(_world, _random);
        _havoc = new Havoc(_world, _random, Plot.Modes with { ManagerFaults = 0.4, MayLoseQuorum = true });
        scheduler.Run(RunAsync, TimeSpan.FromHours(4));
        return new Outcome(scheduler.Trace, scheduler.Steps, _world.Group.Agreed.Count, _world.Commits.Checked);
    }

    private ServiceSpec SpecOf(string name, string source, VolumeAffinity affinity)
    {
        var type = source[0] == '/' ? Mount.Types.Type.Bind : Mount.Types.Type.Volume;
        var container = new ContainerSpec { Image = $"{Behaviour.Stubborn}:1" };
        container.Mounts.Add(new Mount { Type = type, Source = source, Target = "/mount" });
        return new ServiceSpec
        {
            Annotations = new Annotations { Name = name },
            Replicated = new ReplicatedService { Replicas = 1 },
            Task = new TaskSpec
            {
                Container = container,
                Placement = new Placement { VolumeAffinity = affinity },
                Restart = restartsInPlace ? new RestartPolicy { Condition = Condition.Any, InPlace = true } : null,
            },
        };
    }

    private async Task RunAsync()
    {
        await StartAsync();
        Func<Task>[] incidents =
        [
            PartitionAsync, CrashWhileIsolatedAsync, RenameAsync, RestoreStateAsync, BootWithOldStateAsync, RejoinAsync,
            LoseVolumeAsync, LoseVolumeWhileDownAsync, MoveAsync, WreakHavocAsync,
        ];
        for (var i = 0; i < Incidents; i++)
        {
            await incidents[_random.Next(incidents.Length)]();
            _havoc.End();
            await SettleAsync();
        }
    }

    private async Task StartAsync()
    {
        var copies = new CopyChecker(_world.LocalVolumes, Data);
        _world.OnContainerStart = (agent, task) => _world.Guard(() =>
        {
            WriterChecker.BeforeStart(agent, task, [Data, Metrics]);
            copies.BeforeStart(agent, task);
        });
        foreach (var agent in _world.Agents.Values)
        {
            SimGuardedEngine.Attach(_world, agent);
        }

        await _world.StartAsync();
        var collector = SpecOf("collector", Metrics, VolumeAffinity.Default);
        collector.Global = new GlobalService();
        var web = SpecOf("web", Uploads, VolumeAffinity.Prefer);
        web.Replicated.Replicas = WebReplicas;
        web.Task.Placement.ShareVolumes = true;
        await _operator.CreateAsync(SpecOf(_database, Data, VolumeAffinity.Require));
        await _operator.CreateAsync(collector);
        await _operator.CreateAsync(web);
        await SettleAsync();
    }

    // Nothing can replace the database, so it must not be restarted.
    private async Task PartitionAsync()
    {
        var home = Home;
        var before = home.Machine.UsersOf(Data).Single().Now;
        home.IsIsolated = true;
        await _world.PauseAsync(120 * _random.NextDouble());
        home.IsIsolated = false;
        await SettleAsync();
        Require(
            home.Machine.UsersOf(Data) is [var after] && after.Now == before,
            "a partition alone has restarted the database");
    }

    private async Task CrashWhileIsolatedAsync()
    {
        var home = Home;
        var container = home.Machine.UsersOf(Data).Single();
        home.IsIsolated = true;
        await _world.PauseAsync(30 * _random.NextDouble());
        home.Machine.End(container.Task.Id, 1);
        await _world.PauseAsync(LongestBackoffSeconds + 5);
        var isRestarted = container.Process is not null;
        Require(isRestarted == restartsInPlace, $"without a manager, the database is {container.Now.State}");
    }

    private async Task RenameAsync()
    {
        Home.IsIsolated = _random.Next(3) == 0;
        await _operator.RemoveAsync(Database);
        _database = $"db-{++_names}";
        await _operator.CreateAsync(SpecOf(_database, Data, VolumeAffinity.Require));
        await _world.PauseAsync(30 * _random.NextDouble());
    }

    // The agent gets back an older state directory, or an empty one, while its containers run.
    private async Task RestoreStateAsync()
    {
        var home = Home;
        var backup = _random.Next(2) == 0 ? home.Disk.Copy() : new MemoryTaskDatabase();
        await RestartDatabaseAsync();
        home.Crash();
        home.Disk = backup;
        if (_random.Next(2) == 0)
        {
            await RenameAsync();
        }

        await _world.PauseAsync(40 * _random.NextDouble());
    }

    // After a power cut, the agent has a state in which the database's previous task still runs.
    private async Task BootWithOldStateAsync()
    {
        var home = Home;
        var backup = home.Disk.Copy();
        await ReplaceDatabaseAsync();
        home.PowerOff();
        home.Disk = backup;
        await _world.PauseAsync(20 * _random.NextDouble());
        home.IsIsolated = _random.Next(2) == 0;
        home.Start();
        await _world.PauseAsync(20 * _random.NextDouble());
    }

    // The machine loses its state directory and joins as a new node, before or after the old one is found to be DOWN.
    private async Task RejoinAsync()
    {
        var old = Home;
        old.Crash();
        await _world.PauseAsync(20 * _random.NextDouble());
        var agent = new SimAgent(_world, $"w{old.Number:00}-{++_names}", old.Number) { Machine = old.Machine };
        _world.Agents.Remove(old.NodeId);
        _world.Agents.Add(agent.NodeId, agent);
        Rekey(_world.LocalVolumes.Content, old.NodeId, agent.NodeId);
        Rekey(_world.LocalVolumes.Identities, old.NodeId, agent.NodeId);
        SimGuardedEngine.Attach(_world, agent);
        await _operator.AddNodeAsync(agent);
        agent.Start();
        await _world.PauseAsync(90 * _random.NextDouble());
        if (_random.Next(2) == 0)
        {
            await _operator.ClaimAsync(Data, old.NodeId, agent.NodeId);
            await _world.PauseAsync(20 * _random.NextDouble());
        }

        await _operator.RemoveNodeAsync(old.NodeId);
        await _operator.ClaimAsync(Data, old.NodeId, agent.NodeId);
    }

    // While the database is stopped, its volume is deleted, recreated or rolled back. Later the right disk is mounted.
    private async Task LoseVolumeAsync()
    {
        var key = (Home.NodeId, Data);
        var wrong = await PickWrongCopyAsync(key);
        await _operator.ScaleAsync(Database, 0);
        await UntilAsync(
            () => Home.Machine.Containers.All(c => !c.Sources.Contains(Data)), "the database does not stop");
        var current = Take(key);
        Put(key, wrong);
        await _world.PauseAsync(5 * _random.NextDouble());
        await _operator.ScaleAsync(Database, 1);
        _havoc.Act();
        await _world.PauseAsync(30);
        Put(key, current);
    }

    // The same between a crash of the database, or a power cut, and its next start.
    private async Task LoseVolumeWhileDownAsync()
    {
        var home = Home;
        var key = (home.NodeId, Data);
        var wrong = await PickWrongCopyAsync(key);
        var current = Take(key);
        home.Machine.End(home.Machine.UsersOf(Data).Single().Task.Id, 1);
        Put(key, wrong);
        if (_random.Next(2) == 0)
        {
            home.PowerOff();
            await _world.PauseAsync(20 * _random.NextDouble());
            home.Start();
        }

        await _world.PauseAsync(30);
        Put(key, current);
    }

    // The older copy is from an earlier task: a restart that needs no manager keeps the generation.
    private async Task<(int? Content, CopyIdentity? Identity)> PickWrongCopyAsync((string, string) key)
    {
        (int? Content, CopyIdentity? Identity)[] wrong = [(null, null), (0, null), Take(key)];
        await ReplaceDatabaseAsync();
        return wrong[_random.Next(wrong.Length)];
    }

    private async Task MoveAsync()
    {
        await _operator.TryMoveAsync(Data, _world.Agents.Keys.ElementAt(_random.Next(_world.Agents.Count)));
        await WreakHavocAsync();
    }

    private async Task WreakHavocAsync()
    {
        for (var i = _random.Next(6); i > 0; i--)
        {
            await _world.PauseAsync(10 * _random.NextDouble());
            _havoc.Act();
        }

        await _world.PauseAsync(20 * _random.NextDouble());
    }

    private async Task RestartDatabaseAsync()
    {
        Home.Machine.End(Home.Machine.UsersOf(Data).Single().Task.Id, 1);
        await SettleAsync();
    }

    private async Task ReplaceDatabaseAsync()
    {
        var old = Home.Machine.UsersOf(Data).Single();
        await _operator.ForceUpdateAsync(Database);
        await UntilAsync(() => old.Process is null, "the database is not replaced");
        await SettleAsync();
    }

    private (int? Content, CopyIdentity? Identity) Take((string, string) key) =>
        (_world.LocalVolumes.Content[key], _world.LocalVolumes.Identities.GetValueOrDefault(key));

    private void Put((string, string) key, (int? Content, CopyIdentity? Identity) copy)
    {
        _world.LocalVolumes.Content.Remove(key);
        _world.LocalVolumes.Identities.Remove(key);
        if (copy.Content is { } content)
        {
            _world.LocalVolumes.Content.Add(key, content);
        }

        if (copy.Identity is { } identity)
        {
            _world.LocalVolumes.Identities.Add(key, identity);
        }
    }

    private static void Rekey<T>(Dictionary<(string Node, string Volume), T> volumes, string from, string to)
    {
        foreach (var (key, value) in volumes.Where(volume => volume.Key.Node == from).ToList())
        {
            volumes.Remove(key);
            volumes.Add((to, key.Volume), value);
        }
    }

    // Three checks in a row, because a node that is READY may be about to be found DOWN.
    private async Task SettleAsync()
    {
        for (var i = 0; i < 3; i++)
        {
            await _world.PauseAsync(6);
            await UntilAsync(IsSettled, "the swarm does not settle");
        }
    }

    // Every service is complete, so sharing works, and the machines run nothing that the store does not list.
    private bool IsSettled()
    {
        var tasks = View.All<SwarmTask>()
            .Where(t => t.Status.State <= TaskState.Running && t.DesiredState <= TaskState.Running)
            .ToList();
        var running = _world.Agents.Values.SelectMany(agent => agent.Machine.Running).ToHashSet();
        return View.LocalVolumes.ActiveOperations.Count == 0
            && tasks.Count == 1 + WebReplicas + _world.Agents.Count
            && tasks.TrueForAll(t => t.IsServing() && !t.Lost)
            && running.SetEquals(tasks.Select(t => t.Id));
    }

    private async Task UntilAsync(Func<bool> holds, string failure)
    {
        for (var seconds = 0; !holds(); seconds++)
        {
            Require(seconds < 900, failure);
            await _world.PauseAsync(1);
        }
    }

    private void Require(bool holds, string failure)
    {
        if (holds)
        {
            return;
        }

        var tasks = View.All<SwarmTask>()
            .Where(t => t.Status.State <= TaskState.Running)
            .Select(t => $"\n  {t.ServiceAnnotations.Name} {t.Id} {t.NodeId} {t.DesiredState} {t.Lost} {t.Status}");
        throw new ViolationException(
            nameof(WritersScenario), $"at {_world.Time.Elapsed}: {failure}{string.Concat(tasks)}");
    }
}
