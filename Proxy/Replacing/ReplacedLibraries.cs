namespace SwarmOrleans.Proxy;

/// <summary>Finds the shared libraries of this process that a package update has replaced.</summary>
/// <param name="readMappings">Returns the lines of <c>/proc/self/maps</c>.</param>
/// <param name="time">Clock.</param>
internal sealed class ReplacedLibraries(Func<IEnumerable<string>> readMappings, TimeProvider time)
{
    private const string Deleted = " (deleted)";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // A successor would have these too.
    private readonly string[] _atStart = Parse(readMappings());
    private string[] _seen = [];
    private string[] _settled = [];
    private long _checkedAt = time.GetTimestamp();

    /// <summary>Empty until two checks agree, since an update replaces one file after another.</summary>
    public IReadOnlyList<string> Check()
    {
        if (time.GetElapsedTime(_checkedAt) >= Interval)
        {
            _checkedAt = time.GetTimestamp();
            var replaced = Parse(readMappings()).Except(_atStart).ToArray();
            _settled = replaced.SequenceEqual(_seen) ? replaced : [];
            _seen = replaced;
        }

        return _settled;
    }

    private static string[] Parse(IEnumerable<string> mappings)
    {
        var paths = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var line in mappings)
        {
            var start = line.IndexOf('/', StringComparison.Ordinal);
            if (start < 0 || !line.EndsWith(Deleted, StringComparison.Ordinal))
            {
                continue;
            }

            // RPM adds a suffix to a file that it replaces.
            var path = line[start..^Deleted.Length];
            if (Path.GetFileName(path).Split('.', ';').Skip(1).Contains("so"))
            {
                paths.Add(path);
            }
        }

        return [.. paths];
    }
}
