using System.Globalization;
using Grpc.Core;
using SwarmOrleans.Contracts;
using static SwarmOrleans.Daemon.Migrating.MigrationReport;

namespace SwarmOrleans.Daemon.Migrating;

/// <summary><c>swarmd migrate check</c> and <c>from-docker</c> on a running Docker manager.</summary>
internal sealed class FromDocker(MigrationHost host)
{
    private static readonly TimeSpan ReconnectTimeout = TimeSpan.FromMinutes(2);

    public bool AllowsUntested { get; init; }

    /// <summary>Where the saved copy goes; null for the state directory.</summary>
    public string? SaveTo { get; init; }

    /// <summary>Reads the local manager's state, and changes nothing.</summary>
    public async Task<(MigrationReport Report, JournalEntry Entry)> CheckAsync(CancellationToken cancellationToken)
    {
        var engine = await host.EngineStatusAsync(cancellationToken);
        if (!engine.IsManager)
        {
            throw new MigrationException(engine.State == "locked" ? "the Docker engine is locked; run docker swarm unlock" : "the Docker engine on this machine is not a swarm manager");
        }

        var (_, state) = LiveState.Read(engine.SwarmDirectory, host.Prompts.UnlockKey);
        var entry = new JournalEntry
        {
            Step = MigrationStep.Saved,
            ClusterId = state.Cluster.Id,
            NodeId = RandomIdSource.Secure.NewId(),
            Address = Addresses.Parse("manager address", state.Members.FirstOrDefault(m => m.NodeId == engine.NodeId)?.Addr ?? throw new MigrationException("this manager is not in the Raft group yet")).ToString(),
            SwarmDirectory = engine.SwarmDirectory,
            EngineNodeId = engine.NodeId,
            SavedCopy = Path.GetFullPath(SaveTo ?? Path.Combine(host.StateDirectory, $"docker-swarm-{host.Time.GetUtcNow().ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture)}.copy")),
            PeerAddress = Ports.FreeOnLoopback().ToString(),
        };
        var report = await ImportChecks.ReportAsync(state, isBackup: false, AllowsUntested, host.Time, cancellationToken);
        TakeoverChecks.Add(report, state, engine.NodeId, entry.Address, entry.SavedCopy);
        report.Blockers.AddRange(await host.FindStartBlockersAsync(cancellationToken));
        report.Blockers.AddRange(Path.Exists(entry.SavedCopy) ? [$"--save-to: {entry.SavedCopy} exists"] : []);
        return (report, entry);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var journal = MigrationJournal.Open(host.StateDirectory, MigrationKind.FromDocker);
        var (saved, original) = journal.Entry is null ? await BeginAsync(journal, cancellationToken) : Resume(journal.Entry);
        using var takeover = new DockerTakeover(host, journal, saved, original);
        try
        {
            await takeover.RunAsync(cancellationToken);
        }
        catch (Exception e) when (e is RpcException || OperatorErrors.Includes(e))
        {
            var reason = MigrateCommand.Describe(e);
            if (takeover.IsFrozen)
            {
                throw new MigrationException($"{reason}. The point of no return has passed: fix the cause, and run the same command again", e);
            }

            await host.Output.WriteLineAsync($"The takeover failed: {reason}");
            await UndoAsync(takeover, cancellationToken);
            throw;
        }

        var missing = await AwaitNodesAsync(cancellationToken);
        journal.Finish();
        await ReportAsync(journal.Entry!, original, missing, cancellationToken);
    }

    public async Task UndoAsync(CancellationToken cancellationToken)
    {
        using var journal = MigrationJournal.Open(host.StateDirectory, MigrationKind.FromDocker);
        var (saved, original) = Resume(journal.Entry ?? throw new MigrationException("--undo: no takeover is unfinished"));
        using var takeover = new DockerTakeover(host, journal, saved, original);
        await (takeover.IsFrozen
            ? throw new MigrationException("--undo: the point of no return has passed; finish the takeover, then run swarmd migrate to-docker")
            : UndoAsync(takeover, cancellationToken));
    }

    private static async Task UndoAsync(DockerTakeover takeover, CancellationToken cancellationToken)
    {
        try
        {
            await takeover.UndoAsync(cancellationToken);
        }
        catch (Exception e) when (e is RpcException || OperatorErrors.Includes(e))
        {
            throw new MigrationException($"the undo is incomplete: {MigrateCommand.Describe(e)}. Fix the cause, and run swarmd migrate from-docker --undo", e);
        }
    }

    private async Task<(SwarmFiles, DockerState)> BeginAsync(MigrationJournal journal, CancellationToken cancellationToken)
    {
        var (report, entry) = await CheckAsync(cancellationToken);
        host.Confirm(report);
        var passphrase = host.Prompts.NewPassphrase();
        await host.Output.WriteLineAsync("Saving a copy...");
        var (files, state) = LiveState.Read(entry.SwarmDirectory, host.Prompts.UnlockKey);
        DurableFile.Replace(entry.SavedCopy, SavedCopy.Pack(files, passphrase), JsonFile.OwnerOnly);
        journal.Begin(entry);
        return (files, state);
    }

    private (SwarmFiles, DockerState) Resume(JournalEntry entry)
    {
        var files = SavedCopy.Open(entry.SavedCopy, File.ReadAllBytes(entry.SavedCopy), host.Prompts.Passphrase());
        var state = DockerState.Read(files, host.Prompts.UnlockKey);
        host.Output.WriteLine($"The takeover of swarm {entry.ClusterId} was interrupted after step {entry.Step}.");
        return (files, state);
    }

    private async Task<List<Node>> AwaitNodesAsync(CancellationToken cancellationToken)
    {
        await host.Output.WriteLineAsync("Waiting for the nodes to reconnect...");
        using var manager = new ManagerClient(host.OpenControlSocket(), host);
        List<Node>? missing = null;
        await host.WithinAsync(
            ReconnectTimeout,
            async () => (missing = [.. (await manager.NodesAsync(cancellationToken)).Where(n => n.Status?.Message == ImportedObjects.Reconnecting || n is { Role: NodeRole.Manager, Description: null })]).Count == 0,
            cancellationToken);
        return missing ?? throw new MigrationException("swarmd has stopped responding; see its log, and run the same command again");
    }

    private async Task ReportAsync(JournalEntry entry, DockerState original, List<Node> missing, CancellationToken cancellationToken)
    {
        var output = host.Output;
        await output.WriteLineAsync($"\nswarmd manages swarm {entry.ClusterId} at {entry.Address}{(original.Cluster.UnlockKeys.Count > 0 ? ", with autolock and the same unlock key" : "")}.");
        await output.WriteLineAsync($"Docker's earlier state is in {entry.SavedCopy}. It holds the swarm's secrets; delete it when you no longer need it.");
        if (TakeoverChecks.OtherManagers(original, entry.EngineNodeId) is { Count: > 0 } others)
        {
            await output.WriteLineAsync($"The swarm has one manager. Run this on {Names(others)}, one machine at a time:");
            await output.WriteLineAsync($"  swarmd migrate join --join-addr {entry.Address} --join-token {original.Cluster.RootCa.JoinTokens.Manager}");
        }

        if ((await host.EngineStatusAsync(cancellationToken)).State == "error")
        {
            await output.WriteLineAsync(MigrateCommand.EngineErrorNotice);
        }

        if (missing.Count > 0)
        {
            throw new MigrationException($"the takeover is complete, but these nodes have not reconnected: {Names(missing)}. Their tasks are rescheduled {MemberEngines.ImportGrace.TotalMinutes} minutes after swarmd's start");
        }
    }
}
