using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Loading;

/// <summary>Bounds the work for one project: <c>include</c>, <c>extends</c> and port ranges multiply small inputs.</summary>
internal sealed class LoadLimits(IStackFiles files)
{
    private const int MaxValues = 500_000;
    private const int MaxReads = 2000;
    private const int MaxBytes = 32 << 20;
    private const int MaxDepth = 32;

    private int _values;
    private int _reads;
    private long _bytes;

    /// <summary>Adds a step to a chain of <c>include</c> or <c>extends</c>.</summary>
    /// <exception cref="StackFileException">The step closes a cycle, or the chain is too long.</exception>
    public static string[] Follow(string key, string[] chain, string next, SourceLocation location) =>
        chain.Contains(next) ? throw new StackFileException(location, $"{key}: cycle: {string.Join(" -> ", chain.SkipWhile(s => s != next).Append(next))}")
        : chain.Length > MaxDepth ? throw new StackFileException(location, $"{key}: nested more than {MaxDepth} deep")
        : [.. chain, next];

    public T Count<T>(T value)
        where T : StackValue
    {
        if (++_values > MaxValues)
        {
            throw new StackFileException(value.Location, $"the project has more than {MaxValues} values after include, extends and port ranges are expanded");
        }

        foreach (var child in value is StackList list ? list.Items : value.Children().Select(e => e.Value))
        {
            Count(child);
        }

        return value;
    }

    /// <summary>Reads a file that a key names.</summary>
    public byte[] Read(string key, string path, SourceLocation location, int limit) =>
        Read(key, path, location, limit, isRequired: true)!;

    /// <returns>Null for a missing file that is not required.</returns>
    public byte[]? Read(string key, string path, SourceLocation location, int limit, bool isRequired)
    {
        try
        {
            var content = files.Read(path, limit);
            _bytes += content.Length;
            return ++_reads <= MaxReads && _bytes <= MaxBytes ? content
                : throw new StackFileException(location, $"{key}: the project reads more than {MaxReads} files or {MaxBytes >> 20} MiB");
        }
        catch (FileNotFoundException) when (!isRequired)
        {
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StackFileException(location, $"{key}: {e.Message}");
        }
    }
}
