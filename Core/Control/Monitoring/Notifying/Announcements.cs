using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Problems;
using Event = SwarmOrleans.Contracts.Notification.Types.Event;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>Decides the next message of a channel. A result is the channel with that message queued. Pure.</summary>
public static class Announcements
{
    /// <summary>A message names this many problems, and counts the others.</summary>
    public const int MaxNamed = 20;

    /// <summary>While this many messages wait for a receiver, no more are made.</summary>
    public const int MaxQueued = 20;

    private const int MaxAnnounced = 20_000;
    private const int MaxRemembered = 200;

    /// <summary>A problem is announced once it has lasted this long.</summary>
    public static readonly TimeSpan MinAge = TimeSpan.FromMinutes(1);

    // The first problem of a storm waits this long for those that follow it.
    private static readonly TimeSpan Gathering = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromDays(7);

    /// <summary>Stands for a problem's ID in a channel.</summary>
    public static ulong KeyOf(Problem problem)
    {
        return BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(problem.Id)));
    }

    /// <summary>Whether the swarm is healthy enough for a heartbeat: no critical problem has lasted.</summary>
    /// <param name="problems">All symptoms.</param>
    /// <param name="hasJustStarted">Then the manager cannot tell for how long one has lasted, and any counts.</param>
    public static bool IsHealthy(IEnumerable<ObservedProblem> problems, bool hasJustStarted)
    {
        var critical = problems.Where(observed => observed.Problem.Severity == Severity.Critical);
        return !critical.Any(observed => hasJustStarted || (observed.IsListed && observed.CriticalAge >= MinAge));
    }

    /// <summary>Whether the problem is about quorum, which a manager announces without a leader.</summary>
    public static bool IsQuorumLoss(Problem problem) => problem?.Kind == ProblemKinds.QuorumLost;

    /// <summary>Announces the problems that have lasted, or have become critical; null if no message is due.</summary>
    public static NotificationChannel? Open(
        NotificationChannel channel, IReadOnlyDictionary<ulong, ObservedProblem> problems, DateTimeOffset now)
    {
        var announced = channel.Announced.ToDictionary(entry => entry.Key, entry => entry.Severity);
        var due = new List<Problem>();
        var isGathered = false;
        foreach (var (key, observed) in problems)
        {
            var age = UnannouncedAge(observed, announced.TryGetValue(key, out var severity) ? severity : null);
            if (age >= MinAge)
            {
                due.Add(observed.Problem);
                isGathered |= age >= MinAge + Gathering;
            }
        }

        if (!isGathered || !HasRoom(channel, channel.OpenedAt, now) || announced.Count >= MaxAnnounced)
        {
            return null;
        }

        due.AddRange(OfSameEvents(due, problems, announced));
        var ordered = ProblemList.InOrder(due).Take(MaxAnnounced - announced.Count).ToList();
        var keys = ordered.Select(KeyOf).ToHashSet();
        var next = Without(channel, keys);
        next.OpenedAt = now.ToTimestamp();
        var room = Math.Min(MaxNamed, MaxRemembered - next.Announced.Count(entry => entry.Problem is not null));
        for (var i = 0; i < ordered.Count; i++)
        {
            next.Announced.Add(new AnnouncedProblem
            {
                Key = KeyOf(ordered[i]),
                Problem = i < room ? ordered[i] : null,
                Severity = ordered[i].Severity,
            });
        }

        Enqueue(next, Event.Opened, keys, ordered, now);
        return next;
    }

    /// <summary>Announces the end of the problems that have been gone for a while; null if no message is due.</summary>
    /// <param name="channel">The channel.</param>
    /// <param name="absences">For how long each announced problem has been gone.</param>
    /// <param name="now">The time.</param>
    public static NotificationChannel? Resolve(
        NotificationChannel channel, IReadOnlyDictionary<ulong, TimeSpan> absences, DateTimeOffset now)
    {
        var ended = channel.Announced
            .Where(entry => absences.GetValueOrDefault(entry.Key) >= ProblemList.MinAbsence)
            .ToList();
        var isGathered = ended.Exists(entry => absences[entry.Key] >= ProblemList.MinAbsence + Gathering);
        if (!isGathered || !HasRoom(channel, channel.ResolvedAt, now))
        {
            return null;
        }

        var keys = ended.Select(entry => entry.Key).ToHashSet();
        var next = Without(channel, keys);
        next.ResolvedAt = now.ToTimestamp();
        var named = ProblemList.InOrder(ended.Select(entry => entry.Problem).OfType<Problem>()).ToList();
        Enqueue(next, Event.Resolved, keys, named, now);
        return next;
    }

    /// <summary>Names the outdated images once a week, with no closing message; null if none is due.</summary>
    public static NotificationChannel? Remind(
        NotificationChannel channel, IEnumerable<ObservedProblem> problems, DateTimeOffset now)
    {
        var last = channel.RemindedAt?.ToDateTimeOffset() ?? DateTimeOffset.UnixEpoch;
        if ((now - last).Duration() < ReminderInterval || channel.Queue.Count >= MaxQueued)
        {
            return null;
        }

        var outdated = problems.Select(observed => observed.Problem)
            .Where(problem => problem.Kind == ProblemKinds.ImageOutdated)
            .ToList();
        if (outdated.Count == 0)
        {
            return null;
        }

        var next = new NotificationChannel(channel) { RemindedAt = now.ToTimestamp() };
        Enqueue(next, Event.Opened, [.. outdated.Select(KeyOf)], [.. ProblemList.InOrder(outdated)], now);
        return next;
    }

    /// <summary>The channel with problems that were announced while the store could not be written.</summary>
    public static NotificationChannel With(NotificationChannel channel, IReadOnlyList<AnnouncedProblem> unrecorded)
    {
        if (unrecorded.Count == 0)
        {
            return channel;
        }

        var announced = channel.Announced.ToDictionary(entry => entry.Key, entry => entry.Severity);
        var missing = unrecorded
            .Where(entry => !announced.TryGetValue(entry.Key, out var severity) || severity < entry.Severity)
            .OrderByDescending(entry => entry.Severity)
            .DistinctBy(entry => entry.Key)
            .ToList();
        if (missing.Count == 0)
        {
            return channel;
        }

        var next = Without(channel, [.. missing.Select(entry => entry.Key)]);
        next.Announced.AddRange(missing);
        next.Sequence++;
        return next;
    }

    // The problems of a dead machine are noticed one after another, but belong in one message.
    private static List<Problem> OfSameEvents(
        List<Problem> due, IReadOnlyDictionary<ulong, ObservedProblem> problems, Dictionary<ulong, Severity> announced)
    {
        var dueIds = due.Select(problem => problem.Id).ToHashSet();
        var listed = problems.Values.Where(observed => observed.IsListed && observed.Age >= Gathering);
        var related = ProblemGroup.Of([.. listed.Select(observed => observed.Problem)])
            .Select(group => group.Effects.Append(group.Root).ToList())
            .Where(members => members.Exists(problem => dueIds.Contains(problem.Id)))
            .SelectMany(members => members);
        return [.. related.Where(problem => !dueIds.Contains(problem.Id) && !announced.ContainsKey(KeyOf(problem)))];
    }

    // For how long it has been worse than the channel was told.
    private static TimeSpan UnannouncedAge(ObservedProblem observed, Severity? announced)
    {
        if (!observed.IsListed || announced == Severity.Critical)
        {
            return TimeSpan.Zero;
        }

        return announced is null ? observed.Age : observed.CriticalAge;
    }

    private static NotificationChannel Without(NotificationChannel channel, HashSet<ulong> keys)
    {
        var next = channel.Clone();
        next.Announced.Clear();
        next.Announced.AddRange(channel.Announced.Where(entry => !keys.Contains(entry.Key)));
        return next;
    }

    // A clock that was set back must not silence the channel.
    private static bool HasRoom(NotificationChannel channel, Timestamp? last, DateTimeOffset now)
    {
        var isTooSoon = last is not null && (now - last.ToDateTimeOffset()).Duration() < MinInterval;
        return channel.Queue.Count < MaxQueued && !isTooSoon;
    }

    // Managers that make the same message from the same row give it the same event ID.
    private static void Enqueue(
        NotificationChannel next, Event kind, HashSet<ulong> keys, List<Problem> named, DateTimeOffset now)
    {
        var severity = named.FirstOrDefault()?.Severity;
        var identity = $"{next.Salt}/{next.Sequence}/{kind}/{severity}/{string.Join(',', keys.Order())}";
        var message = new Notification
        {
            EventId = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity)).AsSpan(0, 8)),
            Event = kind,
            Time = now.ToTimestamp(),
            Problems = { ProblemList.First(MaxNamed, named) },
        };
        message.Omitted = (uint)(keys.Count - message.Problems.Count);
        next.Queue.Add(message);
        next.Sequence++;
    }
}
