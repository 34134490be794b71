using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Control.Monitoring;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Silo.Notifying;

/// <summary>
/// One channel on one manager (NTF-1). The leader stores a message before it sends it, and removes it afterwards. A
/// manager that cannot write sends first, and records that when it can.
/// </summary>
internal sealed partial class ChannelNotifier(
    NotificationChannel first,
    ISwarmStore store,
    ProblemList list,
    IChannelClient client,
    TimeProvider time,
    ILogger logger)
{
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMinutes(1);
    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(4), TimeSpan.FromMinutes(1));
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromMinutes(10);

    // A manager that has just started has yet to find the problems that probes and repeated failures show.
    private static readonly TimeSpan WarmUp = TimeSpan.FromMinutes(1);

    private readonly ILogger _logger = logger;
    private readonly AbsenceTracker _absences = new(time);
    private readonly List<AnnouncedProblem> _unrecorded = [];
    private readonly HashSet<string> _delivered = [];
    private readonly long _startedAt = time.GetTimestamp();
    private long _sentAt = time.GetTimestamp();
    private TimeSpan _pause;
    private string? _error;

    private NotificationChannel? Channel =>
        store.Current.Find<NotificationChannel>(first.Id) is { } found && found.Salt == first.Salt ? found : null;

    private bool MaySend => time.GetElapsedTime(_sentAt) >= _pause;

    private bool HasJustStarted => time.GetElapsedTime(_startedAt) < WarmUp;

    public async Task StepAsync(CancellationToken cancellationToken)
    {
        var leadership = store.Leadership;
        var hasLeader = leadership.IsLeader || leadership.LeaderAddress is not null;
        if (!leadership.IsLeader)
        {
            _absences.Reset();
        }

        if (first.Format == ChannelFormat.Heartbeat)
        {
            await BeatAsync(leadership, cancellationToken);
            return;
        }

        if (hasLeader)
        {
            await RecordAsync(cancellationToken);
        }

        if (leadership.IsLeader)
        {
            await AnnounceAsync(cancellationToken);
            await DeliverAsync(cancellationToken);
        }
        else if (!hasLeader && Channel is { } channel)
        {
            // The rest of its list is out of date.
            await SendUnstoredAsync(channel, Observe(Announcements.IsQuorumLoss), cancellationToken);
        }
    }

    private Dictionary<ulong, ObservedProblem> Observe(Func<Problem, bool> includes)
    {
        var problems = new Dictionary<ulong, ObservedProblem>();
        foreach (var observed in list.Observe())
        {
            if (observed.Problem.Severity != Problem.Types.Severity.Advice && includes(observed.Problem))
            {
                problems[Announcements.KeyOf(observed.Problem)] = observed;
            }
        }

        return problems;
    }

    private async Task AnnounceAsync(CancellationToken cancellationToken)
    {
        if (Channel is not { } stored)
        {
            return;
        }

        // A channel that fails cannot tell anyone so.
        var problems = Observe(problem => problem.Id != ClusterProblems.IdOfFailing(stored));
        var channel = Announcements.With(stored, _unrecorded);
        var absences = _absences.Observe(channel, problems.ContainsKey);
        var opened = Announcements.Open(channel, problems, time.GetUtcNow());
        if (opened is not null)
        {
            if (await CommitAsync(opened, cancellationToken) is CommitOutcome.Unavailable or CommitOutcome.Unknown)
            {
                await SendUnstoredAsync(stored, problems, cancellationToken);
            }
        }
        else if (!HasJustStarted && Announcements.Resolve(channel, absences, time.GetUtcNow()) is { } resolved)
        {
            await CommitAsync(resolved, cancellationToken);
        }
        else if (Announcements.Remind(channel, list.Observe(), time.GetUtcNow()) is { } reminded)
        {
            await CommitAsync(reminded, cancellationToken);
        }
    }

    private async Task SendUnstoredAsync(
        NotificationChannel stored, Dictionary<ulong, ObservedProblem> problems, CancellationToken cancellationToken)
    {
        var channel = Announcements.With(stored, _unrecorded);
        if (!MaySend || Announcements.Open(channel, problems, time.GetUtcNow()) is not { } next)
        {
            return;
        }

        if (await SendAsync(channel, next.Queue[^1], cancellationToken))
        {
            _unrecorded.AddRange(next.Announced.Except(channel.Announced));
        }
    }

    // From then on, whoever leads sends the closing message.
    private async Task RecordAsync(CancellationToken cancellationToken)
    {
        if (_unrecorded.Count == 0 || Channel is not { } stored)
        {
            return;
        }

        var next = Announcements.With(stored, _unrecorded);
        if (ReferenceEquals(next, stored) || await CommitAsync(next, cancellationToken) == CommitOutcome.Committed)
        {
            _unrecorded.Clear();
        }
    }

    private async Task DeliverAsync(CancellationToken cancellationToken)
    {
        if (Channel is not { Queue.Count: > 0 } channel)
        {
            _delivered.Clear();
            return;
        }

        if (channel.Queue.FirstOrDefault(m => !_delivered.Contains(m.EventId)) is { } message)
        {
            if (!MaySend)
            {
                return;
            }

            if (await SendAsync(channel, message, cancellationToken))
            {
                _delivered.Add(message.EventId);
            }
        }

        await StoreOutcomeAsync(cancellationToken);
    }

    private async Task BeatAsync(LeadershipState leadership, CancellationToken cancellationToken)
    {
        if (!leadership.IsLeader || !MaySend || !Announcements.IsHealthy(list.Observe(), HasJustStarted))
        {
            return;
        }

        try
        {
            // A leader that is cut off may not have noticed yet.
            await store.ReadAsync(cancellationToken);
        }
        catch (NotLeaderException)
        {
            return;
        }

        if (await SendAsync(first, new Notification(), cancellationToken))
        {
            _pause = HeartbeatInterval;
        }

        await StoreOutcomeAsync(cancellationToken);
    }

    private async Task<bool> SendAsync(
        NotificationChannel channel, Notification message, CancellationToken cancellationToken)
    {
        var error = await client.SendAsync(MessageFormats.CallOf(channel, message), cancellationToken);
        if (error is not null && error.Reason != _error)
        {
            LogUndelivered(channel.Id, error.Reason);
        }

        // A firewall that objects to one error text would hold up every later message.
        if (error is { IsRefusal: true } && message.Problems.Count > 0)
        {
            var brief = MessageFormats.CallOf(channel, MessageFormats.WithoutDetails(message));
            error = await client.SendAsync(brief, cancellationToken);
        }

        _pause = error is null ? TimeSpan.Zero : PauseAfter(error);
        _sentAt = time.GetTimestamp();
        _error = error?.Reason;
        return error is null;
    }

    private TimeSpan PauseAfter(DeliveryError error)
    {
        var backoff = _error is null ? Retries.First : Retries.After(_pause);
        var requested = error.RetryAfter < MaxRetryAfter ? error.RetryAfter : MaxRetryAfter;
        return requested > backoff ? requested : backoff;
    }

    // Writes only if a message has left the queue, or the error has changed.
    private async Task StoreOutcomeAsync(CancellationToken cancellationToken)
    {
        if (Channel is not { } channel)
        {
            return;
        }

        var now = time.GetUtcNow().ToTimestamp();
        var next = channel.Clone();
        next.Queue.Clear();
        next.Queue.AddRange(channel.Queue.Where(message => !_delivered.Contains(message.EventId)));
        next.DeliveredAt = next.Queue.Count < channel.Queue.Count ? now : channel.DeliveredAt;
        next.Error = _error ?? "";
        next.FailingSince = _error is null ? null : channel.FailingSince ?? now;
        if (!next.Equals(channel) && await CommitAsync(next, cancellationToken) == CommitOutcome.Committed)
        {
            _delivered.Clear();
        }
    }

    private async Task<CommitOutcome> CommitAsync(NotificationChannel next, CancellationToken cancellationToken) =>
        (await store.CommitAsync(new StoreTransaction().Update(next), cancellationToken)).Outcome;

    [LoggerMessage(5432, LogLevel.Warning, "cannot notify channel {Channel}: {Reason}; retrying")]
    private partial void LogUndelivered(string channel, string reason);
}
