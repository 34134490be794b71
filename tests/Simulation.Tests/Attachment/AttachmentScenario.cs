using System.Collections.Concurrent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.Scenarios;
using SwarmOrleans.Tests.Simulation.World;
using Availability = SwarmOrleans.Contracts.NodeSpec.Types.Availability;

namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>
/// A project through edits, down, up, rollbacks, crashes, prunes and checkouts, some of them while a node is drained
/// or away. <see cref="Rows"/> judges every start. After each round all services run, unless their data is gone.
/// </summary>
internal sealed class AttachmentScenario
{
    private const int Rounds = 12;
    private const int PatienceSeconds = 120;

    private readonly SimScheduler _scheduler;
    private readonly Random _random;
    private readonly SimWorld _world;
    private readonly Diary _diary;
    private readonly Disks _disks;
    private readonly Rows _rows;
    private readonly SiteCommands _commands;
    private readonly Site _site;
    private readonly Dictionary<SimAgent, DataReports> _reports = [];
    private readonly List<(SimAgent Agent, SwarmTask Task)> _created = [];

    public AttachmentScenario(
        int seed, ConcurrentDictionary<Happening, int> counts, InjectedBug bug = InjectedBug.None)
    {
        _scheduler = new SimScheduler(seed);
        _random = new Random(seed);
        _world = new SimWorld(_scheduler, seed, managers: 1, agents: 3, bug);
        _diary = new Diary(_world, counts);
        _disks = new Disks(_world);
        _rows = new Rows(_world, _disks, _diary);
        _commands = new SiteCommands(_world, restartsInPlace: seed % 3 != 0);
        _site = new Site(_world, _random, _commands, _disks, _rows, _diary);
    }

    private StoreView View => _world.Observer.Current;

    public Outcome Run()
    {
        _scheduler.Run(RunAsync, TimeSpan.FromHours(4));
        return new Outcome(_scheduler.Trace, _scheduler.Steps, _world.Group.Agreed.Count, _world.Commits.Checked);
    }

    private async Task RunAsync()
    {
        await StartAsync();
        await SettleAsync();
        for (var round = 0; round < Rounds; round++)
        {
            await (_random.Next(3) == 0 ? ActWithoutANodeAsync() : ActAsync(1 + _random.Next(3)));
            await SettleAsync();
        }
    }

    private async Task StartAsync()
    {
        _world.OnContainerStart = (agent, task) => _world.Guard(() => _rows.BeforeStart(agent, task));
        foreach (var agent in _world.Agents.Values)
        {
            var engine = new DataEngine(_world, agent, _disks);
            agent.Machine.GuardedEngine = engine;
            agent.Machine.OnCreate = task => OnCreate(agent, task);
            _reports.Add(agent, new DataReports(_world, agent, _disks, engine));
        }

        await _world.StartAsync();
        foreach (var reports in _reports.Values)
        {
            _world.Watch(reports.RunAsync());
        }

        // A simulated manager has no agent that would describe it.
        var manager = new Node(_world.Managers["m1"].Store.Current.Find<Node>("m1")) { Description = new() };
        ProtocolLevels.Advertise(manager.Description, allowsExec: true);
        await _world.Managers["m1"].Store.CommitAsync(new StoreTransaction().Update(manager), default);
        await _world.PauseAsync(2);
    }

    private void OnCreate(SimAgent agent, SwarmTask task)
    {
        _created.Add((agent, task));
        if (Place.Of(task).Source is { } source && !LocalMounts.IsBind(source))
        {
            _disks.Ensure(agent.NodeId, source);
        }
    }

    private async Task ActAsync(int actions)
    {
        for (var i = 0; i < actions; i++)
        {
            await (_random.Next(18) switch
            {
                < 5 => EditAsync(),
                < 7 => _site.RollBackAsync(),
                < 10 => DownAsync(),
                10 => _site.UpAsync(),
                11 => _site.UpAsync(renews: true),
                12 => PruneAsync(),
                13 => CheckOutAsync(),
                14 => CrashAsync(),
                _ => FailReleaseAsync(),
            });
            await PassAsync(_random.Next(1, 12));
        }
    }

