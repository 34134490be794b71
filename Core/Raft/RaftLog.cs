using System.Net;
using System.Text;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Raft.Engine;
using SwarmOrleans.Raft.FailureDetection;
using SwarmOrleans.Raft.Group;
using SwarmOrleans.Raft.Journaling;
using SwarmOrleans.Raft.Snapshots;
using SwarmOrleans.Raft.Transport;
using SwarmOrleans.Store.Log;
using NotLeaderException = SwarmOrleans.Store.Log.NotLeaderException;

namespace SwarmOrleans.Raft;

/// <summary>The consensus log on DotNext's Raft engine.</summary>
public sealed class RaftLog : IConsensusLog
{
    private const string OwnAddressFile = "address";

    private readonly ILogger _logger;
    private readonly GroupClient _peers;
    private readonly SnapshotFiles _snapshots;
    private readonly ReplicaStateMachine _machine;
    private readonly MemberStorage _members;
    private readonly LogGuardWriter _guard;
    private readonly JournaledLog _wal;
    private readonly RaftCluster _cluster;
    private readonly LeadershipTracker _leadership;
    private readonly BarrierCoalescer _barrier;
    private readonly MemberChanges _changes;
    private readonly ReplicationTrigger _trigger;
    private readonly CommitNotice _notice;
    private readonly FailureDetector? _detector;
    private readonly RaftListener _listener;
    private readonly DiskStallMonitor _disk;
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    private RaftLog(
        RaftLogOptions options, GroupClient peers, SnapshotFiles snapshots, ReplicaStateMachine machine, MemberStorage members, LogGuard guard, JournaledLog wal)
    {
        _logger = options.LoggerFactory.CreateLogger<RaftLog>();
        (_peers, _snapshots, _machine, _members, _wal) = (peers, snapshots, machine, members, wal);
        _detector = options.AdaptsTimeouts ? new FailureDetector(options, TimeProvider.System) : null;
        _cluster = new RaftCluster(EngineConfiguration.Of(options, members, _detector)) { AuditTrail = _wal };
        _guard = new LogGuardWriter(guard, wal, _cluster, options.Paths.Log, _logger);
        _leadership = new LeadershipTracker(_cluster, _wal, options.Address.ToString(), _logger);
        _trigger = new ReplicationTrigger(_cluster, _logger);
        wal.Continue = _trigger.Request;
        _notice = new CommitNotice(_trigger.Request, TimeProvider.System);
        _barrier = new BarrierCoalescer(new ReadIndex(_cluster, _wal).FindAsync);
        _changes = new MemberChanges(_cluster, _leadership, peers, () => _wal.AppliedIndex);
        _detector?.Attach(_cluster, wal, _leadership);
        _listener = options.Listener;
        _disk = new DiskStallMonitor(wal, _cluster, _listener, options.Paths.Probe, _logger)
        {
            PeerTimeout = _detector?.Timeout,
            IsLeader = () => Leadership.IsLeader,
        };
    }

    /// <inheritdoc />
    public LeadershipState Leadership => _leadership.State;

    /// <inheritdoc />
    public IReadOnlyList<LogMember> Members => _changes.Members;

    /// <inheritdoc />
    public bool IsShortOfSpace => _wal.IsShortOfSpace;

    /// <summary>Index of the last entry applied to this replica.</summary>
    public long LastAppliedIndex => _wal.AppliedIndex;

    /// <summary>The place of the last entry in this member's log.</summary>
    public (long Term, long Index) LastEntry => _wal.LastEntry;

    /// <summary>The term as the engine counts, stored before anybody hears of it: this member has voted in no later one.</summary>
    internal long EngineTerm => ((IPersistentState)_wal).Term;

    /// <summary>True while this member takes no part in elections and replication, because its disk hangs.</summary>
    internal bool IsWithdrawn => _listener.IsRefusing;

    /// <summary>Fails, with the cause, when the log cannot go on in this process: an entry could not be applied or stored.</summary>
    public Task Failed => _wal.Failed;

    /// <summary>True when the directory holds the log of a member.</summary>
    public static bool Exists(string directory) => new FileInfo(new LogPaths(directory).Members) is { Exists: true, Length: > 0 };

    /// <summary>What the log in a directory knows of its group; null where there is no log.</summary>
    public static async Task<StoredGroup?> ReadGroupAsync(string directory, CancellationToken cancellationToken)
    {
        if (!Exists(directory))
        {
            return null;
        }

        using var members = new MemberStorage(Path.Combine(directory, "members"));
        var configuration = await ((IClusterConfigurationStorage<EndPoint>)members).LoadConfigurationAsync(cancellationToken);
        return new StoredGroup([.. configuration.Members.Select(m => m.ToString()!)], ReadOwnAddress(directory));
    }

