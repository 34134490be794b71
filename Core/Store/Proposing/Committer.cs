using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Log;
using SwarmOrleans.Store.Tracing;

namespace SwarmOrleans.Store.Proposing;

/// <summary>Makes commands of this manager's transactions and waits for their verdicts. No more are under way at once than the options allow.</summary>
internal sealed class Committer(SwarmStoreOptions options, PendingCommands pending, ISwarmStore store)
{
    // Small enough for one message between managers and for an entry beside others.
    private const int MaxCommandBytes = 1 << 19;

    private readonly SemaphoreSlim _outstanding = new(options.MaxOutstanding);

    /// <summary>What brings commands into the log; null while the manager starts and its APIs answer already.</summary>
    public Proposer? Proposer { get; set; }

    public async ValueTask<CommitResult> CommitAsync(StoreTransaction transaction, CancellationToken cancellationToken)
    {
        if (!CanCommit(transaction, store.Leadership))
        {
            return new CommitResult(CommitOutcome.Unavailable, 0, null);
        }

        using var span = StoreInstruments.StartCommit();
        return (await ProposeAsync(CommandEncoder.Encode([transaction], store.Current), 1, cancellationToken, transaction.CanWait))[0];
    }

    public async ValueTask<IReadOnlyList<CommitResult>> CommitAllAsync(IReadOnlyList<StoreTransaction> transactions, CancellationToken cancellationToken)
    {
        if (transactions.Count == 0)
        {
            return [];
        }

        var leadership = store.Leadership;
        if (!transactions.Any(t => CanCommit(t, leadership)))
        {
            return Repeat(new CommitResult(CommitOutcome.Unavailable, 0, null), transactions.Count);
        }

        using var span = StoreInstruments.StartCommit();
        var results = new List<CommitResult>(transactions.Count);
        while (results.Count < transactions.Count)
        {
            // One after the other: two commands under way at once could be decided in the other order.
            var command = CommandEncoder.Encode(transactions, store.Current, results.Count, MaxCommandBytes);
            results.AddRange(await ProposeAsync(command, command.Transactions.Count, cancellationToken, transactions.All(t => t.CanWait)));
        }

        return results;
    }

    /// <summary>Puts a command into the log.</summary>
    /// <param name="command">The command.</param>
    /// <param name="count">How many verdicts it gets.</param>
    /// <param name="cancellationToken">Ends the wait: the command may still be applied.</param>
    /// <param name="canWait">Others may take it along.</param>
    public async ValueTask<CommitResult[]> ProposeAsync(LogCommand command, int count, CancellationToken cancellationToken, bool canWait = false)
    {
        if (Proposer is not { } proposer)
        {
            return Repeat(new CommitResult(CommitOutcome.Unavailable, 0, null), count);
        }

        await _outstanding.WaitAsync(cancellationToken);
        try
        {
            var sent = await pending.AddAsync(command, cancellationToken);
            sent.CanWait = canWait;
            proposer.Send(sent);
            CommitResult[]? verdicts;
            try
            {
                await using var cancelling = cancellationToken.UnsafeRegister(
                    static (command, token) => ((PendingCommand)command!).Outcome.TrySetCanceled(token), sent);
                verdicts = await sent.Outcome.Task;
            }
            catch (OperationCanceledException)
            {
                pending.Complete(sent.Sequence, null);
                throw;
            }

            verdicts ??= Repeat(new CommitResult(sent.IsLate && !sent.WasSent ? CommitOutcome.Unavailable : CommitOutcome.Unknown, 0, null), count);
            StoreInstruments.Committed(options.TimeProvider, sent.AddedAt, verdicts[0].Outcome);
            return verdicts;
        }
        finally
        {
            _outstanding.Release();
        }
    }

    private static bool CanCommit(StoreTransaction transaction, LeadershipState leadership) =>
        transaction.Term == 0 || (leadership.IsLeader && transaction.Term == leadership.Term);

    private static CommitResult[] Repeat(CommitResult result, int count)
    {
        var results = new CommitResult[count];
        Array.Fill(results, result);
        return results;
    }
}
