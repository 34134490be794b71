using SwarmOrleans.Compose.Yaml;
using Source = SwarmOrleans.Contracts.VariableOrigin.Types.Source;

namespace SwarmOrleans.Compose.Variables;

/// <summary>Records which variables each service uses, and where their values are from.</summary>
internal sealed class VariableLog
{
    private readonly List<VariableUse> _unassigned = [];
    private readonly HashSet<(string Service, VariableUse Use)> _assigned = [];
    private readonly Dictionary<SourceLocation, HashSet<VariableUse>> _byLocation = [];

    /// <summary>The service is empty for the uses outside any service.</summary>
    public IEnumerable<(string Service, VariableUse Use)> Uses => _assigned.Union(_unassigned.Select(use => ("", use)));

    public void Add(params IEnumerable<VariableUse> uses) => _unassigned.AddRange(uses);

    /// <summary>Corrects the last lookup, if it has not found the variable: a later source has it.</summary>
    public void Found(string name)
    {
        if (_unassigned is [.., { Source: Source.Unset } last] && last.Name == name)
        {
            _unassigned.RemoveAt(_unassigned.Count - 1);
        }
    }

    /// <summary>Returns the uses during a call, instead of recording them.</summary>
    public (T Result, List<VariableUse> Uses) Capture<T>(Func<T> read)
    {
        var start = _unassigned.Count;
        var result = read();
        var uses = _unassigned[start..];
        _unassigned.RemoveRange(start, uses.Count);
        return (result, uses);
    }

    /// <summary>Assigns the uses during a call to a service.</summary>
    public T For<T>(string service, Func<T> read)
    {
        var (result, uses) = Capture(read);
        _assigned.UnionWith(uses.Select(use => (service, use)));
        return result;
    }

    /// <summary>Keeps the uses during a call for <see cref="AddUsesOf"/>. Merges move and drop values.</summary>
    public T At<T>(SourceLocation location, Func<T> read)
    {
        var (result, uses) = Capture(read);
        if (uses.Count > 0 && !_byLocation.TryAdd(location, [.. uses]))
        {
            _byLocation[location].UnionWith(uses);
        }

        return result;
    }

    /// <summary>Records the uses of the values in a merged tree.</summary>
    public void AddUsesOf(StackValue tree)
    {
        if (_byLocation.TryGetValue(tree.Location, out var uses))
        {
            Add(uses);
        }

        foreach (var child in tree is StackList list ? list.Items : tree.Children().Select(entry => entry.Value))
        {
            AddUsesOf(child);
        }
    }
}

/// <summary>One lookup of a variable.</summary>
/// <param name="Name">Empty for a missing file.</param>
/// <param name="Source">Where its value is from.</param>
/// <param name="File">The file that has it. For a stored value, the <c>env_file</c> that it stands in for.</param>
internal sealed record VariableUse(string Name, Source Source, string File = "")
{
    public static VariableUse InFile(string file, string name, string value) =>
        value.Length == 0 ? new(name, Source.Empty) : new(name, Source.File, file);
}
