using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>Runs diagnostic checks on the nodes connected to this manager. Concurrent callers share one round.</summary>
internal sealed class AgentDiagnostics(IIdSource ids, TimeProvider time)
{
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(10);

    // Each node costs the managers two to four milliseconds. More of them at once could keep a small machine from answering heartbeats.
    private static readonly TimeSpan SpreadPerNode = TimeSpan.FromMilliseconds(10);

    private readonly Lock _lock = new();
    private Round? _round;

    /// <summary>The current diagnostic request; null between rounds, and for a node that is not asked.</summary>
    public ExaminationOrder? OrderFor(string nodeId) =>
        Volatile.Read(ref _round) is { } round && round.Asked.Contains(nodeId) ? round.Order : null;

    /// <summary>The timeout of a round with this many nodes.</summary>
    public static TimeSpan TimeoutFor(int nodes) => ReportTimeout + (nodes * SpreadPerNode);

    /// <summary>Requests a report from every node, and waits until all have responded or the round times out.</summary>
    /// <param name="sessions">The nodes.</param>
    /// <param name="seed">Selects the peers that each node probes.</param>
    /// <param name="isRoutine">One of the continuous rounds, which gives way to that of <c>doctor</c>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>One report per node, ordered by node id.</returns>
    public Task<IReadOnlyList<NodeExamination>> CollectAsync(
        IEnumerable<AgentSession> sessions, ulong seed, bool isRoutine, CancellationToken cancellationToken)
    {
        Round round;
        lock (_lock)
        {
            if (!isRoutine && _round is { Order.IsRoutine: true } routine)
            {
                routine.Waiting.Clear();
                routine.Complete.TrySetResult();
                _round = null;
            }

            round = _round ?? Begin([.. sessions.Where(s => !s.Ended.IsCancellationRequested)], seed, isRoutine);
        }

        return round.Result.WaitAsync(cancellationToken);
    }

    /// <summary>Records a node's report. Late reports are ignored.</summary>
    public void Report(string nodeId, string orderId, NodeExamination report)
    {
        report.NodeId = nodeId;
        lock (_lock)
        {
            if (_round is not { } round || round.Order.Id != orderId || !round.Waiting.Remove(nodeId))
            {
                return;
            }

            round.Reports[nodeId] = report;
            if (round.Waiting.Count == 0)
            {
                round.Complete.TrySetResult();
            }
        }
    }

    private Round Begin(List<AgentSession> sessions, ulong seed, bool isRoutine)
    {
        var round = new Round(new ExaminationOrder { Id = ids.NewId(), Seed = seed, Spread = Duration.FromTimeSpan(sessions.Count * SpreadPerNode) });
        round.Order.IsRoutine = isRoutine;
        foreach (var session in sessions)
        {
            if (session.TakesExaminations)
            {
                round.Asked.Add(session.NodeId);
                round.Waiting.Add(session.NodeId);
            }
            else
            {
                round.Reports[session.NodeId] =
                    new NodeExamination { NodeId = session.NodeId, Outcome = NodeExamination.Types.Outcome.Engine };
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
            Interlocked.CompareExchange(ref _round, null, round);
            var silent = round.Waiting.Select(id => new NodeExamination { NodeId = id, Outcome = NodeExamination.Types.Outcome.Silent });
            return [.. round.Reports.Values.Concat(silent).OrderBy(e => e.NodeId, StringComparer.Ordinal)];
        }
    }

    private sealed class Round(ExaminationOrder order)
    {
        public ExaminationOrder Order => order;

        /// <summary>Does not change once the round has begun.</summary>
        public HashSet<string> Asked { get; } = [];

        public HashSet<string> Waiting { get; } = [];

        public Dictionary<string, NodeExamination> Reports { get; } = [];

        public TaskCompletionSource Complete { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<IReadOnlyList<NodeExamination>> Result { get; set; } = null!;
    }
}
