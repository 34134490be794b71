using System.Diagnostics;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Deploys the project, and runs steps while clients write. After each step the site must return.</summary>
internal sealed class CampaignRun : IDisposable
{
    private readonly TestLab _lab;
    private readonly History _history;
    private readonly Store[] _stores;
    private readonly Ledger _ledger;
    private readonly Site _site;
    private readonly WriterWatch _writers;
    private readonly Operator _operator;
    private readonly Releases _releases;
    private readonly Machines _machines;
    private readonly Nemesis _nemesis;
    private DateTimeOffset _calmSince;

    public CampaignRun(TestLab lab, History history)
    {
        _lab = lab;
        _history = history;
        var orders = Store.Orders(lab, history);
        _stores = [orders, Store.Uploads(lab, history)];
        _site = orders.Site;
        _ledger = orders.Ledger;
        _writers = new WriterWatch(lab, history);
        _operator = new Operator(lab, history);
        _releases = new Releases(lab.Client, _operator, history);
        _machines = new Machines(lab, _operator, history);
        _nemesis = new Nemesis(lab, history);
        Backups = new Backups(lab, _operator, _stores, history);
        BackupCheck = new BackupCheck(lab, _operator, _stores, history);
        Checks = new Checks(lab, _site, _stores, _writers, history);
        Team = lab.Hosts.Count > lab.Managers.Count ? new Team(lab, _operator, _site, _ledger, history) : null;
    }

    public static LabOptions LabOptions { get; } = new()
    {
        Managers = 3,
        ClientEngine = true,
        DiskMegabytes = 3072,
        Images = [LabImage.Postgres, Project.BaseImage],
    };

    public Backups Backups { get; }

    public BackupCheck BackupCheck { get; }

    public Checks Checks { get; }

    /// <summary>Null in a lab without a worker, where the operator is alone.</summary>
    public Team? Team { get; }

    public Task RunAsync(IEnumerable<Step> steps, TimeSpan duration, int minSteps) => WithClientsAsync(async () =>
    {
        var watch = Stopwatch.StartNew();
        foreach (var step in steps.TakeWhile((_, index) => index < minSteps || watch.Elapsed < duration))
        {
            if (!await RunStepAsync(step))
            {
                return;
            }
        }

        if (Team is not null)
        {
            await Team.Crashes.AreInTheTimelineAsync();
            await BackupCheck.RestorePointsAsync();
        }

        await BackupCheck.RunAsync();
        await Checks.NoContainerIsLeftAsync();
        await Checks.JobRunsAfterAsync(_calmSince);
        await Checks.NoRowIsLostAsync();
    });

