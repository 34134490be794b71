using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.Restores;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.Scenarios;
using SwarmOrleans.Tests.Simulation.World;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>A project with one PostgreSQL that has continuous backups, its clients, and its machines.</summary>
internal sealed class Database(SimWorld world)
{
    private readonly List<(DateTimeOffset Time, WalEntry Commit)> _states = [];

    public SimWorld World => world;

    public Shop Shop { get; } = new(world);

    public SimPostgres Postgres { get; } = world.Wal.Postgres;

    public DatabaseOperator Operator => field ??= new DatabaseOperator(this);

    public WalAuditor Auditor => field ??= new WalAuditor(this);

    public bool HasClients { get; set; } = true;

    public bool IsAudited { get; set; } = true;

    public DateTimeOffset Now => Postgres.Clock.GetUtcNow();

    public WalStream? Row => Shop.View.All<WalStream>().SingleOrDefault();

    public BackupRecord? Bases => Shop.View.Find<BackupRecord>($"{SimReplays.Repository}/db.1");

    public WalChain Chain => Row!.Chains[^1];

    public string Server => Shop.NodeOf(SimPostgres.Volume);

    public WalEntry? Head => Postgres.HeadOn(Server);

    public bool IsServing => Shop.Runs(SimPostgres.Volume) && world.Agents[Server] is { IsUp: true, IsIsolated: false };

    public RecoveryPoint? Point =>
        BackupListing.Of(Shop.View, Now).Backups.FirstOrDefault(b => b.Volume == SimPostgres.Volume)?.RecoveryPoint;

    public List<Symptom> Warnings =>
        [.. BackupProblems.Of(Shop.View, Now).Where(s => s is { Kind: "backup-stream", Severity: Severity.Warning })];

    /// <summary>Runs a story, which begins with a stream. The auditor watches it.</summary>
    public static Outcome Run(
        Func<Database, Task> story, int managers = 1, int agents = 4, int seed = 1, InjectedBug bug = default)
    {
        var scheduler = new SimScheduler(seed);
        var world = new SimWorld(scheduler, seed, managers, agents, bug);
        scheduler.Run(TellAsync, TimeSpan.FromDays(2));
        return new Outcome(scheduler.Trace, scheduler.Steps, world.Group.Agreed.Count, world.Commits.Checked);

        async Task TellAsync()
        {
            var database = new Database(world);
            await database.OpenAsync();
            await story(database);
        }
    }

    /// <summary>The last commit that the claimed copy had just before a time.</summary>
    public WalEntry StateAt(DateTimeOffset time) => _states.FindLast(state => state.Time < time).Commit;

    public void Commit(int count = 1)
    {
        for (var i = 0; i < count; i++)
        {
            Postgres.Commit(Server);
        }

        _states.Add((Head!.CommitTime!.Value, Head));
    }

    /// <summary>Commits, and pauses the clients for the second that this may take to arrive.</summary>
    public async Task<WalEntry> LastArrivalAsync()
    {
        Commit();
        HasClients = false;
        await world.PauseAsync(1);
        HasClients = true;
        return Head!.LastCommit;
    }

    public void CrashServer()
    {
        var machine = world.Agents[Server].Machine;
        foreach (var container in machine.UsersOf(SimPostgres.Volume))
        {
            machine.End(container.Task.Id, exitCode: 1);
        }
    }

    /// <summary>Puts an earlier directory in place, and writes other commits before the swarm sees it.</summary>
    public void RollBack(WalEntry state, int commits)
    {
        CrashServer();
        foreach (var entry in Head!.History().TakeWhile(entry => entry != state))
        {
            entry.IsRolledBack = true;
        }

        world.LocalVolumes.Content[(Server, SimPostgres.Volume)] = state.Id;
        Commit(commits);
    }

    public void PowerOff(string nodeId)
    {
        world.Agents[nodeId].PowerOff();
        foreach (var spool in world.Wal.Spools.Values.Where(spool => spool.NodeId == nodeId))
        {
            spool.LosePower();
        }
    }

