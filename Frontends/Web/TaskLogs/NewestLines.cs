namespace SwarmOrleans.Web.TaskLogs;

/// <summary>Sorts lines by time, and keeps only the newest that fit into a number of characters.</summary>
internal sealed class NewestLines(int maxCharacters)
{
    // The objects of a line take about as much memory as so many characters.
    private const int Overhead = 80;

    private readonly PriorityQueue<LogLine, Position> _lines = new(Comparer<Position>.Create(Compare));
    private long _characters;
    private long _added;
    private Position? _newestDropped;

    /// <summary>How many older lines have not fitted.</summary>
    public long Dropped { get; private set; }

    public void Add(LogLine line)
    {
        var position = new Position(line.At, _added++);

        // A short line may fit where a newer one has not, but would leave a gap after it.
        if (_newestDropped is { } dropped && Compare(position, dropped) < 0)
        {
            Dropped++;
            return;
        }

        _lines.Enqueue(line, position);
        _characters += SizeOf(line);
        while (_characters > maxCharacters && _lines.TryDequeue(out var oldest, out var itsPosition))
        {
            _characters -= SizeOf(oldest);
            _newestDropped = itsPosition;
            Dropped++;
        }
    }

    /// <summary>Removes the lines, oldest first. Those of one time stay in the order in which they came.</summary>
    public IEnumerable<LogLine> Drain()
    {
        while (_lines.TryDequeue(out var line, out _))
        {
            _characters -= SizeOf(line);
            yield return line;
        }
    }

    private static int SizeOf(LogLine line) => line.Task.Length + line.At.Length + line.Text.Length + Overhead;

    private static int Compare(Position first, Position second)
    {
        var byTime = string.CompareOrdinal(first.At, second.At);
        return byTime != 0 ? byTime : first.Arrival.CompareTo(second.Arrival);
    }

    private readonly record struct Position(string At, long Arrival);
}
