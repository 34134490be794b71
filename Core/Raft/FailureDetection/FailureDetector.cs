using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.AspNetCore.Connections;
using SwarmOrleans.Raft.Elections;
using SwarmOrleans.Raft.Engine;
using SwarmOrleans.Raft.Journaling;

namespace SwarmOrleans.Raft.FailureDetection;

/// <summary>
/// Tells slow members from dead ones. The engine's timers are fixed, so this sits in its transport: it delays pre-votes while the leader is merely silent, and
/// times requests out. It only delays or fails messages, as any network may, so safety does not depend on it.
/// </summary>
internal sealed class FailureDetector(RaftLogOptions options, TimeProvider time) : IConnectionFactory
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    // Long enough for a whole election, so that followers do not split the vote.
    private static readonly TimeSpan Stagger = TimeSpan.FromMilliseconds(200);

    // Long enough for an election and the new leader's first round.
    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<EndPoint, TimeSpan> _refusedAt = new();
    private readonly ConcurrentDictionary<EndPoint, bool> _missedVotes = new();
    private readonly ConcurrentDictionary<MemberLink, bool> _links = new();
    private readonly ConcurrentDictionary<EndPoint, Suspect> _suspects = new();
    private Contact _contact = new(null, default);
    private CandidateTurns? _turns;

    public AdaptiveTimeout Timeout { get; } = new(time);

    public CandidateTurns Turns => LazyInitializer.EnsureInitialized(ref _turns, () => new(options, Timeout, time));

    /// <summary>The address of the leader that this member follows, or null.</summary>
    public Func<string?> Leader { get; set; } = () => null;

    /// <summary>Subscribes to the leader's requests.</summary>
    public void Attach(RaftCluster cluster, JournaledLog log, LeadershipTracker leadership)
    {
        Leader = () => cluster.Leader is { IsRemote: true } leader ? leader.EndPoint.ToString() : null;
        log.Appending = NoteLeader;
        cluster.ReplicationCompleted += (_, _) => NoteLeader();
        cluster.LeaderChanged += (_, leader) =>
        {
            NoteLeader();
            if (leader is { IsRemote: true })
            {
                Disconnect();
            }
        };
        log.Standing = (candidacy, stop) => CollectVotesAsync(cluster.Members, candidacy, stop);

        // Closed connections tell the followers not to wait for this member.
        leadership.SteppedDown = Disconnect;
    }

    /// <summary>The connection is made by the first request, whose kind decides how long that may take.</summary>
    public ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var link = new MemberLink(this, options, endpoint);
        _links[link] = true;
        return new(new LinkConnection(link));
    }

    /// <summary>Expires requests, and keeps the clock running.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(AdaptiveTimeout.Tick, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            var limit = Timeout.Now - Timeout.Value;
            foreach (var (link, _) in _links)
            {
                link.ExpireIfWaitingSince(limit);
            }
        }
    }

    /// <summary>A request from the leader has arrived, or the leader has changed.</summary>
    public void NoteLeader()
    {
        var contact = new Contact(Leader(), Timeout.Now);
        if (contact.Leader is not null)
        {
            Turns.Reset();
        }

        if (Interlocked.Exchange(ref _contact, contact) is { Leader: not null } previous && previous.Leader == contact.Leader)
        {
            Timeout.Observe(contact.At - previous.At);
        }
    }

    /// <summary>Returns when the leader is heard again, has closed its connection, or has timed out. In the first case, the engine ignores the pre-vote's result.</summary>
    public async Task HoldPreVoteAsync(CancellationToken cancellationToken)
    {
        var contact = Volatile.Read(ref _contact);
        while (contact.Leader is { } leader && ReferenceEquals(contact, Volatile.Read(ref _contact)) && options.IsConnectedFrom(leader))
        {
            if (Timeout.Now - contact.At > Timeout.Value + (options.Place * Stagger))
            {
                MarkSuspect(IPEndPoint.Parse(leader), contact.At);
                return;
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    public void MarkSuspect(EndPoint member, TimeSpan silentSince) => _suspects.TryAdd(member, new Suspect(silentSince));

    /// <summary>Requests to a suspect fail at once, because the engine waits for every member in an election. Each one makes sure that a probe is running.</summary>
    public bool IsSuspect(EndPoint member)
    {
        if (_suspects.TryGetValue(member, out var suspect) && suspect.Probe.IsCompleted)
        {
            suspect.Probe = ProbeAsync(member, suspect);
        }

        return suspect is not null;
    }

    /// <summary>The member has closed a new connection instead of voting, as one does whose disk hangs.</summary>
    public void NoteRefusal(EndPoint member) => _refusedAt[member] = Timeout.Now;

    /// <summary>If so, requests fail at once: each would cost the election a handshake with an ailing machine.</summary>
    public bool HasJustRefused(EndPoint member) =>
        _refusedAt.TryGetValue(member, out var time) && Timeout.Now - time < RefusalLifetime;

    /// <summary>If so, the engine must not wait for that vote again. The member may be needed for entries.</summary>
    public bool HasMissedVote(EndPoint member) => _missedVotes.ContainsKey(member);

    public void Forget(MemberLink link) => _links.TryRemove(link, out _);

    private void Disconnect() => _links.Keys.ToList().ForEach(link => link.Disconnect());

    private Task CollectVotesAsync(
        IEnumerable<IRaftClusterMember> members, Candidacy candidacy, CancellationToken cancellationToken)
    {
        Turns.Reset();
        _missedVotes.Clear();
        var voters = members.Where(member => member.IsRemote).Select(VoterOf).ToList();
        return EarlyVotes.CollectAsync(voters, EngineConfiguration.RequestTimeout(options), time, cancellationToken);

        Func<CancellationToken, Task<bool>> VoterOf(IRaftClusterMember member) => async stop =>
        {
            var vote = await EarlyVotes.AskAsync(member, candidacy, stop);
            if (vote is null)
            {
                _missedVotes[member.EndPoint] = true;
            }

            return vote == true;
        };
    }

    // A stalled process completes the handshake as soon as it runs again. Probes alternate, so that a link too slow for the current timeout is found too.
    private async Task ProbeAsync(EndPoint member, Suspect suspect)
    {
        using var timeout = new CancellationTokenSource(AdaptiveTimeout.Min * (1 + (suspect.Probes++ % 2)), time);
        var probe = options.Connector.ConnectAsync(member, timeout.Token).AsTask();
        if (await Task.WhenAny(probe) is { IsCompletedSuccessfully: true })
        {
            Timeout.Observe(Timeout.Now - suspect.SilentSince);
            MemberLink.Close(await probe);
        }

        // A refusal is an answer too, and does not delay an election.
        if (!timeout.IsCancellationRequested && probe.Exception?.InnerException is not SocketException { SocketErrorCode: SocketError.HostUnreachable })
        {
            _suspects.TryRemove(member, out _);
        }
    }

    private sealed record Contact(string? Leader, TimeSpan At);

    private sealed class Suspect(TimeSpan silentSince)
    {
        public TimeSpan SilentSince => silentSince;

        public Task Probe { get; set; } = Task.CompletedTask;

        public uint Probes { get; set; }
    }

    private sealed class LinkConnection : DefaultConnectionContext, IDuplexPipe, IDisposable
    {
        private readonly MemberLink _link;

        public LinkConnection(MemberLink link) => (_link, Input, Output, Transport) = (link, PipeReader.Create(link), PipeWriter.Create(link), this);

        public PipeReader Input { get; }

        public PipeWriter Output { get; }

        public override void Abort(ConnectionAbortedException abortReason) => Dispose();

        public override ValueTask DisposeAsync()
        {
            Dispose();
            return base.DisposeAsync();
        }

        public void Dispose() => _link.Dispose();
    }
}
