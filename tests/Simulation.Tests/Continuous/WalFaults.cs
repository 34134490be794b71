using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Restores;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.Scenarios;
using SwarmOrleans.Tests.Simulation.World;
using SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>What happens to a database in one round.</summary>
public enum WalEvent
{
    Restart,
    Rollback,
    RemovedWal,
    LostSpool,
    Stall,
    Base,
    Move,
    Restore,
    Takeover,

    /// <summary>A restore and then a takeover, while no base backup ends.</summary>
    SecondLoss,
}

/// <summary>
/// Rounds of an event, each beside faults of leaders, nodes, links and the target. The seed chooses the first event.
/// Then every listed range is replayed, and continuous backups are turned off.
/// </summary>
internal sealed class WalFaults(Database database, int seed, bool hasFaults)
{
    private const int Rounds = 5;

    private static readonly WalEvent[] Events = Enum.GetValues<WalEvent>();

    private readonly Random _random = new(seed);
    private readonly HashSet<string> _struck = [];
    private readonly List<string> _log = [];
    private readonly List<Task> _faults = [];

    private SimWorld World => database.World;

    private Shop Shop => database.Shop;

    public static Outcome Run(int seed, InjectedBug bug = InjectedBug.None)
    {
        WalFaults? faults = null;
        try
        {
            return Database.Run(Start, managers: 3, agents: 3, seed, bug);
        }
        catch (ViolationException e)
        {
            throw new ViolationException(e.Checker, $"after {string.Join(", ", faults?._log ?? [])}: {e.Message}");
        }

        Task Start(Database database)
        {
            faults = new WalFaults(database, seed, hasFaults: bug == InjectedBug.None);
            return faults.RunAsync();
        }
    }

    private async Task RunAsync()
    {
        World.Wal.DelaysCommands = hasFaults;
        database.Auditor.DetectionSeconds = 25;
        for (var round = 0; round < (hasFaults ? Rounds : 1); round++)
        {
            var chainId = database.Chain.Id;
            var next = Events[(round == 0 ? seed : _random.Next()) % Events.Length];
            _log.Add($"{database.Now:mm:ss} {next}");
            var endsChain = await HappenAsync(next);
            await Task.WhenAll(_faults);
            await World.PauseAsync(10);
            await database.UntilStreamingAsync(endsChain ? chainId : "");
            await World.PauseAsync(_random.Next(3, 70));
        }

        World.Wal.DelaysCommands = false;
        await database.Auditor.ReplayRangesAsync();
        await database.Operator.EnableAsync(settings => settings.Continuous = false);
        await Shop.UntilAsync("all is put back", () => database.Row is { KeepsWal: false, Chains.Count: 0 });
        Invariant.Setting.Require(database.Postgres.KeepSize == SimPostgres.UsersKeepSize, "it was not put back");
        await database.Auditor.ReplayRangesAsync();
        Assert.Empty(World.Wal.Spools);
    }

    // True if it must end the chain.
    private async Task<bool> HappenAsync(WalEvent next)
    {
        switch (next)
        {
            case WalEvent.Restore:
                return await RestoreAsync();
            case WalEvent.Takeover:
                return await TakeOverAsync();
            case WalEvent.SecondLoss:
                World.Wal.Replays.HoldsBases = true;
                await RestoreAsync();
                await database.UntilStreamingAsync();
                await TakeOverAsync();
                await database.UntilStreamingAsync();
                World.Wal.Replays.HoldsBases = false;
                return false;
            case WalEvent.Move:
                Disturb();
                await database.Operator.MoveAsync(_random.GetItems([.. World.Agents.Keys], 1)[0]);
                return false;
            case WalEvent.Base or WalEvent.Stall:
                World.Wal.IsStalled = next == WalEvent.Stall;
                await Shop.Get<BackupWrites>().RequestAsync([], default);
                Disturb();
                await World.PauseAsync(World.Wal.IsStalled ? 90 : 1);
                World.Wal.IsStalled = false;
                return false;
            case WalEvent.LostSpool:
                // Only its node can tell.
                database.LoseSpool();
                Disturb(sparesNodes: true);
                return true;
            default:
                Disturb();
                await World.PauseAsync(8 * _random.NextDouble());
                return Restart(next);
        }
    }

