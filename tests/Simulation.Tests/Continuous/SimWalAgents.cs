using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.World;
using SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;
using Verb = SwarmOrleans.Contracts.WalCommand.Types.Verb;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>The agents' protocol of continuous backups, over their real spools.</summary>
internal sealed class SimWalAgents(SimWorld world) : IWalAgents
{
    private readonly KeyedGate _uploads = new();

    public SimPostgres Postgres => field ??= new SimPostgres(world);

    public SimReplays Replays => field ??= new SimReplays(world);

    /// <summary>By chain.</summary>
    public Dictionary<string, SimSpool> Spools { get; } = [];

    /// <summary>What the disk budget leaves on the nodes that are short of space.</summary>
    public Dictionary<string, long> Room { get; } = [];

    /// <summary>Receivers answer, but get no WAL.</summary>
    public bool IsStalled { get; set; }

    /// <summary>Some commands take seconds, and arrive even if their leader is deposed by then.</summary>
    public bool DelaysCommands { get; set; }

    public async Task<WalReply> RunAsync(string nodeId, WalCommand command, CancellationToken cancellationToken)
    {
        var delivery = DeliverAsync(nodeId, command.Clone());
        await Task.WhenAny(delivery).OrCancelledAsync(cancellationToken);
        var reply = await delivery;
        await world.LocalVolumes.TravelAsync(nodeId, 20, cancellationToken);
        return reply;
    }

    public async Task RelayAsync(
        string serverNodeId,
        string receiverNodeId,
        WalCommand receive,
        Func<WalProbe, CancellationToken, Task> supervise,
        CancellationToken cancellationToken)
    {
        var reply = await RunAsync(receiverNodeId, receive, cancellationToken);
        if (reply is not { Span: not null, Seal: "" } || !Spools.TryGetValue(receive.ChainId, out var spool))
        {
            throw new NodeStreamException("the spool takes no WAL from this connection", isTransient: true);
        }

        var relay = new SimRelay(world, serverNodeId, spool, receive);
        await LoopGroup.RunAsync(cancellationToken, relay.RunAsync, stop => supervise(relay.ProbeAsync, stop));
    }

    public void RequireRoom(string nodeId)
    {
        if (Room.GetValueOrDefault(nodeId) < 0)
        {
            throw new NodeStreamException("its disk is too full for the WAL spool");
        }
    }

    /// <summary>Runs an operation, after which the spool must have one history, and all that it had of it.</summary>
    public WalReply Use(SimSpool spool, Func<WalSpool, WalReply> operation)
    {
        var reply = operation(spool.Open);
        reply.RoomBytes = Room.GetValueOrDefault(spool.NodeId, 1L << 40);
        reply.SpoolBytes = spool.Files.Kept.Files.Count * WalFormat.SegmentBytes;
        if (reply.Span is { LastRecord: > 0 } span)
        {
            var last = Replays.Find(spool.Files.Kept, span.LastRecord, span.Server.Timeline);
            var hasGrown = last is not null && last.Includes(spool.Last ?? last);
            world.Guard(() => Invariant.NoOverwrite.Require(hasGrown, $"{last} has replaced {spool.Last}"));
            spool.Last = last;
        }

        return reply;
    }

    private SimSpool SpoolOf(string nodeId, WalCommand command) =>
        Spools.GetValueOrDefault(command.ChainId) ?? new SimSpool(nodeId);

    private async Task<WalReply> DeliverAsync(string nodeId, WalCommand command)
    {
        var isLate = DelaysCommands && command.Verb != Verb.Describe && world.Group.Random.Next(6) == 0;
        await world.LocalVolumes.TravelAsync(nodeId, isLate ? 8000 : 50, CancellationToken.None);
        var reply = new WalReply();
        switch (command.Verb)
        {
            case Verb.Describe:
                return Postgres.RunScript(nodeId, command);
            case Verb.Prepare:
                await world.Target.ReachAsync(CancellationToken.None);
                RequireRoom(nodeId);
                return reply;
            case Verb.Inspect:
            case Verb.Seal when world.Saboteur.Does(InjectedBug.ForgetSeals):
                return Use(SpoolOf(nodeId, command), spool => spool.Compare(command.Fork));
            case Verb.Fence or Verb.Seal or Verb.Receive:
                return Fence(SpoolOf(nodeId, command), command);
            default:
                await _uploads.RunAsync(
                    command.ChainId,
                    async () => reply = await ArchiveAsync(SpoolOf(nodeId, command), command),
                    CancellationToken.None);
                return reply;
        }
    }

    private WalReply Fence(SimSpool spool, WalCommand command)
    {
        if (command.Verb == Verb.Receive)
        {
            RequireRoom(spool.NodeId);
        }

        var reply = Use(spool, open => open.Fence(command));
        if (reply.Span is not null)
        {
            spool.Turn++;
            Spools[command.ChainId] = spool;
        }

        return reply;
    }

    private async Task<WalReply> ArchiveAsync(SimSpool spool, WalCommand command)
    {
        var reply = Use(spool, open => open.InspectForUpload());
        var files = new Dictionary<string, byte[]>(spool.Files.Kept.Files);
        if (command.Verb == Verb.Drop)
        {
            spool.Turn++;
            spool.Files.Kept.Files.Clear();
            Spools.Remove(command.ChainId);
        }
        else if (command.Verb == Verb.Trim)
        {
            reply = Use(spool, open => open.Trim(command.Position));
        }
        else if (world.Saboteur.Does(InjectedBug.TrimBeforeUpload))
        {
            reply = Use(spool, open => open.Trim(ulong.MaxValue));
        }
        else if (reply.Span is { Until: not null } span && span.End > span.Start)
        {
            await Replays.UploadAsync(command, span, new MemorySegments { Files = files });
        }

        var deleted = files.Where(file => !spool.Files.Kept.Files.ContainsKey(file.Key));
        world.Guard(() => RequireUploaded(spool, command.ChainId, deleted));
        return reply;
    }

    // WAL restores nothing without a base backup or a chain that it continues.
    private void RequireUploaded(SimSpool spool, string chainId, IEnumerable<KeyValuePair<string, byte[]>> deleted)
    {
        var chains = world.Observer.Current.All<WalStream>().SelectMany(row => row.Chains);
        var isNeeded = chains.Any(chain => chain.Id == chainId && !chain.IsAbandoned)
            && (spool.Files.Journal?.Span.Parent is not null || Replays.Bases.Any(b => b.Wal.ChainId == chainId));
        foreach (var (name, content) in isNeeded ? deleted : [])
        {
            var copies = Replays.UploadsOf(chainId).Select(upload => upload.Files.GetValueOrDefault(name, []));
            Invariant.Retention.Require(copies.Any(copy => copy.SequenceEqual(content)), $"{name} was not uploaded");
        }
    }
}
