using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Lifecycle;

/// <summary>Turns the rows of <c>ps -f</c> into a bounded list.</summary>
internal static class ProcessTable
{
    private const int Columns = 8;
    private const int MaxCommandLength = 4096;
    private const int MaxBytes = 160 << 10;

    /// <summary>Lists the processes of a task without a container.</summary>
    public static async Task AddFamilyAsync(
        TaskInspection inspection, int processId, CancellationToken cancellationToken)
    {
        try
        {
            var family = string.Join(',', SocketOwners.FamilyOf(processId));
            var output = await ToolProcess.OutputOfAsync("ps", ["-fww", "-p", family], cancellationToken);
            var lines = output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1);
            Add(inspection, lines.Select(line => line.Split(' ', Columns, StringSplitOptions.RemoveEmptyEntries)));
        }
        catch (IOException e)
        {
            inspection.ProcessesError = e.Message;
        }
    }

    public static void Add(TaskInspection inspection, IEnumerable<IList<string>> rows)
    {
        var bytes = 0;
        foreach (var row in rows.Where(row => row.Count == Columns))
        {
            var process = new TaskProcess
            {
                User = row[0],
                Pid = row[1],
                ParentPid = row[2],
                CpuPercent = row[3],
                StartTime = row[4],
                Terminal = row[5],
                CpuTime = row[6],
                Command = row[7].Length > MaxCommandLength ? $"{row[7][..MaxCommandLength]}…" : row[7],
            };
            bytes += process.CalculateSize();
            if (bytes <= MaxBytes)
            {
                inspection.Processes.Add(process);
            }
            else
            {
                inspection.OmittedProcesses++;
            }
        }

        if (inspection.Processes.Count == 0)
        {
            inspection.ProcessesError = "ps listed none: they have just exited, or the node's ps is not that of procps";
        }
    }
}
