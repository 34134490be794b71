using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Displays a service's convergence progress.</summary>
internal interface IProgressDisplay
{
    /// <summary>Shows the service's progress, with an optional <paramref name="note"/>.</summary>
    void Show(RolloutProgress progress, string note);

    /// <summary>The last that is said.</summary>
    void End(string message);
}

/// <summary>For scripts and files: a line whenever something has changed.</summary>
internal sealed class LineDisplay(TextWriter output) : IProgressDisplay
{
    private readonly HashSet<string> _errors = [];
    private string _last = "";

    public static string Summary(RolloutProgress progress)
    {
        var state = progress is { IsJob: true } or { HasCompleted: true, Done: > 0 } ? "completed" : "running";
        var tasks = progress.Wanted is { } wanted ? $"{progress.Done} of {wanted} tasks {state}" : "no task yet";
        return progress.Assessment.OldServingTasks switch
        {
            0 => tasks,
            1 => $"{tasks}, 1 old task still serves",
            _ => $"{tasks}, {progress.Assessment.OldServingTasks} old tasks still serve",
        };
    }

    public void Show(RolloutProgress progress, string note)
    {
        WriteIfChanged(note.Length > 0 ? note : Summary(progress));
        var troubled = progress.Current.Where(slot => slot.Problem().Length > 0);
        foreach (var line in troubled.Select(slot => $"task {slot.Name()}: {slot.Problem()}").Where(_errors.Add))
        {
            output.WriteLine(line);
        }
    }

    public void End(string message) => WriteIfChanged(message);

    private void WriteIfChanged(string line)
    {
        if (line != _last)
        {
            _last = line;
            output.WriteLine(line);
        }
    }
}

/// <summary>Redraws progress in place on a terminal.</summary>
internal sealed class TerminalDisplay(LiveScreen screen, string name) : IProgressDisplay
{
    private string _summary = "";

    public void Show(RolloutProgress progress, string note)
    {
        _summary = LineDisplay.Summary(progress);
        var problems = progress.Current.Select(slot => slot.Problem()).Where(text => text.Length > 0).ToList();
        string[] parts = [_summary, note, .. problems.Distinct().Take(3)];
        var state = problems.Count > 0 ? RowState.Troubled : RowState.Working;
        screen.Set(name, string.Join("; ", parts.Where(part => part.Length > 0)), state);
    }

    public void End(string message)
    {
        screen.Set(name, $"{_summary}; {message}", RowState.Done);
        screen.Finish();
    }
}
