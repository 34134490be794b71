using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.World;
using SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>The server in any container with the volume "db", whose content is the ID of its last record.</summary>
internal sealed class SimPostgres(SimWorld world)
{
    public const string Volume = "db";
    public const string UsersKeepSize = "64MB";
    public const string RaisedKeepSize = "1048576kB";

    private readonly List<WalEntry> _entries =
        [new(1, null, WalFormat.Record(WalFormat.Origin, 10, 0, [1]), 1) { CommitTime = DateTimeOffset.MinValue }];

    public SimClock Clock { get; } = world.NewClock();

    public IReadOnlyList<WalEntry> Entries => _entries;

    public string KeepSize { get; private set; } = UsersKeepSize;

    public string Refusal { get; set; } = "";

    public uint Major { get; set; } = 15;

    /// <summary>The segments before that of this position are removed.</summary>
    public ulong KeptFrom { get; set; }

    /// <summary>Null while the volume has no whole database.</summary>
    public WalEntry? HeadOn(string nodeId, string volume = Volume) =>
        _entries.ElementAtOrDefault(world.LocalVolumes.Content.GetValueOrDefault((nodeId, volume)) - 1);

    public void Commit(string nodeId)
    {
        var now = Clock.GetUtcNow();
        now = now.AddTicks(-(now.Ticks % TimeSpan.TicksPerMicrosecond));
        Append(nodeId, last => WalFormat.Insert(last, world.Group.Random, 200));
        Append(nodeId, last => WalFormat.Commit(last, now), now);
    }

    public WalEntry Append(string nodeId, Func<WrittenRecord, WrittenRecord> write, DateTimeOffset? commit = null)
    {
        var head = HeadOn(nodeId)!;
        _entries.Add(new WalEntry(_entries.Count + 1, head, write(head.Record), head.Timeline) { CommitTime = commit });
        world.LocalVolumes.Content[(nodeId, Volume)] = _entries.Count;
        return _entries[^1];
    }

    /// <summary>Ends a replay, on the next timeline.</summary>
    public WalEntry Promote(WalEntry last)
    {
        var checkpoint = WalFormat.Insert(last.Record, world.Group.Random, 50);
        _entries.Add(new WalEntry(_entries.Count + 1, last, checkpoint, last.Timeline + 1));
        return _entries[^1];
    }

    /// <summary>What tells this run of the server from others.</summary>
    public string RunOf(string nodeId, string taskId)
    {
        if (world.Agents[nodeId].Machine.Find(taskId) is not { Process: not null } container || HeadOn(nodeId) is null)
        {
            throw new NodeStreamException("the server accepts no connections", isTransient: true);
        }

        return $"{taskId}.{container.Starts}";
    }

    public ulong OldestOn(string nodeId) => WalFormat.SegmentOf(Math.Min(KeptFrom, HeadOn(nodeId)!.Record.From));

    /// <summary>Does what wal-server.sh does.</summary>
    public WalReply RunScript(string nodeId, WalCommand command)
    {
        var run = RunOf(nodeId, command.TaskId);
        var action = command.Script.Split(' ', 4)[2];
        if (action == "release")
        {
            var former = command.Script.Split("former_keep_size='", 2)[1].Split('\'', 2)[0];
            former = world.Saboteur.Does(InjectedBug.ForgetKeepSize) ? "" : former;
            KeepSize = KeepSize == RaisedKeepSize ? former : KeepSize;
            return new WalReply();
        }

        if (Refusal.Length > 0)
        {
            return new WalReply { Refusal = Refusal };
        }

        var head = HeadOn(nodeId)!;
        var reply = new WalReply
        {
            Server = new PostgresServer
            {
                SystemId = "7",
                Timeline = head.Timeline,
                Major = Major,
                PageBytes = WalFormat.PageBytes,
                SegmentBytes = WalFormat.SegmentBytes,
                StartTime = run,
            },
            Position = head.Record.Next,
            OldestPosition = world.Saboteur.Does(InjectedBug.OverlookGaps) ? 0 : OldestOn(nodeId),
            KeepSize = KeepSize == RaisedKeepSize ? "" : KeepSize,
        };
        KeepSize = action == "keep" ? RaisedKeepSize : KeepSize;
        return reply;
    }
}
