using SwarmOrleans.Cli.Output;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Shows a wait to the user.</summary>
internal interface IProgressDisplay
{
    /// <summary>How far the service is; <paramref name="note"/> says what goes on besides, if anything does.</summary>
    void Show(Convergence progress, string note);

    /// <summary>The last that is said.</summary>
    void End(string message);
}

/// <summary>For scripts and files: a line whenever something has changed.</summary>
internal sealed class LineDisplay(TextWriter output) : IProgressDisplay
{
    private readonly HashSet<string> _errors = [];
    private string _last = "";

    public static string Summary(Convergence progress) => progress.Wanted is { } wanted
        ? $"{progress.Done} of {wanted} tasks {(progress.IsJob ? "completed" : "running")}"
        : "no task yet";

    public void Show(Convergence progress, string note)
    {
        Say(note.Length > 0 ? note : Summary(progress));
        foreach (var place in progress.Places.Where(p => p.Error.Length > 0 && _errors.Add($"{p.Name} {p.Error}")))
        {
            output.WriteLine($"task {place.Name}: {place.Error}");
        }
    }

    public void End(string message) => Say(message);

    private void Say(string line)
    {
        if (line != _last)
        {
            _last = line;
            output.WriteLine(line);
        }
    }
}

/// <summary>For a terminal: a few lines that are written over.</summary>
internal sealed class TerminalDisplay(TextWriter output, int width) : IProgressDisplay
{
    // More places than this would scroll away.
    private const int MostPlaces = 20;

    private int _height;

    public void Show(Convergence progress, string note)
    {
        var places = progress.Wanted <= MostPlaces && progress.Places.Count <= MostPlaces
            ? progress.Places.Select(p => $"{p.Name}: {p.State.ToString().ToLowerInvariant()}{(p.Error.Length > 0 ? $"  {p.Error}" : "")}")
            : [];
        Draw([LineDisplay.Summary(progress), .. places, .. note.Length > 0 ? (string[])[note] : []]);
    }

    public void End(string message) => output.WriteLine(ControlCharacters.Escape(message));

    // Up to the first line of the last time, and from there on anew; a line that wraps would count as two.
    private void Draw(List<string> lines)
    {
        output.Write(_height > 0 ? $"\e[{_height}A\e[J" : "");
        lines.ConvertAll(ControlCharacters.EscapeCell).ForEach(l => output.WriteLine(l.Length < width ? l : l[..Math.Max(0, width - 1)]));
        _height = lines.Count;
    }
}