    private bool Restart(WalEvent next)
    {
        database.CrashServer();
        if (next == WalEvent.Rollback)
        {
            var state = database.Head!.History().Take(_random.Next(hasFaults ? 2 : 20, 30)).Last();
            database.RollBack(state, commits: _random.Next(hasFaults ? 1 : 20, 30));
            return !state.Includes(World.Wal.Spools[database.Chain.Id].Last!);
        }

        if (next == WalEvent.RemovedWal)
        {
            database.Commit(40);
            database.Postgres.KeptFrom = database.Head!.Record.From;
            _faults.Add(KeepAgainAsync(database.Chain.Id));
            return true;
        }

        database.Postgres.Append(database.Server, last => WalFormat.Abandon(last, _random.Next(1, 4)));
        database.Commit();
        return false;

        async Task KeepAgainAsync(string chainId)
        {
            await database.UntilStreamingAsync(chainId);
            database.Postgres.KeptFrom = 0;
        }
    }

    private async Task<bool> RestoreAsync()
    {
        var ranges = database.Point!.Ranges;
        var range = ranges[_random.Next(ranges.Count)];
        var start = range.Start.ToDateTimeOffset();
        var length = (range.IsOpen ? database.Now : range.End.ToDateTimeOffset()) - start;
        var time = start.AddMilliseconds(_random.Next(1, Math.Max(1, (int)length.TotalMilliseconds)));
        var chainId = database.Chain.Id;
        if (await FinishAsync(await database.Operator.BeginAsync($"backup restore shop --before {time:O}")) is null)
        {
            return false;
        }

        database.Auditor.RequireExact(database.Head!, time);
        if (_random.Next(2) == 0)
        {
            await database.UntilStreamingAsync(chainId);
            chainId = database.Chain.Id;
            await Shop.UndoAsync();
            await database.UntilStreamingAsync(chainId);
        }

        return true;
    }

    private async Task<bool> TakeOverAsync()
    {
        var lost = database.Server;
        var spool = World.Wal.Spools[database.Chain.Id];
        var promised = database.Head!.CommitBefore(database.Now.AddSeconds(-1));
        _struck.Add(lost);
        await database.Operator.LoseAsync(lost);
        var row = await database.Operator.BeginAsync($"backup restore --lost-node {lost}");
        var isSealed = row.Snapshot.Replay is null || spool.Files.Journal!.Seal.Length > 0;
        Invariant.Seal.Require(isSealed, "the old server could still add WAL");
        var restored = await FinishAsync(row)
            ?? await database.Operator.RestoreAsync($"backup restore --lost-node {lost}");
        Invariant.ExactReplay.Require(restored.Includes(promised), $"{restored} lacks {promised}");
        await Shop.ReturnAsync(lost);
        _struck.Remove(lost);
        return true;
    }

    // Null if a fault has made it fail.
    private async Task<WalEntry?> FinishAsync(VolumeRestore row)
    {
        database.HasClients = false;
        Disturb();
        var error = (await Shop.EndOfAsync(row))[0].Error;
        await Task.WhenAll(_faults);
        await Shop.UntilAsync("it is cleaned up", () => Shop.View.All<VolumeRestore>().All(r => r.Progress.IsStepDone));
        await World.PauseAsync(15);
        database.HasClients = true;
        Invariant.ExactReplay.Require(!error.Contains("WAL", StringComparison.Ordinal), error);
        return error.Length == 0 ? database.Head : null;
    }

    private void Disturb(bool sparesNodes = false)
    {
        for (var count = hasFaults ? _random.Next(4) : 0; count > 0; count--)
        {
            _faults.Add(StrikeAsync(_random.Next(sparesNodes ? 3 : 5)));
        }
    }

    private async Task StrikeAsync(int kind)
    {
        await World.PauseAsync(10 * Math.Pow(_random.NextDouble(), 2));
        var leader = World.Managers[World.Group.Leader?.Address ?? "m1"];
        var agent = World.Agents.Values.ElementAt(_random.Next(World.Agents.Count));
        (string Victim, Action Begin, Action End) fault = kind switch
        {
            0 => ("leader", leader.Crash, leader.Start),
            1 => ("leader", () => Link(false), () => Link(true)),
            2 => ("target", () => World.Target.IsFailing = true, () => World.Target.IsFailing = false),
            3 => (agent.NodeId, () => database.PowerOff(agent.NodeId), agent.Start),
            _ => (agent.NodeId, () => agent.IsIsolated = true, () => agent.IsIsolated = false),
        };
        if (_struck.Add(fault.Victim))
        {
            var seconds = _random.GetItems([3, 25, 90], 1)[0];
            _log.Add($"{database.Now:mm:ss} fault {kind} of {fault.Victim} for {seconds} s");
            fault.Begin();
            await World.PauseAsync(seconds);
            fault.End();
            _struck.Remove(fault.Victim);
        }

        void Link(bool isConnected)
        {
            foreach (var other in World.Managers.Keys.Where(id => id != leader.Id))
            {
                World.Group.SetLink(leader.Id, other, isConnected);
            }
        }
    }
}
