using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>
/// Delays marking nodes DOWN when most of them are silent at once. The fault is then probably near the managers, and the nodes' tasks still run. Managers' own
/// agents do not count, because they need no network.
/// </summary>
internal sealed partial class ReschedulingHold(TimeProvider time, ILogger? logger)
{
    /// <summary>Fewer silent nodes are taken to have failed.</summary>
    public const int MinNodes = 3;

    public const string Message = "most nodes went silent at once; their tasks are not rescheduled for up to 5 minutes";

    private static readonly TimeSpan MaxHold = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RecountInterval = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = logger ?? NullLogger.Instance;
    private readonly Lock _lock = new();
    private long? _countedAt;
    private long? _lastSeenAt;

    /// <summary>The write for a node whose grace period has ended: UNKNOWN during a hold, else DOWN. Null if the node has that state.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="session">The node's last session.</param>
    /// <param name="overdue">The time since its grace period ended.</param>
    /// <param name="cause">The message for DOWN.</param>
    /// <param name="isOrphaned">Whether a node is silent because its manager has failed.</param>
    /// <param name="outageEnd">The end of an outage of the managers, if the node has not been heard since.</param>
    public StoreTransaction? Expire(
        StoreView view, NodeSession session, TimeSpan overdue, string cause, Func<string, bool> isOrphaned,
        Timestamp? outageEnd) =>
        overdue < MaxHold && IsActive(view, isOrphaned)
            ? NodeStates.Lost(view, session, NodeStatus.Types.State.Unknown, Message)
            : NodeStates.Lost(view, session, NodeStatus.Types.State.Down, cause, outageEnd);

    // Once most nodes are back, the rest get a whole grace period too.
    private bool IsActive(StoreView view, Func<string, bool> isOrphaned)
    {
        lock (_lock)
        {
            var wasActive = _lastSeenAt is { } seen && time.GetElapsedTime(seen) < NodeStates.ReconnectGrace(view);
            if (_countedAt is { } counted && time.GetElapsedTime(counted) < RecountInterval)
            {
                return wasActive;
            }

            _countedAt = time.GetTimestamp();
            var remote = view.All<NodeSession>().Where(s => s.ManagerId != s.Id && NodeStates.IsAwaited(view, s.Id)).ToList();
            var silent = remote.Count(s => s.SilentSessionId == s.SessionId || isOrphaned(s.Id));
            if (silent < MinNodes || 2 * silent <= remote.Count)
            {
                return wasActive;
            }

            _lastSeenAt = _countedAt;
            if (!wasActive)
            {
                LogHolding(silent, remote.Count);
            }

            return true;
        }
    }

    [LoggerMessage(5190, LogLevel.Warning, "{Silent} of {Nodes} nodes went silent at once; their tasks are not rescheduled for up to 5 minutes")]
    private partial void LogHolding(int silent, int nodes);
}