    private Task EditAsync()
    {
        _site.Edit();
        return _site.UpAsync();
    }

    private async Task DownAsync()
    {
        await _site.DownAsync(deletesVolumes: _random.Next(5) == 0);
        await _world.PauseAsync(3 * _random.NextDouble());
        await (_random.Next(4) switch
        {
            0 => PruneAsync(),
            1 => CheckOutAsync(),
            2 => EditAsync(),
            _ => Task.CompletedTask,
        });
    }

    // "docker volume prune --all" spares the volumes of stopped containers too.
    private Task PruneAsync()
    {
        var agent = PickNode();
        _created.RemoveAll(container => container.Agent.Machine.Find(container.Task.Id) is null);
        var used = _created.Where(container => container.Agent == agent).Select(c => Place.Of(c.Task).Source);
        foreach (var volume in _disks.VolumesOn(agent.NodeId).Except(used).Where(_ => agent.IsUp).OfType<string>())
        {
            _diary.Note($"prune of {volume} on {agent.NodeId}");
            _disks.Remove(agent.NodeId, volume);
        }

        return Task.CompletedTask;
    }

    // The new checkout lacks the directories, has them empty, or has files in them.
    private Task CheckOutAsync()
    {
        var kind = _random.Next(4);
        var paths = _site.Names.Select(name => _site.PlaceOf(name)?.Source).OfType<string>().Where(LocalMounts.IsBind);
        foreach (var path in paths)
        {
            _diary.Note($"checkout of {path}: {(kind == 0 ? "missing" : kind == 1 ? "empty" : "with files")}");
            foreach (var agent in _world.Agents.Values.Where(agent => agent.IsUp))
            {
                if (kind == 0)
                {
                    _disks.Remove(agent.NodeId, path);
                }
                else
                {
                    _disks.CheckOut(agent.NodeId, path, hasFiles: kind > 1);
                }
            }
        }

        return Task.CompletedTask;
    }

    private Task CrashAsync()
    {
        Crash(_site.Names.ElementAt(_random.Next(_site.Names.Count())));
        return Task.CompletedTask;
    }

    // The edited service crashes before or after its first row, while its update is still being watched.
    private async Task FailReleaseAsync()
    {
        var name = _site.Edit();
        var former = _site.PlaceOf(name);
        await _site.UpAsync();
        await PassAsync(_random.Next(1, 9));
        var hasNewData = former is not null && _rows.AreOwedTo(name) && !former.HasFilesOf(_site.PlaceOf(name)!);
        Crash(name);
        await _world.PauseAsync(1);
        var state = _site.ServiceOf(name)?.UpdateStatus?.State;
        var isRolledBack = state >= UpdateStatus.Types.UpdateState.RollbackStarted;
        _diary.Count(Happening.AutomaticRollbackOnNewData, isRolledBack && hasNewData);
    }

    private void Crash(string name)
    {
        if (TaskOf(name) is { NodeId.Length: > 0 } task)
        {
            _diary.Note($"crash of {name}");
            _world.Agents[task.NodeId].Machine.End(task.Id, 1);
        }
    }

    private SimAgent PickNode() => _world.Agents.Values.ElementAt(_random.Next(_world.Agents.Count));

    private async Task ActWithoutANodeAsync()
    {
        var agent = PickNode();
        var guests = _site.Names.Where(name => TaskOf(name)?.NodeId == agent.NodeId).ToList();
        var kind = _random.Next(3);
        _diary.Note($"{agent.NodeId} {(kind == 0 ? "is drained" : kind == 1 ? "loses power" : "is cut off")}");
        agent.IsIsolated = kind == 2;
        if (kind == 0)
        {
            await _commands.SetAvailabilityAsync(agent.NodeId, Availability.Drain);
        }
        else if (kind == 1)
        {
            agent.PowerOff();
        }

        if (_random.Next(2) == 0)
        {
            await PassAsync(40);
            await CheckGuestsAsync(guests, agent, isDrained: kind == 0);
        }

        await ActAsync(_random.Next(4));
        await PassAsync(_random.Next(1, 20));
        _diary.Note($"{agent.NodeId} is back");
        agent.IsIsolated = false;
        if (kind == 0)
        {
            await _commands.SetAvailabilityAsync(agent.NodeId, Availability.Active);
            return;
        }

        if (kind == 1)
        {
            agent.Start();
        }

        _reports[agent].Restart();
    }

