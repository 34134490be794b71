using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Utilities.Retries;
using State = SwarmOrleans.Contracts.WalStream.Types.State;
using Verb = SwarmOrleans.Contracts.WalCommand.Types.Verb;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Keeps one task's server connected to its receiver, and stores how the stream stands.</summary>
internal sealed class WalSession(
    WalRow row, SwarmTask task, IWalAgents agents, ReceiverChoice receivers, TimeProvider time)
{
    private const int QuickRetries = 30;

    private static readonly Backoff Retries = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(5));
    private static readonly TimeSpan SlowRetry = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ReviewInterval = TimeSpan.FromMinutes(5);

    private WalReply? _spool;
    private int _failures;

    private DateTimeOffset Now => time.GetUtcNow();

    /// <summary>Streams, or else puts the server's setting back, until it is cancelled.</summary>
    public async Task RunAsync(bool streams, CancellationToken cancellationToken)
    {
        var error = "";
        for (var attempt = 0; ; attempt++)
        {
            await row.ChangeAsync(Disconnect, cancellationToken);
            if (attempt > 0)
            {
                var delay = _failures < QuickRetries ? Retries.At(_failures++) : SlowRetry;
                await time.DelayAsync(delay, cancellationToken);
            }

            try
            {
                error = "";
                await (streams ? ConnectAsync(cancellationToken) : ReleaseAsync(cancellationToken));
            }
            catch (Exception e) when (BackupOutcome.IsExpected(e) && !cancellationToken.IsCancellationRequested)
            {
                error = e.Message;
            }
        }

        void Disconnect(WalStream next)
        {
            next.Error = error;
            if (streams)
            {
                WalChains.Note(next, _spool);
                WalChains.Enter(next, State.Disconnected, Now);
            }
        }
    }

    private async Task ConnectAsync(CancellationToken cancellationToken)
    {
        _spool = null;
        var isChoiceDue = WalReceivers.IsChoiceDue(row.View, row.Value, task, Now);
        if (isChoiceDue || !row.Value.KeepsWal)
        {
            if (await DescribeAsync("describe", cancellationToken) is null)
            {
                return;
            }

            await receivers.RunAsync(row, task, cancellationToken);
        }

        if (row.Value.OpenChain() is not { } chain)
        {
            return;
        }

        // In this order, the server's position cannot be below the spool's without a rollback.
        var fence = WalCommands.Spool(row.View, chain, Verb.Fence);
        var spool = await agents.RunAsync(chain.NodeId, fence, cancellationToken);
        _spool = spool;
        if (await DescribeAsync("keep", cancellationToken) is not { } described)
        {
            return;
        }

        var lastBase = WalFacts.RecordOf(row.View, row.Value)?.LastGood?.Snapshot.Wal;
        if (WalChains.BreakOf(chain, spool, described, lastBase) is { } reason)
        {
            await EndAsync(chain, reason, cancellationToken);
            return;
        }

        var receive = new WalCommand(fence)
        {
            Verb = Verb.Receive,
            TaskId = task.Id,
            Server = described.Server,
            Password = described.Password,
            Image = WalCommands.ImageOf(row.View, row.Value.Service, described.Server),
            Position = spool.Span is null ? described.Position : 0,
            Fork = spool.Span is null ? WalChains.ParentOf(row.Value, described) : null,
        };
        await agents.RelayAsync(
            task.NodeId,
            chain.NodeId,
            receive,
            (probe, stop) => LoopGroup.RunAsync(stop, inner => SuperviseAsync(chain, probe, inner), ReviewAsync),
            cancellationToken);
    }

    // Null if the server is refused. The former setting is stored before it is changed.
    private async Task<WalReply?> DescribeAsync(string action, CancellationToken cancellationToken)
    {
        var reply = await AskAsync(action, cancellationToken);
        if (reply.Server is not { } server)
        {
            _failures = QuickRetries;
            await row.ChangeAsync(Refuse, cancellationToken);
            await ReleaseAsync(cancellationToken);
            return null;
        }

        WalCommands.Complete(row.View, server, task);
        await row.ChangeAsync(Accept, cancellationToken);
        return reply;

        void Refuse(WalStream next)
        {
            WalChains.End(next, reply.Refusal, Now);
            next.Refusal = reply.Refusal;
        }

        void Accept(WalStream next)
        {
            next.FormerKeepSize = reply.KeepSize.Length > 0 || !next.KeepsWal ? reply.KeepSize : next.FormerKeepSize;
            next.KeepsWal = true;
            next.Refusal = "";
            next.Server = server;
            next.Warning = reply.Warning;
        }
    }

    private async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        if (row.Value.KeepsWal)
        {
            if (await AskAsync("release", cancellationToken) is { Refusal.Length: > 0 } reply)
            {
                throw UseCaseException.Precondition(reply.Refusal);
            }

            await row.ChangeAsync(next => next.KeepsWal = false, cancellationToken);
        }
    }

    private Task<WalReply> AskAsync(string action, CancellationToken cancellationToken) =>
        agents.RunAsync(task.NodeId, WalCommands.Script(row.View, row.Value, task, action), cancellationToken);

    private async Task SuperviseAsync(WalChain chain, WalProbe probe, CancellationToken cancellationToken)
    {
        var storedAt = time.GetTimestamp();
        var hasJoined = false;
        var known = _spool?.Span?.End ?? 0;
        while (IsOpen(row.Value, chain))
        {
            var asking = probe(cancellationToken);
            var isPrompt = await Task.WhenAny(asking).WithinAsync(ProbeLimit, time, cancellationToken);
            if (!isPrompt && hasJoined)
            {
                await StoreAsync(State.Lagging);
            }

            var spool = await asking;
            _spool = spool;
            if (spool is not { Seal: "", Span: { } span })
            {
                await EndAsync(chain, spool.Span is null ? WalChains.LostSpool : spool.Seal, cancellationToken);
                return;
            }

            // Until the spool has compared the overlap, a base backup could be of another history.
            hasJoined |= spool.IsConfirmed || span.End > known;
            var isCurrent = isPrompt && spool.IsConfirmed;
            if (hasJoined)
            {
                _failures = 0;
                await StoreAsync(isCurrent ? State.Current : State.Lagging);
            }

            await time.DelayAsync(isCurrent ? ProbeInterval : Retries.First, cancellationToken);
        }

        async Task StoreAsync(State state)
        {
            if (row.Value.State != state || time.GetElapsedTime(storedAt) >= WalStatus.StoreInterval)
            {
                storedAt = time.GetTimestamp();
                await row.ChangeAsync(next => Enter(next, chain, state), cancellationToken);
            }
        }
    }

    // Settings and free space change without a restart, and a better receiver may have joined.
    private async Task ReviewAsync(CancellationToken cancellationToken)
    {
        var reviewedAt = time.GetTimestamp();
        var choice = DueChoice();
        var baseId = WalUploads.LastBaseIdOf(row.View, row.Value);
        while (true)
        {
            await time.DelayAsync(ProbeInterval, cancellationToken);
            var hasNews = DueChoice().Except(choice).Any() || baseId != WalUploads.LastBaseIdOf(row.View, row.Value);
            if (!hasNews && time.GetElapsedTime(reviewedAt) < ReviewInterval)
            {
                continue;
            }

            reviewedAt = time.GetTimestamp();
            choice = DueChoice();
            baseId = WalUploads.LastBaseIdOf(row.View, row.Value);
            try
            {
                if (await DescribeAsync("keep", cancellationToken) is not null && choice.Count > 0)
                {
                    await receivers.RunAsync(row, task, cancellationToken);
                }
            }
            catch (Exception e) when (BackupOutcome.IsExpected(e))
            {
                // A server that is paused, or has no connection to spare, may stream all the same.
            }
        }

        // The nodes that could receive, while a choice is due.
        List<string> DueChoice()
        {
            if (!WalReceivers.IsChoiceDue(row.View, row.Value, task, Now))
            {
                return [];
            }

            var candidates = WalReceivers.CandidatesOf(row.View, row.Value, task);
            return [.. candidates.Where(c => c.Obstacle is null || c.Node.Id == task.NodeId).Select(c => c.Node.Id)];
        }
    }

    private static bool IsOpen(WalStream stream, WalChain chain) => stream.OpenChain()?.Id == chain.Id;

    private void Enter(WalStream next, WalChain chain, State state)
    {
        WalChains.Note(next, _spool);
        if (IsOpen(next, chain))
        {
            WalChains.Enter(next, state, Now);
        }
    }

    private Task EndAsync(WalChain chain, string reason, CancellationToken cancellationToken)
    {
        return row.ChangeAsync(End, cancellationToken);

        void End(WalStream next)
        {
            if (_spool is { Span: null, IsOutdated: false })
            {
                WalChains.NoteLoss(next, chain.Id);
            }

            if (IsOpen(next, chain) && reason == WalChains.LostSpool)
            {
                WalChains.HandOver(next, reason, Now);
            }
            else if (IsOpen(next, chain))
            {
                WalChains.End(next, reason, Now);
            }
        }
    }
}
