using System.Collections.Concurrent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Dispatching.Clones;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>One agent's session with this manager, and the changes not yet sent to it.</summary>
internal sealed class AgentSession(string nodeId, string sessionId)
{
    private const int MaxOffers = 256;

    private readonly CancellationTokenSource _ended = new();
    private ConcurrentQueue<StreamOffer>? _offers;
    private SessionProbe? _probe;
    private SessionReader _messages = new();
    private SessionReader _tasks = new();
    private bool _hasBeenSilent;

    public string NodeId => nodeId;

    public string SessionId => sessionId;

    /// <summary>Cancelled when the session is over.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Why it is over.</summary>
    public DispatcherException? EndReason { get; private set; }

    /// <summary>When it was opened, by the monotonic clock.</summary>
    public long OpenedAt { get; init; }

    /// <summary>How many sessions in a row, up to this one, replaced one that was young.</summary>
    public int Repeats { get; init; }

    /// <summary>Finds out whether its agent is alive.</summary>
    public SessionProbe Probe => _probe ?? LazyInitializer.EnsureInitialized(ref _probe, () => new(MarkMessage));

    /// <summary>Its agent follows examination orders.</summary>
    public bool TakesExaminations { get; set; }

    /// <summary>The time of the last heartbeat, by the monotonic clock.</summary>
    public long HeardAt { get; set; }

    /// <summary>The interval after which the next one is due.</summary>
    public TimeSpan Period { get; set; }

    /// <summary>Extra grace, from how late its recent heartbeats were.</summary>
    public TimeSpan Slack { get; set; }

    /// <summary>Until when the next heartbeat must come, in ticks of the monotonic clock.</summary>
    public long Deadline { get; set; }

    /// <summary>The deadline under which it waits in the dispatcher's queue.</summary>
    public long QueuedFor { get; set; }

    /// <summary>Notes whether a heartbeat is overdue. Until one has been, the session's row cannot say so.</summary>
    public bool HasEverBeenSilent(bool isSilent) => _hasBeenSilent |= isSilent;

    /// <summary>Begins a stream of session messages, which ends the one before.</summary>
    public SessionReader ReadMessages() => Read(ref _messages);

    /// <summary>Begins a stream of tasks, which ends the one before.</summary>
    public SessionReader ReadTasks() => Read(ref _tasks);

    /// <summary>Something that the session messages carry has changed.</summary>
    public void MarkMessage() => Volatile.Read(ref _messages).Changed.Set();

    /// <summary>Queues a stream offer for the next session message; false if too many are waiting.</summary>
    public bool TryOffer(StreamOffer offer)
    {
        var offers = LazyInitializer.EnsureInitialized(ref _offers, () => new());
        if (offers.Count >= MaxOffers || Ended.IsCancellationRequested)
        {
            return false;
        }

        offers.Enqueue(offer);
        MarkMessage();
        return true;
    }

    /// <summary>Removes the waiting offers.</summary>
    public IEnumerable<StreamOffer> TakeOffers()
    {
        while (Volatile.Read(ref _offers) is { } offers && offers.TryDequeue(out var offer))
        {
            yield return offer;
        }
    }

    /// <summary>A task of the node has changed.</summary>
    public void MarkTask(string taskId) => Volatile.Read(ref _tasks).MarkTask(taskId);

    /// <summary>The node's entry in a cluster volume has changed.</summary>
    public void MarkVolume(string volumeId) => Volatile.Read(ref _tasks).MarkVolume(volumeId);

    /// <summary>Changes were missed: everything must be compared again.</summary>
    public void MarkAll()
    {
        Volatile.Read(ref _tasks).MarkAll();
        MarkMessage();
    }

    public void End(DispatcherException reason)
    {
        EndReason ??= reason;
        _ended.Cancel();
    }

    // The new one is there before the old one ends: it hears of every change after the view that it begins with.
    private static SessionReader Read(ref SessionReader current)
    {
        var reader = new SessionReader();
        Interlocked.Exchange(ref current, reader).Replace();
        return reader;
    }
}

/// <summary>Why a dispatcher refuses or ends something; the names are gRPC's status codes.</summary>
public enum DispatcherError
{
    /// <summary>The session is not the node's current one.</summary>
    InvalidArgument,

    /// <summary>The node is not known or has no session here.</summary>
    NotFound,

    /// <summary>The task belongs to another node.</summary>
    PermissionDenied,

    /// <summary>This manager cannot serve now; another may.</summary>
    Unavailable,

    /// <summary>The agent must turn to another manager.</summary>
    Aborted,

    /// <summary>Another agent that is alive has the node's session.</summary>
    AlreadyExists,
}

/// <summary>A dispatcher's refusal.</summary>
public sealed class DispatcherException(DispatcherError error, string message) : Exception(message)
{
    /// <summary>The kind of refusal.</summary>
    public DispatcherError Error { get; } = error;
}
