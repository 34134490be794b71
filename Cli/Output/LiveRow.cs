using SwarmOrleans.Cli.Platform;

namespace SwarmOrleans.Cli.Output;

/// <summary>How the work of a <see cref="LiveRow"/> stands.</summary>
internal enum RowState
{
    Working,

    /// <summary>Working. The text is cut to one line, and does not stay.</summary>
    Detail,

    /// <summary>Something keeps it from succeeding.</summary>
    Troubled,
    Done,
    Failed,
}

/// <summary>A row of the <see cref="LiveScreen"/>: a mark, a name, the elapsed time and a text.</summary>
internal sealed record LiveRow(string Name, string Status, RowState State, long Began)
{
    private const int MinTextWidth = 30;

    public long? Ended { get; init; }

    public List<string> Render(TerminalInfo terminal, int nameWidth, bool hasUnicode, TimeProvider time)
    {
        var elapsed = time.GetElapsedTime(Began, Ended ?? time.GetTimestamp());
        var spinner = hasUnicode ? "⠋⠙⠸⠴⠦⠇" : @"|/-\";
        var (mark, color) = State switch
        {
            RowState.Done => (hasUnicode ? '✔' : '+', 32),
            RowState.Failed => (hasUnicode ? '✘' : 'x', 31),
            RowState.Troubled => ('!', 33),
            _ => (spinner[(int)(elapsed.TotalSeconds * 5) % spinner.Length], 36),
        };
        var title = $"{mark} {ControlCharacters.EscapeCell(Name).PadRight(nameWidth)}";
        var clock = $" {Text.Span(new() { Seconds = (long)elapsed.TotalSeconds }),4}  ";
        var head = (terminal.HasColor ? $"\e[{color}m{title}\e[0m" : title) + clock;
        var isBeside = terminal.Width - title.Length - clock.Length >= MinTextWidth;
        var indent = isBeside ? title.Length + clock.Length : 2;
        var parts = WordWrap.Split(ControlCharacters.EscapeCell(Status), terminal.Width - indent - 1);
        var lines = parts.Take(State == RowState.Detail ? 1 : parts.Count).Select(p => new string(' ', indent) + p);
        return isBeside ? [head + parts[0], .. lines.Skip(1)] : [head, .. lines];
    }
}
