using SwarmOrleans.Cli.Output;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Shows a deployment to the user: a line for each service.</summary>
internal interface IStackDisplay
{
    void Show(IReadOnlyDictionary<string, string> lines);

    /// <summary>Prints a line that stays.</summary>
    void Announce(string line);
}

/// <summary>For scripts and files: the lines that have changed.</summary>
internal sealed class StackLines(TextWriter output) : IStackDisplay
{
    private readonly Dictionary<string, string> _last = new(StringComparer.Ordinal);

    public void Announce(string line) => output.WriteLine(line);

    public void Show(IReadOnlyDictionary<string, string> lines)
    {
        foreach (var (name, line) in lines)
        {
            if (_last.GetValueOrDefault(name) != line)
            {
                _last[name] = line;
                output.WriteLine($"{name}: {line}");
            }
        }
    }
}

/// <summary>Redraws a stack's progress in place on a terminal.</summary>
internal sealed class StackScreen(TextWriter output, int width, int height) : IStackDisplay
{
    private int _shown;

    public void Announce(string line)
    {
        output.Write(_shown > 0 ? $"\e[{_shown}A\e[J" : "");
        output.WriteLine(ControlCharacters.EscapeCell(line));
        _shown = 0;
    }

    public void Show(IReadOnlyDictionary<string, string> lines)
    {
        // More than fit would scroll away, and could not be written over.
        var maxLines = Math.Max(1, height - 2);
        var widest = lines.Keys.Select(k => k.Length).DefaultIfEmpty().Max();
        var texts = lines.Take(lines.Count > maxLines ? maxLines - 1 : maxLines).Select(l => $"{l.Key.PadRight(widest)}  {l.Value}").ToList();
        if (texts.Count < lines.Count)
        {
            texts.Add($"and {lines.Count - texts.Count} more services");
        }

        output.Write(_shown > 0 ? $"\e[{_shown}A\e[J" : "");
        texts.ConvertAll(ControlCharacters.EscapeCell).ForEach(t => output.WriteLine(t.Length < width ? t : t[..Math.Max(0, width - 1)]));
        _shown = texts.Count;
    }
}
