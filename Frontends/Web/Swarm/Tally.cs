using System.Globalization;

namespace SwarmOrleans.Web.Swarm;

/// <summary>Task counts by condition.</summary>
public sealed class Tally
{
    private static readonly TaskCondition[] Shown =
        [TaskCondition.Running, TaskCondition.Starting, TaskCondition.Waiting, TaskCondition.Failed,
            TaskCondition.Lost, TaskCondition.Stopping, TaskCondition.Stopped];

    private readonly int[] _counts = new int[Shown.Length + 1];

    /// <summary>All but those of the past.</summary>
    public int Total { get; private set; }

    public int this[TaskCondition condition] => _counts[(int)condition];

    public void Add(TaskCondition condition)
    {
        _counts[(int)condition]++;
        Total += condition == TaskCondition.Past ? 0 : 1;
    }

    /// <summary>The conditions that some task is in, with their numbers.</summary>
    public IEnumerable<(TaskCondition Condition, int Count)> Parts() => Shown.Select(c => (c, this[c])).Where(p => p.Item2 > 0);

    /// <summary>As <c>12 running, 1 starting</c>.</summary>
    public override string ToString() => Total == 0
        ? "no tasks"
        : string.Join(", ", Parts().Select(p => string.Create(CultureInfo.InvariantCulture, $"{p.Count} {p.Condition.ToString().ToLowerInvariant()}")));
}
