using System.Collections.Concurrent;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching.Clones;

/// <summary>Keeps a second agent from taking a node's session while the first one is alive (DSP-9).</summary>
internal sealed class CloneDetector(ISwarmStore store, SessionTable sessions, DispatcherOptions options)
{
    // An agent waits five seconds for its session.
    private static readonly TimeSpan CallTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ShortestProbe = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ProbePause = TimeSpan.FromMilliseconds(250);

    private readonly TimeProvider _time = options.TimeProvider;

    // By node. The time that an agent has waited counts across its attempts.
    private readonly ConcurrentDictionary<string, Contest> _contests = new();

    public DuplicateIdentities Duplicates { get; } = new(store, options.TimeProvider, options.Logger);

    /// <summary>Returns when the agent may have its node's session.</summary>
    /// <param name="nodeId">The caller.</param>
    /// <param name="address">Where it called from; empty for this manager's own agent.</param>
    /// <param name="request">Its request.</param>
    /// <param name="cancellationToken">The caller has gone.</param>
    /// <returns>The row that it may replace; null if there is none.</returns>
    /// <exception cref="DispatcherException">It is a clone, or that is not known yet.</exception>
    public async Task<NodeSession?> AdmitAsync(
        string nodeId, string address, SessionRequest request, CancellationToken cancellationToken)
    {
        var begin = _time.GetTimestamp();
        while (true)
        {
            var view = store.Current;
            var held = view.Find<NodeSession>(nodeId);
            var verdict = CloneRules.Judge(view, nodeId, request);
            if (verdict == CloneVerdict.Probe)
            {
                var isSameAddress = address.Length == 0 || address == view.Find<Node>(nodeId)?.Status?.Addr;
                verdict = await JudgeByProbeAsync(held!, request.AgentId, isSameAddress, cancellationToken);
            }

            if (verdict == CloneVerdict.Admit)
            {
                return held;
            }

            if (verdict == CloneVerdict.Refuse)
            {
                await Duplicates.NoteAsync(nodeId, address, request.Description?.Hostname ?? "", cancellationToken);
                throw Refusal(view.Find<Node>(nodeId)!);
            }

            await _time.DelayAsync(ProbePause, cancellationToken);
            if (_time.GetElapsedTime(begin) > CallTime + ProbePause)
            {
                throw new DispatcherException(
                    DispatcherError.Unavailable,
                    $"waiting to see whether node {nodeId} still runs at its previous address");
            }
        }
    }

    /// <summary>The node has a new session, so nobody waits for the previous holder any more.</summary>
    public void EndContest(string nodeId) => _contests.TryRemove(nodeId, out _);

    /// <summary>Probes the agent of a session that this manager serves.</summary>
    public async Task<AgentLiveness> ProbeAsync(ProbeAgentRequest request, CancellationToken cancellationToken)
    {
        if (sessions.TryFind(request.NodeId, request.SessionId) is not { } session)
        {
            return AgentLiveness.Unknown;
        }

        var seconds = Math.Clamp(request.Timeout?.ToTimeSpan().TotalSeconds ?? 0, 0, CallTime.TotalSeconds);
        return await session.Probe.RunAsync(TimeSpan.FromSeconds(seconds), _time, cancellationToken);
    }

    private static DispatcherException Refusal(Node node) => new(
        DispatcherError.AlreadyExists,
        $"another machine ({node.Description?.Hostname} at {node.Status?.Addr}) has the identity of node {node.Id}");

    private async Task<CloneVerdict> JudgeByProbeAsync(
        NodeSession held, string agentId, bool isSameAddress, CancellationToken cancellationToken)
    {
        if (!_contests.TryGetValue(held.Id, out var contest) || !contest.IsBetween(held.SessionId, agentId))
        {
            contest = new Contest(held.SessionId, agentId, _time.GetTimestamp());
            _contests[held.Id] = contest;
        }

        var left = CallTime - _time.GetElapsedTime(contest.Since);
        var request = new ProbeAgentRequest
        {
            NodeId = held.Id,
            SessionId = held.SessionId,
            Timeout = Duration.FromTimeSpan(left > ShortestProbe ? left : ShortestProbe),
        };
        var holder = await ProbeAtAsync(held.ManagerId, request, cancellationToken);
        if (holder == AgentLiveness.Alive)
        {
            EndContest(held.Id);
            return CloneVerdict.Refuse;
        }

        var hasWaited = _time.GetElapsedTime(contest.Since) >= CloneRules.WaitFor(holder, isSameAddress);
        return hasWaited ? CloneVerdict.Admit : CloneVerdict.Probe;
    }

    private async Task<AgentLiveness> ProbeAtAsync(
        string managerId, ProbeAgentRequest request, CancellationToken cancellationToken)
    {
        if (managerId == store.ManagerId)
        {
            return await ProbeAsync(request, cancellationToken);
        }

        if (options.ProbeRemoteAgent is not { } probe || store.Current.Find<Manager>(managerId) is not { } manager)
        {
            return AgentLiveness.Unknown;
        }

        return await probe(manager.Addr, request, cancellationToken);
    }

    private sealed record Contest(string HeldSessionId, string AgentId, long Since)
    {
        public bool IsBetween(string heldSessionId, string agentId) =>
            HeldSessionId == heldSessionId && AgentId == agentId;
    }
}
