using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.World;
using Outcome = SwarmOrleans.Contracts.RestoreProgress.Types.Outcome;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Tests.Simulation.Restores;

/// <summary>
/// A backup, a restore and its undo, each with a fault. Any 24 seeds in a row give each step of a restore a leader
/// change, a dead node and a failing target; every other 24 restore a lost node. At all times each volume's former
/// content is on its node, no application starts on a mix, and the rows tell the truth (BAK-2, BAK-6, BAK-10).
/// </summary>
internal sealed class RestoreFaults(int seed, InjectedBug bug = InjectedBug.None)
{
    private const int Backup = 1;
    private const int Former = 2;
    private const int Steps = (int)Step.Ended;
    private const int Faults = 3;

    private readonly Random _random = new(seed);
    private readonly Step _step = (Step)(seed % Steps);
    private readonly int _fault = seed / Steps % Faults;
    private readonly bool _losesNode = seed / Steps / Faults % 2 == 1;
    private SimWorld _world = null!;
    private Shop _shop = null!;
    private Dictionary<string, string> _homes = [];

    public Scenarios.Outcome Run()
    {
        var scheduler = new SimScheduler(seed);
        _world = new SimWorld(scheduler, seed, managers: 3, agents: 3, bug);
        _shop = new Shop(_world) { FilesMode = _random.Next(2) == 0 ? "pause" : "stop" };
        scheduler.Run(RunAsync, TimeSpan.FromHours(4));
        return new Scenarios.Outcome(
            scheduler.Trace, scheduler.Steps, _world.Group.Agreed.Count, _world.Commits.Checked);
    }

    private static void Require(bool holds, string violation)
    {
        if (!holds)
        {
            throw new ViolationException(nameof(RestoreFaults), violation);
        }
    }

    private async Task RunAsync()
    {
        await _shop.OpenAsync();
        await BackUpAsync();
        _shop.Write(Former);
        Watch();
        var request = new StartRestoreRequest { Project = Shop.Name, Force = true };
        request.Snapshots.AddRange(VolumeRecords().Select(record => record.LastGood.Snapshot.Id));
        if (_losesNode)
        {
            await _shop.LoseAsync("w01");
        }

        _world.Backups.FailsLoads = _step == Step.Reverting || (_step > Step.Reverting && _random.Next(2) == 0);
        var hasSucceeded = await DisturbAsync(await _shop.BeginAsync(request), _step, Former, Backup);
        _world.Backups.FailsLoads = false;
        if (!hasSucceeded)
        {
            await _shop.RestoreAsync(request);
        }

        Require(_shop.Contents.All(content => content == Backup), "a restore has succeeded without its data");
        if (_losesNode)
        {
            await _shop.ReturnAsync("w01");
        }

        var undo = await _shop.OrderAsync(new NamedRestoreRequest { Name = Shop.Name });
        if (!await DisturbAsync(
            undo, _step is Step.Loading or Step.Reverting ? Step.Installing : _step, Backup, Former))
        {
            await _shop.UndoAsync();
        }

        Require(_shop.Contents.All(content => content == Former), "an undo has succeeded without its data");
        Require(_shop.Migrations == 1, "a restore has run the migration");
        Require(!_world.Target.Contents.ContainsValue(SimBackupAgents.HalfLoaded), "half a dump was backed up");
        await _shop.UntilAsync("all runs", () => Shop.Volumes.All(_shop.Runs));
    }

    private IEnumerable<BackupRecord> VolumeRecords() =>
        _shop.View.All<BackupRecord>().Where(record => record.Id != BackupNames.State);

    // The steps of a backup are not stored, so the fault comes after one of eight delays.
    private async Task BackUpAsync()
    {
        await _shop.Get<BackupWrites>().RequestAsync([], default);
        await _world.PauseAsync(0.6 * ((int)_step + _random.NextDouble()));
        await InjectAsync(_shop.NodeOf(Shop.Volumes[_random.Next(2)]));
        await _shop.UntilAsync("no backup runs", () => !VolumeRecords().Any(r => r.IsRunning || r.IsRequested));
        var good = VolumeRecords().Select(record => record.LastGood?.Snapshot.Id).OfType<string>();
        Require(good.All(id => _world.Target.Contents[id] == Backup), "a good backup lacks the data");
        await StartAppAsync();
        await _shop.BackUpAsync();
    }

