using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Faults;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Scenarios;

/// <summary>
/// A database with two volumes, and a service that shares one, are moved again and again while managers, agents, links and disks fail. At every commit and every
/// write, each volume has exactly one claimed copy, and that copy has the last write.
/// </summary>
internal sealed class VolumeMoves(int seed) : IMachineChecks
{
    private static readonly string[] Volumes = ["data", "wal"];

    private readonly Random _random = new(seed);
    private SimWorld _world = null!;
    private int _lastWrite;

    private StoreView View => _world.Observer.Current;

    public Outcome Run() => Run(RunAsync);

    /// <summary>The moves are those of retirements, which nobody watches.</summary>
    public Outcome Retire() => Run(RetireAsync);

    public Task<List<string>> FindDnsRecordsAsync(string nodeId, CancellationToken cancellationToken) =>
        Task.FromResult(new List<string>());

    public Task<string?> FindWitnessAsync(string nodeId, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(null);

    private Outcome Run(Func<Task> scenario)
    {
        var scheduler = new SimScheduler(seed);
        _world = new SimWorld(scheduler, seed, managers: 3, agents: 3);
        scheduler.Run(scenario, TimeSpan.FromHours(2));
        return new Outcome(scheduler.Trace, scheduler.Steps, _world.Group.Agreed.Count, _world.Commits.Checked);
    }

    private async Task RunAsync()
    {
        await StartAsync();
        var havoc = new Havoc(_world, _random, Plot.Modes with { ManagerFaults = 0.5, MayLoseQuorum = true });
        Action[] faults = [havoc.Act, havoc.Act, havoc.Act, havoc.CrashLeader, () => _world.LocalVolumes.FullDisks.Add(AnyNode())];
        for (var round = 0; round < 4; round++)
        {
            for (var i = 0; i < 3; i++)
            {
                _world.Watch(RequestAsync(AnyNode(), cancels: _random.Next(8) == 0));
                await WriteAsync(_random.NextDouble() * 4);
                faults[_random.Next(faults.Length)]();
            }

            await WriteAsync(_random.Next(6) == 0 ? 80 : 5);
            havoc.End();
            _world.LocalVolumes.FullDisks.Clear();
            await SettleAsync();
        }

        // Without faults, a move succeeds.
        await WriteAsync(30);
        await SettleAsync();
        var target = _world.Agents.Values.First(a => !a.Machine.Running.Any()).NodeId;
        await RequestAsync(target, cancels: false);
        await SettleAsync();
        Assert.All(View.All<VolumeClaim>(), claim => Assert.Equal(target, claim.NodeId));
    }

    private async Task RetireAsync()
    {
        await StartAsync();
        var havoc = new Havoc(_world, _random, Plot.ManagerLoss with { ManagerFaults = 1, MayLoseQuorum = true });
        for (var round = 0; round < 2; round++)
        {
            var nodeId = View.All<VolumeClaim>().First().NodeId;
            var manager = _world.Managers["m1"];
            var moves = new VolumeOperations(manager.Store, _world.LocalVolumes, VolumeBackups.Instance, _world.Ids);
            await new Retirements(manager.Store, manager, moves, this, manager.Clock)
                .BeginAsync(new RetireNodeRequest { NodeId = nodeId }, default);
            await WriteAsync(_random.NextDouble() * 2);
            havoc.CrashLeader();
            for (var i = 0; i < 4; i++)
            {
                await WriteAsync(_random.NextDouble() * 2);
                havoc.Act();
            }

            havoc.End();
            await WriteAsync(120);
            var node = View.Find<Node>(nodeId)!;
            Require(node.Retirement.CanLeave && node.IsDrained(), () => $"it is stuck: {node.Retirement}");
            Assert.Empty(View.LocalVolumes.ClaimsOn(nodeId));
            Assert.Empty(_world.Agents[nodeId].Machine.Running);
            await SettleAsync();
        }
    }

    private async Task StartAsync()
    {
        await _world.StartAsync();
        var store = _world.Managers["m1"].Store;
        foreach (var (name, volumes) in new[] { ("db", Volumes), ("shipper", ["wal"]) })
        {
            var container = new ContainerSpec { Image = "good:1", Mounts = { volumes.Select(v => new Mount { Type = Mount.Types.Type.Volume, Source = v, Target = "/" + v }) } };
            var task = new TaskSpec { Container = container, Placement = new Placement { VolumeAffinity = VolumeAffinity.Require } };
            await new Services(store, _world.Ids, _world.Time).CreateAsync(new ServiceSpec { Annotations = new() { Name = name }, Replicated = new() { Replicas = 1 }, Task = task }, default);
        }

        await SettleAsync();
        _world.Group.OnAgreed += (_, _) => _world.Guard(Check);
    }

    private async Task RequestAsync(string target, bool cancels)
    {
        var up = _world.Managers.Values.Where(m => m.IsUp).ToList();
        var manager = up[_random.Next(up.Count)];
        var operations = new VolumeOperations(manager.Store, _world.LocalVolumes, VolumeBackups.Instance, _world.Ids);
        var life = manager.Life;
        var request = new LocalVolumeRequest { Volume = "wal", NodeId = target, Force = true };
        try
        {
            await (cancels ? operations.CancelAsync(request, life) : operations.StartAsync(await operations.CheckAsync(VolumeOperation.Types.Type.Move, request, life), request, life));
        }
        catch (Exception e) when (e is UseCaseException or NodeStreamException || life.IsCancellationRequested)
        {
            // Refused, or its manager died.
        }
    }

    private async Task SettleAsync()
    {
        for (var seconds = 0; seconds == 0 || View.LocalVolumes.ActiveOperations.Count > 0 || _world.Agents.Values.Sum(a => a.Machine.Running.Count()) != 2 || _lastWrite == 0; seconds++)
        {
            Require(seconds < 300, () => $"no convergence: {string.Join(", ", View.LocalVolumes.ActiveOperations)} {string.Join(", ", View.Tasks.Unsettled.Select(t => t.Status))}");
            await WriteAsync(1);
        }
    }

    // Every running task writes to the volumes of its machine.
    private async Task WriteAsync(double seconds)
    {
        for (; seconds > 0; seconds -= 0.1)
        {
            await _world.PauseAsync(0.1);
            foreach (var node in _world.Agents.Values.Where(a => a.Machine.Running.Any()).Select(a => a.NodeId))
            {
                Require(Array.TrueForAll(Volumes, v => IsComplete(node, v)), () => $"a task runs on {node} without the last write");
                _lastWrite++;
                Array.ForEach(Volumes, v => _world.LocalVolumes.Content[(node, v)] = _lastWrite);
                Check();
            }
        }
    }

    private void Check()
    {
        foreach (var volume in Volumes)
        {
            var claimed = View.All<VolumeClaim>().Where(c => c.Volume == volume).Select(c => c.NodeId).Distinct().ToList();
            Require(claimed is [var only] && IsComplete(only, volume), () => $"{volume} is claimed on [{string.Join(", ", claimed)}], which is not exactly one complete copy");
        }
    }

    private bool IsComplete(string node, string volume) => _world.LocalVolumes.Content.GetValueOrDefault((node, volume)) == _lastWrite;

    private string AnyNode() => _world.Agents.Keys.ElementAt(_random.Next(_world.Agents.Count));

    private void Require(bool holds, Func<string> text)
    {
        if (!holds)
        {
            throw new ViolationException(nameof(VolumeMoves), $"at {_world.Time.Elapsed}: {text()}");
        }
    }
}