    /// <summary>host:port at which the log in a directory was last started, if any. It may be running.</summary>
    public static string? ReadOwnAddress(string directory)
    {
        try
        {
            return File.ReadAllText(Path.Combine(directory, OwnAddressFile));
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Checks the log, loads the newest snapshot, replays and joins the group.</summary>
    /// <exception cref="LogCorruptException">A file fails its checks.</exception>
    public static async Task<RaftLog> StartAsync(RaftLogOptions options, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(options.Paths.Log);
        foreach (var file in Directory.EnumerateFiles(options.Directory).Where(f => Path.GetExtension(f) is ".tmp" or ".new"))
        {
            // What a crash cut short.
            File.Delete(file);
        }

        if (!Exists(options.Directory))
        {
            // The engine's first write of the member list is not atomic, and it cannot read the empty file that a crash leaves.
            File.Delete(options.Paths.Members);
        }

        var peers = new GroupClient(options.Peers);
        var files = new SnapshotFiles(options.Paths.Snapshots);
        var members = new MemberStorage(options.Paths.Members);
        var guard = new LogGuard(options.Paths.Guard);
        RaftLog? log = null;
        var machine = new ReplicaStateMachine(
            options.Consumer, members, files, d => log!.DownloadAsync(d), options.ObtainKey, new SnapshotSchedule(options.SnapshotBytes, options.Address), options.LoggerFactory.CreateLogger<RaftLog>());
        await machine.RestoreAsync(cancellationToken);
        var committed = guard.CommittedIndex;
        var journal = Journal.Open(
            options.Paths.Journal, machine.Snapshot?.Index ?? 0, machine.Snapshot?.Term ?? 0, committed, out var entries,
            options.LoggerFactory.CreateLogger<RaftLog>());
        var wal = new JournaledLog(new WriteAheadLog.Options { Location = options.Paths.Log }, machine, journal, entries, committed)
        {
            AskTerm = (address, token) => peers.GetTermAsync(address.ToString()!, TimeSpan.FromMilliseconds(options.ElectionTimeoutMs), token),
            DiskTimeout = EngineConfiguration.HeartbeatPeriod(options),
            TargetRequestLatency = EngineConfiguration.TargetRequestLatency(options),
        };
        log = new RaftLog(options, peers, files, machine, members, guard, wal);
        try
        {
            guard.VerifyTerm(((IPersistentState)wal).Term, options.Paths.Log);
            if (options.ForceNewGroup)
            {
                await ForcedGroup.RunAsync(wal, members, options.Address, cancellationToken);
            }
        }
        catch
        {
            await wal.DisposeAsync();
            members.Dispose();
            throw;
        }

        NoteAddress(Path.Combine(options.Directory, OwnAddressFile), options.Address.ToString());
        await log.StartAsync(cancellationToken);
        return log;
    }

    /// <inheritdoc />
    public Task<LeadershipState> WaitForChangeAsync(LeadershipState seen, CancellationToken cancellationToken) =>
        _leadership.WaitForChangeAsync(seen, cancellationToken);

    /// <inheritdoc />
    public async ValueTask AppendAsync(long term, ReadOnlyMemory<byte> entry, CancellationToken cancellationToken)
    {
        // The engine checks neither the term it is given nor that it still leads when it appends: the token of exactly this leadership does.
        if (!_leadership.TryGetToken(term, out var leading))
        {
            throw new NotLeaderException($"this member is not the leader of term {term}");
        }

        using var linked = CancellationTokenSource.CreateLinkedTokenSource(leading, cancellationToken);
        _notice.Appending();
        try
        {
            await _cluster.ReplicateAsync(new BinaryLogEntry { Content = entry, Term = term - LeadershipTracker.FirstTerm }, linked.Token);
        }
        catch (Exception e) when (e is NotLeaderException or OperationCanceledException or QuorumUnreachableException or TimeoutException
            or DotNext.Net.Cluster.Consensus.Raft.NotLeaderException or ObjectDisposedException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new OutcomeUnknownException("leadership was lost while the entry was being replicated", e);
        }

        // Followers learn of the commit with the next request; do not let them wait for a heartbeat.
        _notice.Committed();
    }

    /// <inheritdoc />
    public void Fail(Exception cause) => _wal.Fail(cause);

    /// <inheritdoc />
    public async ValueTask SendToLeaderAsync(IReadOnlyList<ReadOnlyMemory<byte>> commands, CancellationToken cancellationToken)
    {
        await _leadership.CallLeaderAsync((leader, stop) => _peers.ForwardAsync(leader, commands, stop), cancellationToken);
    }

    /// <inheritdoc />
    public async ValueTask ReadBarrierAsync(CancellationToken cancellationToken)
    {
        var leadership = Leadership;
        if (leadership.IsLeader)
        {
            await ReadIndexAsync(cancellationToken);
            return;
        }

        // A follower's own barrier asks the leader for its commit index without proof that it still leads.
        var index = 0L;
        await _leadership.CallLeaderAsync(async (leader, stop) => index = await _peers.ReadIndexAsync(leader, stop), cancellationToken);
        await _wal.WaitUntilAppliedAsync(index, cancellationToken);
    }

    /// <summary>An index that covers everything committed before the call. On the leader only; one quorum round for all that wait together.</summary>
    /// <exception cref="NotLeaderException">This member does not lead, or has no quorum.</exception>
    public Task<long> ReadIndexAsync(CancellationToken cancellationToken) => _barrier.RunAsync(cancellationToken);

    /// <inheritdoc />
    public Task AddMemberAsync(LogMember member, CancellationToken cancellationToken)
    {
        return _changes.AddAsync(member.Address, cancellationToken);
    }

    /// <inheritdoc />
    public Task RemoveMemberAsync(string address, CancellationToken cancellationToken) => _changes.RemoveAsync(address, cancellationToken);

    /// <summary>Lets another member lead, before this one is stopped or removed. Does nothing on a follower, or where no other answers.</summary>
    /// <returns>True when another leads.</returns>
    public Task<bool> HandOverAsync(CancellationToken cancellationToken) => _changes.HandOverAsync(cancellationToken);

    /// <summary>
    /// Tells a new member that it is one. The leader that added it may have lost its leadership before it could say so: in a group of two it needs the new
    /// one's vote to lead again, and that votes only for members that it knows.
    /// </summary>
    public Task LearnMembersAsync(IEnumerable<string> addresses, CancellationToken cancellationToken) =>
        _members.LearnAsync(addresses.Select(IPEndPoint.Parse), cancellationToken);

    /// <summary>Writes a snapshot of all that is applied here, and deletes what is older from this member's disk.</summary>
    /// <exception cref="IOException">The snapshot could not be written; nothing is lost.</exception>
    public Task CompactAsync(CancellationToken cancellationToken) => _wal.CompactAsync(cancellationToken);

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _cluster.StopAsync(CancellationToken.None);
        await _running.ContinueWith(_ => { }, TaskScheduler.Default);
        _leadership.Dispose();
        _notice.Dispose();
        await _cluster.DisposeAsync();
        _guard.TrySave();
        await _wal.DisposeAsync();
        await _machine.StopAsync();
        _members.Dispose();
        _stop.Dispose();
    }

    internal FileStream OpenSnapshot(long index, long term) => _snapshots.Open(index, term);

    /// <inheritdoc cref="Journal.RunOnDiskThreadAsync"/>
    internal Task RunOnDiskThreadAsync(Action write) => _wal.RunOnDiskThreadAsync(write);

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        await _cluster.StartAsync(cancellationToken);
        _running = new LogLoops(_logger, TimeProvider.System).RunAsync(
            _stop.Token,
            ("leadership monitor", _leadership.RunAsync),
            ("commit notification", _trigger.RunAsync),
            ("term checkpoint", _guard.RunAsync),
            ("failure detector", stop => _detector?.RunAsync(stop) ?? Task.Delay(Timeout.Infinite, stop)),
            ("disk monitor", _disk.RunAsync));
    }

    // Written when it has changed alone: a full disk must not keep the member from starting.
    private static void NoteAddress(string file, string address)
    {
        if (!File.Exists(file) || File.ReadAllText(file) != address)
        {
            DurableFile.Replace(file, Encoding.ASCII.GetBytes(address), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    private async Task DownloadAsync(SnapshotDescriptor descriptor)
    {
        var leader = Leadership.LeaderAddress
            ?? throw new NotLeaderException("no leader is known to fetch the snapshot from");
        await _snapshots.ReceiveAsync(
            descriptor,
            (offset, stream, token) => _peers.PullSnapshotAsync(leader, descriptor.Index, descriptor.Term, offset, stream, token),
            _stop.Token);
    }
}