    /// <summary>Saves the data, the spool and the rows of backups. The result takes them all back.</summary>
    public Func<Task> TakeMachineSnapshot()
    {
        var head = Head!;
        var row = Row!;
        var bases = Bases!;
        var spool = world.Wal.Spools[Chain.Id];
        var copy = new SimSpool(spool.NodeId) { Last = spool.Last, Files = { Journal = spool.Files.Journal } };
        foreach (var (name, content) in spool.Files.Kept.Files)
        {
            copy.Files.Kept.Files[name] = content;
        }

        return async () =>
        {
            await Operator.LoseAsync(Server);
            RollBack(head, commits: 1);
            world.Wal.Spools[row.Chains[^1].Id] = copy;
            var back = new StoreTransaction()
                .Update(new WalStream(row) { Meta = Row!.Meta })
                .Update(new BackupRecord(bases) { Meta = Bases!.Meta });
            await Shop.Get<ISwarmStore>().CommitAsync(back, CancellationToken.None);
        };
    }

    public void LoseSpool()
    {
        world.Wal.Spools.Remove(Chain.Id, out var spool);
        spool?.LosePower();
    }

    /// <summary>All wall clocks jump ahead, which spares the world the heartbeats of that time.</summary>
    public void Skip(TimeSpan time) => world.Clocks.ForEach(clock => clock.Jump(time));

    /// <summary>Waits for a stream that has been compared with its server from now on.</summary>
    public async Task UntilStreamingAsync(string endedChainId = "")
    {
        var began = Now;
        while (!IsStreaming())
        {
            if (Now - began > TimeSpan.FromMinutes(15))
            {
                Invariant.NewChain.Require(false, $"no stream follows {endedChainId}{Describe()}");
            }

            await world.PauseAsync(1);
        }

        bool IsStreaming() => Row?.OpenChain() is { } chain
            && chain.Id != endedChainId
            && (chain.NodeId != Server || world.Agents.Count == 1)
            && world.Wal.Spools.GetValueOrDefault(chain.Id)?.Files.Journal?.Span.Until?.ToDateTimeOffset() > began
            && Point!.Ranges.Any(range => range.IsOpen);
    }

    public string Describe() => $"\n  at {Now:O} on {Server}: {Point}\n  {Row}\n  {Bases?.Error}{Bases?.VerifyError}";

    private async Task OpenAsync()
    {
        await Shop.StartAsync();
        await Operator.DeployAsync();
        world.LocalVolumes.Content[(Server, SimPostgres.Volume)] = 1;
        Commit();
        world.OnContainerStart += (_, _) => NoteState();
        world.Watch(WriteAsync());
        world.Watch(AuditAsync());
        await Operator.EnableAsync(settings => settings.Continuous = true);
        await Shop.UntilBackedUpAsync();
        await UntilStreamingAsync();
        await world.PauseAsync(15);
    }

    private void NoteState()
    {
        // The observer learns the time of a switch a moment after it.
        var isSwitching = Shop.View.All<VolumeRestore>().Any(
            row => row.Progress is { Step: RestoreProgress.Types.Step.Installing, LoadsDump: false });
        if (!isSwitching && Head?.LastCommit is { } last && last != _states[^1].Commit)
        {
            var restored = Row?.History?.RestoredAt?.ToDateTimeOffset().AddTicks(-1);
            _states.Add((restored > _states[^1].Time ? restored.Value : Now, last));
        }
    }

    private async Task WriteAsync()
    {
        while (true)
        {
            await world.PauseAsync(0.01 + (2 * world.Group.Random.NextDouble()));
            NoteState();
            if (HasClients && Shop.Runs(SimPostgres.Volume) && Head is not null)
            {
                Commit();
            }
        }
    }

    private async Task AuditAsync()
    {
        while (IsAudited)
        {
            Auditor.Check();
            await world.PauseAsync(3);
        }
    }
}
