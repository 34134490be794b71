namespace SwarmOrleans.Cli.Output;

/// <summary>Aligned <c>name : value</c> lines.</summary>
internal sealed class Summary
{
    private readonly List<(string Name, string? Value)> _lines = [];

    public Summary Add(string name, string? value)
    {
        if (!string.IsNullOrEmpty(value))
        {
            _lines.Add((ControlCharacters.EscapeCell(name), ControlCharacters.EscapeCell(value)));
        }

        return this;
    }

    /// <summary>Labels or options by key. One without a value, such as <c>encrypted</c>, is shown too.</summary>
    public Summary AddPairs(string prefix, IEnumerable<KeyValuePair<string, string>> pairs)
    {
        foreach (var (key, value) in pairs.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            Add(prefix + key, value.Length == 0 ? "\"\"" : value);
        }

        return this;
    }

    public Summary Head(string name)
    {
        _lines.Add((name, null));
        return this;
    }

    /// <summary>A line that is taken as it is.</summary>
    public Summary Line(string text)
    {
        _lines.Add((ControlCharacters.EscapeCell(text), ""));
        return this;
    }

    public void WriteTo(TextWriter output)
    {
        var width = _lines.Where(l => !string.IsNullOrEmpty(l.Value)).Select(l => l.Name.Length).DefaultIfEmpty().Max();
        foreach (var (name, value) in _lines)
        {
            output.WriteLine(value is null ? $"{name}:" : value.Length == 0 ? name : $"{name.PadRight(width)} : {value}");
        }
    }
}
