namespace SwarmOrleans.Hosting.Services;

/// <summary>How a log line relates to those that the dashboard has.</summary>
internal enum Novelty
{
    Shown,
    New,
    AfterGap,
}

/// <summary>Recognizes the lines that a new subscription repeats.</summary>
internal sealed class ShownLines
{
    private const int MaxTasks = 10_000;

    // By task: the time of its newest line, and how many lines have that time.
    private readonly Dictionary<string, (DateTimeOffset Time, int Count)> _newest = [];
    private readonly HashSet<string> _overlapping = [];
    private Dictionary<string, (DateTimeOffset Time, int Count)> _toSkip = [];

    /// <summary>A subscription begins.</summary>
    public void Resume()
    {
        _toSkip = new(_newest);
        _overlapping.Clear();
    }

    public Novelty Add(string taskId, DateTimeOffset time)
    {
        var novelty = Novelty.New;
        if (_toSkip.TryGetValue(taskId, out var last))
        {
            if (time < last.Time || (time == last.Time && last.Count > 0))
            {
                _toSkip[taskId] = time == last.Time ? (time, last.Count - 1) : last;
                _overlapping.Add(taskId);
                return Novelty.Shown;
            }

            _toSkip.Remove(taskId);
            novelty = _overlapping.Contains(taskId) ? Novelty.New : Novelty.AfterGap;
        }

        Remember(taskId, time);
        return novelty;
    }

    private void Remember(string taskId, DateTimeOffset time)
    {
        // Forgetting only repeats lines.
        if (_newest.Count > MaxTasks)
        {
            _newest.Clear();
        }

        var newest = _newest.GetValueOrDefault(taskId);
        if (time >= newest.Time)
        {
            _newest[taskId] = (time, time == newest.Time ? newest.Count + 1 : 1);
        }
    }
}