    /// <summary>Deploys the project, enables backups, and does the work while clients write.</summary>
    public async Task WithClientsAsync(Func<Task> work)
    {
        await _operator.ConnectAsync();
        if (Team is not null)
        {
            await Team.JoinAsync();
        }

        Assert.True(await _releases.ReleaseAsync(CommandKind.Release), "the first release failed");

        using var stop = new CancellationTokenSource();
        List<Task> background = [_writers.RunAsync(stop.Token)];
        foreach (var store in _stores)
        {
            background.AddRange(_lab.Managers.Select(host => store.Site.KeepWritingAsync(host, stop.Token)));
        }

        try
        {
            if (await Checks.SiteReturnsAsync())
            {
                await Backups.EnableAsync(isContinuous: Team is not null);
                if (Team is not null)
                {
                    await BackupCheck.UntilStreamingAsync();
                    background.Add(Team.RunAsync(stop.Token));
                }

                await work();
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(background);
        }

        foreach (var store in _stores)
        {
            _history.Note($"{store.Ledger.Count} of {store.Site.Attempts} {store.Items} were acknowledged");
        }
    }

    /// <returns>False if the site did not return.</returns>
    public async Task<bool> RunStepAsync(Step step)
    {
        var outage = new OutageWatch(_lab, _site, _history);
        using var stop = new CancellationTokenSource();
        var verdicts = new VerdictWatch(_site, _history);
        var watching = Task.WhenAll(
            _lab.Managers.Select(host => verdicts.RunAsync(host, stop.Token)).Append(outage.RunAsync(stop.Token)));
        bool hasReturned;
        try
        {
            hasReturned = await RunAndCheckAsync(step);
        }
        finally
        {
            await stop.CancelAsync();
            await watching;
        }

        if (hasReturned && (step.IsLong || outage.HasSeenOutage))
        {
            await outage.ProblemsEndAsync();
        }

        return hasReturned;
    }

    // A task can be replaced some time after a fault has ended.
    public async Task<Host> FindDatabaseAsync()
    {
        Host? database = null;
        await Wait.UntilAsync("the database runs", () => (database = _writers.FindDatabase()) is not null, 240);
        return database!;
    }

    public void Dispose() => Array.ForEach(_stores, store => store.Site.Dispose());

    private async Task<bool> RunAndCheckAsync(Step step)
    {
        if (Team is not null)
        {
            await Team.Crashes.InjectAsync();
        }

        var database = await FindDatabaseAsync();
        _history.Note($"{step.Command}: the database is on {database}; {_ledger.Count} writes acknowledged");
        var begin = TimeProvider.System.GetUtcNow();
        var target = HostAfter(database, step.CommandHost);
        var fault = _nemesis.RunAsync(step, HostAfter(database, step.FaultHost));
        var hasSucceeded = await RunCommandAsync(step.Command, target);
        await fault;
        _calmSince = TimeProvider.System.GetUtcNow();

        if (step.CutsPower)
        {
            Backups.RemoveAbandonedLocks();
        }

        await _releases.ReadHistoryAsync();
        var isDeployment = step.Command is CommandKind.Release or CommandKind.Rollback;
        if (hasSucceeded && isDeployment && step.Fault == FaultKind.None)
        {
            await Checks.ReleaseServesNowAsync(_releases.Served ?? 0);
        }

        if (!await BringSiteBackAsync(step.Command, target, hasSucceeded))
        {
            return false;
        }

        var swaps = await Backups.NoteSwapsAsync(begin);
        if (step.MustRestore && swaps < _stores.Length)
        {
            _history.Violation($"a restore without a fault has restored {swaps} of {_stores.Length} volumes");
        }

        await _releases.ReadHistoryAsync();
        if (_releases.Served is { } served)
        {
            await Checks.ReleaseServesAsync(served);
        }

        if (hasSucceeded)
        {
            await CheckResultAsync(step.Command, target);
        }

        await Checks.NoRowIsLostAsync();
        return true;
    }

    /// <returns>True if there was a command, and it exited with 0.</returns>
    private async Task<bool> RunCommandAsync(CommandKind command, Host target)
    {
        switch (command)
        {
            case CommandKind.Release or CommandKind.FailingRelease or CommandKind.FailingMigration:
            case CommandKind.ReleaseWithErrors:
                return await _releases.ReleaseAsync(command);
            case CommandKind.Rollback:
                return await _releases.RollBackAsync();
            case CommandKind.Drain:
                return await _operator.RunAsync($"node drain {target}");
            case CommandKind.DrainWithVolumes:
                return await _operator.RunAsync($"node drain {target} --move-volumes");
            case CommandKind.MoveVolume:
                return await _operator.RunAsync($"volume move {Project.Volume} --to {target} --force");
            case CommandKind.Backup:
                return await _operator.RunAsync("backup run");
            case CommandKind.Restore:
                return await Backups.RestoreAsync();
            case CommandKind.Undo:
                return await Backups.UndoAsync();
            case CommandKind.OneOffTask:
                return await OrderFromOneOffTaskAsync();
            case CommandKind.Reboot:
                await _machines.RebootInOrderAsync();
                return false;
            case CommandKind.ReplaceMachine:
                await _machines.LoseAsync(target);
                return false;
            case CommandKind.Retire:
                await _machines.TryEmptyAsync(target);
                return false;
            case CommandKind.LoseAgent:
                await new LostAgent(_lab, target, _operator, _machines, _site, _history).RunAsync();
                return false;
            case CommandKind.LoseQuorum:
                await new LostQuorum(_lab, target, _operator, _history).RunAsync();
                return false;
            default:
                return false;
        }
    }

    private async Task<bool> OrderFromOneOffTaskAsync()
    {
        var order = _site.NextOrder();
        var sql = $"insert into orders values ({order})";
        var hasSucceeded = await _operator.RunAsync($"compose run -T web psql -c '{sql}'");
        if (hasSucceeded)
        {
            _ledger.Acknowledge(order);
        }

        return hasSucceeded;
    }

    // Only lost data and restored data need a decision. After everything else, the site returns by itself.
    private async Task<bool> BringSiteBackAsync(CommandKind command, Host target, bool hasSucceeded)
    {
        if (command is CommandKind.Drain or CommandKind.DrainWithVolumes)
        {
            if (hasSucceeded)
            {
                await Checks.HostIsEmptyAsync(target);
            }

            // A database whose volume has stayed waits for this.
            await _operator.ActivateAsync(target);
        }

        if (command == CommandKind.Retire && !await _machines.FinishRetirementAsync(target))
        {
            return false;
        }

        var needsDecision = command is CommandKind.Restore or CommandKind.Undo or CommandKind.ReplaceMachine;
        if (needsDecision && !await Checks.SiteReturnsWithRemediesAsync(_operator))
        {
            return false;
        }

        if (command is CommandKind.ReplaceMachine or CommandKind.LoseAgent or CommandKind.Retire)
        {
            await _machines.ReplaceAsync(target);
        }

        return await Checks.SiteReturnsAsync();
    }

    private async Task CheckResultAsync(CommandKind command, Host target)
    {
        switch (command)
        {
            case CommandKind.Release:
                await Checks.ReleaseIsMigratedAsync(_releases.Served ?? 0);
                break;
            case CommandKind.MoveVolume:
                Checks.DatabaseIsOn([target], await FindDatabaseAsync());
                break;
            case CommandKind.DrainWithVolumes:
                Checks.DatabaseIsOn(_lab.Managers.Except([target]), await FindDatabaseAsync());
                break;
        }
    }

    private Host HostAfter(Host first, int places) => _lab.Managers[(first.Number + places) % _lab.Managers.Count];
}
