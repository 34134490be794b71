using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Control.Services;

/// <summary>
/// The last failures of each slot of one service. The store cannot tell them: it trims the history of tasks, and only
/// counts restarts in place.
/// </summary>
public sealed class FailureLog
{
    /// <summary>This many failures of a slot within <see cref="Window"/> are a crash loop.</summary>
    public const int LoopLength = 3;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan MinGap = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MinQuiet = TimeSpan.FromSeconds(75);

    private readonly Dictionary<SlotKey, List<DateTimeOffset>> _slots = [];

    /// <summary>Whether the change of a task is a failure of its own.</summary>
    public static bool IsFailure(SwarmTask? before, SwarmTask after)
    {
        if (before is null || !before.IsWanted())
        {
            return false;
        }

        return after.FailureCount() > before.FailureCount() || (after.HasFailed() && !before.HasEnded());
    }

    /// <summary>Notes that a task has failed.</summary>
    public void Add(Service service, SwarmTask task, DateTimeOffset now)
    {
        var key = SlotKey.Of(task, service.IsPerNode());
        if (!_slots.TryGetValue(key, out var times))
        {
            times = [];
            _slots.Add(key, times);
        }

        times.Add(now);
        if (times.Count > LoopLength)
        {
            times.RemoveAt(0);
        }
    }

    /// <summary>
    /// By when the slot's next failure is due, and when its crash loop is over without one; null if it has none.
    /// </summary>
    internal (DateTimeOffset Due, DateTimeOffset End)? LoopOf(SlotKey key)
    {
        if (_slots.GetValueOrDefault(key) is not [var first, var second, var third] || third - first > Window)
        {
            return null;
        }

        // A program that crashes every three minutes has not recovered after two.
        var gap = second - first < third - second ? second - first : third - second;
        var patience = gap * 1.5 > MinGap ? gap * 1.5 : MinGap;
        return (third + patience, third + (patience > MinQuiet ? patience : MinQuiet));
    }
}
