using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.World;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Tests.Simulation.Restores;

/// <summary>
/// A refused deployment, the upgrade of a database with two volumes, a rollback and the undo, under writes. Any 14
/// seeds in a row give each step a leader change and a dead node. No server starts on data of another version, or
/// without a row that was written (UPD-30, BAK-70, BAK-71).
/// </summary>
internal sealed class UpgradeFaults(int seed)
{
    public const string NewImage = $"{Behaviour.Good}:pg18";

    private const string NodeId = "w01";

    private static readonly string[] Volumes = ["db", "wal"];
    private static readonly Step[] Steps = [.. Enum.GetValues<Step>().Except([Step.Loading, Step.Ended])];

    private readonly Random _random = new(seed);
    private readonly Step _step = Steps[seed % Steps.Length];
    private readonly bool _losesLeader = seed / Steps.Length % 2 == 0;
    private SimWorld _world = null!;
    private Shop _shop = null!;
    private int _oldRows;
    private int _newRows;

    private Service Database => _shop.View.FindByName<Service>("db")!;

    private bool IsUpgraded => Database.Spec.Task.Container.Image == NewImage;

    public Scenarios.Outcome Run()
    {
        var scheduler = new SimScheduler(seed);
        _world = new SimWorld(scheduler, seed, managers: 3, agents: 3);
        _shop = new Shop(_world) { EditDatabase = Configure };
        scheduler.Run(RunAsync, TimeSpan.FromHours(4));
        return new Scenarios.Outcome(
            scheduler.Trace, scheduler.Steps, _world.Group.Agreed.Count, _world.Commits.Checked);
    }

    private void Configure(ServiceSpec spec)
    {
        spec.Annotations.Labels[BackupNames.ModeLabel] = "off";
        spec.Annotations.Labels.Remove(BackupNames.CommandLabel);
        spec.Annotations.Labels.Remove(BackupNames.RestoreCommandLabel);
        spec.Task.Container.Args.Add("postgres");
        spec.Task.Container.Mounts.Add(new Mount { Type = Mount.Types.Type.Volume, Source = "wal", Target = "/wal" });
        spec.Update = new UpdateConfig
        {
            FailureAction = (UpdateConfig.Types.FailureAction)(seed % 3),
            Order = (UpdateConfig.Types.UpdateOrder)(seed % 2),
        };
    }

    private async Task RunAsync()
    {
        await _shop.OpenAsync();
        Write();
        _world.Group.OnAgreed += (_, _) => Write();
        _world.OnContainerStart += (_, task) => _world.Guard(() => Check(task));
        _shop.EditDatabase += spec => spec.Task.Container.Image = NewImage;
        await DeployRefusedAsync();

        _world.Backups.FailsLoads = _step == Step.Reverting;
        var hasSucceeded = await DisturbAsync(await BeginAsync(), _step);
        Assert.Equal(hasSucceeded, IsUpgraded);
        _world.Backups.FailsLoads = false;
        if (!hasSucceeded)
        {
            Assert.Equal("", (await _shop.EndOfAsync((await BeginAsync())[0]))[0].Error);
        }

        Assert.Equal(1, _shop.Migrations);
        _shop.EditDatabase += spec => spec.Task.Container.Mounts[0].Target = "/new";
        await _shop.DeployAsync(version: 2);
        await _shop.RollBackAsync(1);
        Assert.True(IsUpgraded);
        _shop.EditDatabase = Configure;
        var refusal = await Assert.ThrowsAsync<UseCaseException>(() => _shop.BeginDeploymentAsync(version: 1));
        Assert.Contains("would leave the data in db on w01 behind", refusal.Message, StringComparison.Ordinal);

        // Consent to the former mount does not put the former server on the new files.
        _shop.EditDatabase += spec => spec.Annotations.Labels["swarmorleans.leave-data"] = "db";
        await DeployRefusedAsync();

        var undo = await _shop.OrderAsync(new NamedRestoreRequest { Name = Shop.Name });
        Assert.Contains(undo[0].Plan.Warnings, text => text.Contains("loses all", StringComparison.Ordinal));
        if (!await DisturbAsync(undo, _step == Step.Reverting ? Step.Installing : _step))
        {
            await _shop.UndoAsync();
        }

        Assert.False(IsUpgraded);
        var kept = _world.LocalVolumes.Content[(NodeId, undo[0].Progress.AsideName)];
        Assert.Equal(_newRows + SimUpgrades.NewFormat, kept);
    }

    private Task<List<VolumeRestore>> BeginAsync() =>
        _shop.OrderAsync(new UpgradeDatabaseRequest { ServiceId = Database.Id });

    private async Task DeployRefusedAsync()
    {
        var spec = Database.Spec;
        var servers = _world.Agents[NodeId].Machine.UsersOf("db");
        await _shop.BeginDeploymentAsync(version: 1);
        await _world.PauseAsync(30);
        Assert.Contains("cannot open the data", _shop.View.ReleasesOf(Shop.Name)[^1].Reason);
        Assert.Equal(spec, Database.Spec);
        Assert.Equal(servers, _world.Agents[NodeId].Machine.UsersOf("db"));
    }

    // A client outside the swarm writes whenever a server runs.
    private void Write()
    {
        if (_world.Agents[NodeId].Machine.UsersOf("db").Count == 0)
        {
            return;
        }

        var content = _world.LocalVolumes.Content[(NodeId, "db")] + 1;
        foreach (var volume in Volumes)
        {
            _world.LocalVolumes.Content[(NodeId, volume)] = content;
        }

        if (content < SimUpgrades.NewFormat)
        {
            _oldRows = content;
        }
        else
        {
            _newRows = content - SimUpgrades.NewFormat;
        }
    }

    private void Check(SwarmTask task)
    {
        if (task.ServiceAnnotations.Name != "db")
        {
            return;
        }

        var isNew = task.Spec.Container.Image == NewImage;
        var expected = isNew ? Math.Max(_oldRows, _newRows) + SimUpgrades.NewFormat : _oldRows;
        Assert.Equal(isNew ? "/new" : "/db", task.Spec.Container.Mounts[0].Target);
        Assert.All(Volumes, volume => Assert.Equal(expected, _world.LocalVolumes.Content[(NodeId, volume)]));
    }

    private async Task<bool> DisturbAsync(List<VolumeRestore> rows, Step step)
    {
        while (!(_shop.View.Find<VolumeRestore>(rows[0].Id)?.Progress.Step >= step))
        {
            await _world.PauseAsync(0.01);
        }

        await _world.PauseAsync(_random.NextDouble() * (step == Step.Installing ? 2 : 0.1));
        await InjectAsync(seconds: _random.Next(2) == 0 ? 3 : 25);
        var error = (await _shop.EndOfAsync(rows[0]))[0].Error;
        await _shop.UntilAsync(
            "the database runs, and all is cleaned up",
            () => _shop.Runs("db") && _shop.View.All<VolumeRestore>().All(row => row.Progress.IsStepDone));
        await _world.PauseAsync(10);
        Assert.True(error.Length == 0 || !_losesLeader || _world.Backups.FailsLoads, $"it was not continued: {error}");
        return error.Length == 0;
    }

    private async Task InjectAsync(int seconds)
    {
        if (_losesLeader)
        {
            var leader = _world.Managers[_world.Group.Leader!.Address];
            leader.Crash();
            await _world.PauseAsync(seconds);
            leader.Start();
        }
        else
        {
            _world.Agents[NodeId].PowerOff();
            await _world.PauseAsync(seconds);
            await _shop.ReturnAsync(NodeId);
        }

        await _world.PauseAsync(12);
    }
}