    private async Task CheckGuestsAsync(List<string> guests, SimAgent absent, bool isDrained)
    {
        foreach (var name in guests)
        {
            var place = _site.PlaceOf(name)!;
            if (place.Source is null || (place.IsAnonymous && !_disks.HasData(place.Source)))
            {
                await UntilAsync(() => Runs(name) && TaskOf(name)!.NodeId != absent.NodeId, $"{name} fails over");
                _diary.Count(Happening.FailoverWithoutData);
            }
            else
            {
                var waits = _rows.AreOwedTo(name) && TaskOf(name) is { Status.State: TaskState.Pending };
                _diary.Count(isDrained ? Happening.WaitForDrainedNode : Happening.WaitForAbsentNode, waits);
            }
        }
    }

    // A second passes after the last row, so that an agent can report it.
    private async Task PassAsync(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            _rows.Write(mayBegin: () => _random.Next(8) == 0);
            await _world.PauseAsync(1);
        }
    }

    private async Task SettleAsync()
    {
        await UntilAsync(() => !View.All<Service>().Any(service => service.PendingDelete), "down ends");
        if (!_site.IsUp)
        {
            await _site.UpAsync();
        }

        foreach (var name in _site.Names)
        {
            await UntilAsync(() => Runs(name) || WaitsForLostData(name), $"{name} runs");
            if (!Runs(name))
            {
                await RemedyAsync(name);
            }
        }

        await PassAsync(_random.Next(1, 15));
    }

    // The user puts the data back, or runs the command of the error that gives it up.
    private async Task RemedyAsync(string name)
    {
        var task = TaskOf(name)!;
        var source = Place.Of(task).Source!;
        var hasRows = _rows.AreOwedTo(name);
        _diary.Note($"{name}: {task.Status.Err}");
        _diary.Count(
            LocalMounts.IsBind(source) ? Happening.WaitForReplacedDirectory : Happening.WaitForPrunedVolume, hasRows);
        if (_random.Next(2) == 0)
        {
            _diary.Note($"{source} is put back");
            _diary.Count(Happening.PuttingBack, hasRows);
            _disks.PutBack(task.NodeId, source);
        }
        else
        {
            var releases = task.Status.Err.Contains($"swarmctl volume release {source} ", StringComparison.Ordinal);
            _diary.Note($"volume {(releases ? "release" : "claim")} {source}");
            _diary.Count(Happening.StartingEmpty, hasRows);
            _rows.Release(name);
            _disks.WriteOff(task.NodeId, source);
            await (releases ? _commands.ReleaseAsync(source, task.NodeId) : _commands.ClaimAsync(source, task.NodeId));
        }

        await UntilAsync(() => Runs(name), $"{name} runs after the remedy");
    }

    private SwarmTask? TaskOf(string name) => _site.ServiceOf(name) is { } service
        ? View.Tasks.OfService(service.Id)
            .Where(task => task is { DesiredState: <= TaskState.Running, Status.State: <= TaskState.Running })
            .MaxBy(task => task.Meta.CreatedAt)
        : null;

    private bool Runs(string name) => TaskOf(name) is { Status.State: TaskState.Running, Lost: false } task
        && _world.Agents[task.NodeId].Machine.Running.Contains(task.Id);

    // A named volume that has vanished is missed even if it was empty.
    private bool WaitsForLostData(string name) => TaskOf(name) is { } task
        && Place.Of(task) is { Source: { } source } place
        && (!place.IsAnonymous || _disks.HasData(source))
        && _disks.HasLost(task.NodeId, source)
        && task.Status.Err.Contains($"swarmctl volume restore {source} ", StringComparison.Ordinal);

    private async Task UntilAsync(Func<bool> holds, string goal)
    {
        for (var seconds = 0; !holds(); seconds++)
        {
            _diary.Require(seconds < PatienceSeconds, $"not in time: {goal}");
            await _world.PauseAsync(1);
        }
    }
}
