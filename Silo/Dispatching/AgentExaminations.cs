using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>Runs diagnostic checks on the nodes connected to this manager. Concurrent callers share one round.</summary>
internal sealed class AgentExaminations(IIdSource ids, TimeProvider time)
{
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(10);

    // Each node costs the managers two to four milliseconds. More of them at once could keep a small machine from answering heartbeats.
    private static readonly TimeSpan SpreadPerNode = TimeSpan.FromMilliseconds(10);

    private readonly Lock _lock = new();
    private Round? _round;

    /// <summary>What nodes are to do now; null most of the time.</summary>
    public ExaminationOrder? Order => Volatile.Read(ref _round)?.Order;

    /// <summary>How long that many nodes have to answer.</summary>
    public static TimeSpan TimeoutFor(int nodes) => ReportTimeout + (nodes * SpreadPerNode);

    /// <summary>Asks all nodes, and waits until they have answered or their time is over.</summary>
    /// <param name="sessions">The nodes.</param>
    /// <param name="seed">They choose by it whom they try to reach.</param>
    /// <param name="cancellationToken">Waits no longer.</param>
    /// <returns>One of each node, in the order of their ids.</returns>
    public Task<IReadOnlyList<NodeExamination>> AskAsync(IEnumerable<AgentSession> sessions, ulong seed, CancellationToken cancellationToken)
    {
        Round round;
        lock (_lock)
        {
            round = _round ?? Begin([.. sessions.Where(s => !s.Ended.IsCancellationRequested)], seed);
        }

        return round.Result.WaitAsync(cancellationToken);
    }

    /// <summary>A node has examined itself. What nobody waits for any more is forgotten.</summary>
    public void Report(string nodeId, string orderId, NodeExamination examination)
    {
        ArgumentNullException.ThrowIfNull(examination);
        examination.NodeId = nodeId;
        lock (_lock)
        {
            if (_round is not { } round || round.Order.Id != orderId || !round.Waiting.Remove(nodeId))
            {
                return;
            }

            round.Answers[nodeId] = examination;
            if (round.Waiting.Count == 0)
            {
                round.Complete.TrySetResult();
            }
        }
    }

    private Round Begin(List<AgentSession> sessions, ulong seed)
    {
        var round = new Round(new ExaminationOrder { Id = ids.NewId(), Seed = seed, Spread = Duration.FromTimeSpan(sessions.Count * SpreadPerNode) });
        foreach (var session in sessions)
        {
            if (session.TakesExaminations)
            {
                round.Waiting.Add(session.NodeId);
            }
            else
            {
                round.Answers[session.NodeId] = new NodeExamination { NodeId = session.NodeId, Outcome = NodeExamination.Types.Outcome.OlderVersion };
            }
        }

        Volatile.Write(ref _round, round);
        if (round.Waiting.Count == 0)
        {
            round.Complete.TrySetResult();
        }

        sessions.ForEach(s => s.MarkMessage());
        round.Result = EndAsync(round, TimeoutFor(sessions.Count));
        return round;
    }

    private async Task<IReadOnlyList<NodeExamination>> EndAsync(Round round, TimeSpan timeout)
    {
        await round.Complete.Task.WithinAsync(timeout, time, CancellationToken.None);
        lock (_lock)
        {
            Volatile.Write(ref _round, null);
            var silent = round.Waiting.Select(id => new NodeExamination { NodeId = id, Outcome = NodeExamination.Types.Outcome.Silent });
            return [.. round.Answers.Values.Concat(silent).OrderBy(e => e.NodeId, StringComparer.Ordinal)];
        }
    }

    private sealed class Round(ExaminationOrder order)
    {
        public ExaminationOrder Order => order;

        public HashSet<string> Waiting { get; } = [];

        public Dictionary<string, NodeExamination> Answers { get; } = [];

        public TaskCompletionSource Complete { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<IReadOnlyList<NodeExamination>> Result { get; set; } = null!;
    }
}