    private void Watch()
    {
        _homes = Shop.Volumes.ToDictionary(volume => volume, _shop.NodeOf);
        _world.Backups.OnChange = () => _world.Guard(CheckDisks);
        _world.Group.OnAgreed += (_, _) => _world.Guard(CheckDisks);
        _world.OnContainerStart += (_, task) => _world.Guard(() => Require(
            task.ServiceAnnotations.Name != "app" || _shop.Contents.Distinct().ToList() is [Former or Backup],
            $"the application starts on {string.Join(", ", _shop.Contents)}"));
    }

    private void CheckDisks()
    {
        foreach (var (volume, node) in _homes)
        {
            var isKept = _world.LocalVolumes.Content.Any(copy => copy.Value == Former
                && copy.Key.Node == node
                && copy.Key.Volume.StartsWith(volume, StringComparison.Ordinal));
            Require(isKept, $"{node} has lost the former content of {volume}");
        }
    }

    private async Task<bool> DisturbAsync(List<VolumeRestore> rows, Step step, int before, int after)
    {
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _world.Group.OnAgreed += (_, _) => Notice();
        Notice();
        await reached.Task;
        await _world.PauseAsync(_random.Next(2) * _random.NextDouble() * (step == Step.Loading ? 2 : 0.3));
        await InjectAsync(rows[_random.Next(2)].TargetNodeId);
        await _shop.EndOfAsync(rows[0]);
        await _shop.UntilAsync(
            "all is cleaned up", () => _shop.View.All<VolumeRestore>().All(r => r.Progress.IsStepDone));
        rows = RestoreFacts.GroupOf(_shop.View, rows[0]);
        var hasSucceeded = rows[0].Progress.Outcome == Outcome.Succeeded;
        var told = hasSucceeded ? RestoreContent.Restored : RestoreContent.Former;
        Require(rows.TrueForAll(row => row.Progress.Content == told), "a row does not tell which content is in place");
        Require(_shop.Contents.All(content => content == (hasSucceeded ? after : before)), "the volumes are mixed");
        var mayFail = _world.Backups.FailsLoads || _fault == 1 || (_fault == 2 && step == Step.Downloading);
        Require(hasSucceeded || mayFail, $"the restore was not continued: {rows[0].Error}");
        if (_fault == 1)
        {
            await StartAppAsync();
        }

        return hasSucceeded;

        void Notice()
        {
            if (_shop.View.Find<VolumeRestore>(rows[0].Id)!.Progress.Step == step)
            {
                reached.TrySetResult();
            }
        }
    }

    // Nothing else starts it after its machine's power cut.
    private async Task StartAppAsync()
    {
        var request = new ServiceCommandRequest { ServiceId = _shop.View.FindByName<Service>("app")!.Id };
        var writes = new ServiceCommandWrites(_shop.Get<ISwarmStore>());
        await writes.StoreAsync(ServiceCommand.Types.Action.Start, request, default);
        await _shop.UntilAsync("the application runs", () => _shop.Runs("files"));
    }

    private async Task InjectAsync(string nodeId)
    {
        var seconds = _random.Next(2) == 0 ? 3 : 25;
        if (_fault == 0)
        {
            var leader = _world.Managers[_world.Group.Leader!.Address];
            leader.Crash();
            await _world.PauseAsync(seconds);
            leader.Start();
        }
        else if (_fault == 1)
        {
            _world.Agents[nodeId].PowerOff();
            await _world.PauseAsync(seconds);
            await _shop.ReturnAsync(nodeId);
        }
        else
        {
            _world.Target.IsFailing = true;
            await _world.PauseAsync(seconds);
            _world.Target.IsFailing = false;
        }

        await _world.PauseAsync(12);
    }
}
