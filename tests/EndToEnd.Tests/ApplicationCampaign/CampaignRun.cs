using System.Diagnostics;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Deploys the project, and runs steps while clients write. After each step the site must return.</summary>
internal sealed class CampaignRun : IDisposable
{
    private readonly TestLab _lab;
    private readonly History _history;
    private readonly Site _site;
    private readonly WriterWatch _writers;
    private readonly Operator _operator;
    private readonly Nemesis _nemesis;
    private readonly Checks _checks;
    private DateTimeOffset _calmSince;

    public CampaignRun(TestLab lab, History history)
    {
        _lab = lab;
        _history = history;
        _site = new Site(lab);
        _writers = new WriterWatch(lab, history);
        _operator = new Operator(lab, history);
        _nemesis = new Nemesis(lab, history);
        _checks = new Checks(lab, _site, _writers, history);
    }

    public async Task RunAsync(IEnumerable<Step> steps, TimeSpan duration)
    {
        await _operator.ConnectAsync();
        Assert.True(await _operator.RunAsync(CommandKind.Release, _lab.Hosts[0]), "the first release failed");

        using var stop = new CancellationTokenSource();
        var background = _lab.Hosts.Select(host => _site.KeepWritingAsync(host, stop.Token)).ToList();
        background.Add(_writers.RunAsync(stop.Token));
        try
        {
            if (await _checks.SiteReturnsAsync() && await RunStepsAsync(steps, duration))
            {
                await _checks.NoContainerIsLeftAsync();
                await _checks.JobRunsAfterAsync(_calmSince);
                await _checks.NoRowIsLostAsync();
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(background);
        }

        _history.Note($"{_site.Acknowledged.Count} of {_site.Attempts} writes were acknowledged");
    }

    public void Dispose() => _site.Dispose();

    /// <returns>False if the site did not return.</returns>
    private async Task<bool> RunStepsAsync(IEnumerable<Step> steps, TimeSpan duration)
    {
        var watch = Stopwatch.StartNew();
        foreach (var step in steps.TakeWhile(_ => watch.Elapsed < duration))
        {
            if (!await RunWatchedStepAsync(step))
            {
                return false;
            }
        }

        return true;
    }

    private async Task<bool> RunWatchedStepAsync(Step step)
    {
        var outage = new OutageWatch(_lab, _site, _history);
        using var stop = new CancellationTokenSource();
        var watching = outage.RunAsync(stop.Token);
        bool hasReturned;
        try
        {
            hasReturned = await RunStepAsync(step);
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

    private async Task<bool> RunStepAsync(Step step)
    {
        var database = await FindDatabaseAsync();
        _history.Note($"the database is on {database}; {_site.Acknowledged.Count} writes acknowledged");
        var target = HostAfter(database, step.CommandHost);
        var fault = _nemesis.RunAsync(step, HostAfter(database, step.FaultHost));
        var hasSucceeded = step.Command != CommandKind.None && await _operator.RunAsync(step.Command, target);
        await fault;
        _calmSince = TimeProvider.System.GetUtcNow();

        if (hasSucceeded && step is { Command: CommandKind.Release, Fault: FaultKind.None })
        {
            await _checks.ReleaseServesNowAsync(_operator.Release);
        }

        if (step.Command is CommandKind.Drain or CommandKind.DrainWithVolumes)
        {
            if (hasSucceeded)
            {
                await _checks.HostIsEmptyAsync(target);
            }

            // A database whose volume has stayed waits for this.
            await _operator.ActivateAsync(target);
        }

        if (!await _checks.SiteReturnsAsync())
        {
            return false;
        }

        if (hasSucceeded)
        {
            await CheckResultAsync(step.Command, target);
        }

        await _checks.NoRowIsLostAsync();
        return true;
    }

    private async Task CheckResultAsync(CommandKind command, Host target)
    {
        switch (command)
        {
            case CommandKind.Release:
                await _checks.ReleaseServesAsync(_operator.Release);
                break;
            case CommandKind.MoveVolume:
                _checks.DatabaseIsOn([target], await FindDatabaseAsync());
                break;
            case CommandKind.DrainWithVolumes:
                _checks.DatabaseIsOn(_lab.Hosts.Except([target]), await FindDatabaseAsync());
                break;
        }
    }

    // A task can be replaced some time after a fault has ended.
    private async Task<Host> FindDatabaseAsync()
    {
        Host? database = null;
        await Wait.UntilAsync("the database runs", () => (database = _writers.FindDatabase()) is not null, 240);
        return database!;
    }

    private Host HostAfter(Host first, int places) => _lab.Hosts[(first.Number + places) % _lab.Hosts.Count];
}
