using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Cli.Commands.Lifecycle;

/// <summary>Prints the live view of a task.</summary>
internal static class LiveTaskReport
{
    /// <summary>An empty table with the columns of <c>ps -f</c>, after the given ones.</summary>
    public static TextTable ProcessTable(params string[] first) =>
        new([.. first, "UID", "PID", "PPID", "C", "STIME", "TTY", "TIME", "CMD"])
        {
            Optional = ["TTY", "STIME", "TIME", "PPID"],
        };

    public static string[] CellsOf(TaskProcess p) =>
        [p.User, p.Pid, p.ParentPid, p.CpuPercent, p.StartTime, p.Terminal, p.CpuTime, p.Command];

    public static void Write(TextWriter output, LiveTask live)
    {
        if (live.Error.Length > 0)
        {
            output.WriteLine();
            output.WriteLine($"This is its last reported state: {live.Error}");
        }

        if (live.Inspection is not { } inspection)
        {
            return;
        }

        output.WriteLine();
        new Summary()
            .Add("Ready", live.IsReady ? "yes" : "no")
            .Add("Health", inspection.Health)
            .Add("Last Exit", live.LastExit is { } exit ? $"{exit.Describe()} at {Text.Time(exit.Time)}" : "")
            .Add("CPU", live.Usage is null ? "" : $"{live.Usage.NanoCpus / 1e7:0.0}%")
            .Add("Memory", live.Usage is null ? "" : ByteSize.Format(live.Usage.MemoryBytes))
            .Add("Processes", ProcessNote(inspection))
            .WriteTo(output);
        WriteChecks(output, inspection);
        if (inspection.Processes.Count > 0)
        {
            var table = ProcessTable();
            foreach (var process in inspection.Processes)
            {
                table.Add(CellsOf(process));
            }

            output.WriteLine();
            table.WriteTo(output);
        }
    }

    private static string ProcessNote(TaskInspection inspection) => inspection switch
    {
        { IsRunning: false } => "none",
        { ProcessesError.Length: > 0 } => $"not shown: {inspection.ProcessesError}",
        { IsPaused: true } => "paused",
        { OmittedProcesses: > 0 } => $"{inspection.OmittedProcesses} more than are shown",
        _ => "",
    };

    // An output that repeats is printed once.
    private static void WriteChecks(TextWriter output, TaskInspection inspection)
    {
        if (inspection.HealthChecks.Count == 0)
        {
            return;
        }

        output.WriteLine();
        output.WriteLine("Health checks, the latest first:");
        var previous = "";
        foreach (var check in inspection.HealthChecks.Reverse())
        {
            var isRepeated = check.Output.Length > 0 && check.Output == previous;
            var suffix = isRepeated ? ", with the same output" : "";
            output.WriteLine($"{Text.Time(check.StartedAt)}  {check.Describe()}{suffix}");
            if (!isRepeated)
            {
                foreach (var line in check.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                {
                    output.WriteLine($"  | {line}");
                }
            }

            previous = check.Output;
        }
    }
}
