using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using Cause = SwarmOrleans.Contracts.Downtime.Types.Cause;

namespace SwarmOrleans.Agent.History;

/// <summary>
/// Tells the timeline when this machine was off, which no manager may have seen. The modification time of its file is
/// the last moment at which the agent is known to have run.
/// </summary>
public sealed class DowntimeRecorder(string directory, TimeProvider time)
{
    private const int MaxUnreported = 50;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly string _path = Path.Combine(directory, "last-run.json");
    private AgentRun _run = new("", HasStopped: false, []);

    internal MachineBoot Boot { get => field ??= MachineBoot.Read(); init; }

    /// <summary>Runs for as long as the agent. It knows the absences before it first yields.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        var absences = new List<Absence>();
        if (HintFile.Load(_path, AgentRunJson.Strict.AgentRun) is { } last)
        {
            absences.AddRange(last.Unreported);
            absences.AddRange(last.AbsencesBetween(File.GetLastWriteTimeUtc(_path), time.GetUtcNow(), Boot));
        }

        Save(new AgentRun(Boot.Id, HasStopped: false, [.. absences.TakeLast(MaxUnreported)]));
        try
        {
            while (true)
            {
                await time.DelayAsync(Interval, cancellationToken);
                Touch();
            }
        }
        finally
        {
            Save(_run with { HasStopped = true });
        }
    }

    /// <summary>Returns once a manager has taken all absences.</summary>
    internal async Task ReportAsync(CallInvoker manager, CancellationToken cancellationToken)
    {
        var client = new SwarmHistory.SwarmHistoryClient(manager);
        while (_run.Unreported is [var oldest, .. var rest])
        {
            try
            {
                await client.ReportHistoryNoteAsync(NoteOf(oldest), cancellationToken: cancellationToken);
                Save(_run with { Unreported = rest });
            }
            catch (RpcException)
            {
                // Heartbeats decide whether the session is alive.
                await time.DelayAsync(Interval, cancellationToken);
            }
        }
    }

    private static HistoryNote NoteOf(Absence absence) => new()
    {
        Time = absence.Until.ToTimestamp(),
        Downtime = new Downtime { Cause = absence.Cause, Since = absence.Since.ToTimestamp() },
        Text = absence.Cause switch
        {
            Cause.PowerLoss => "the machine was off after a power cut or a crash",
            Cause.Shutdown => "swarmd was stopped, and the machine was off or rebooted",
            _ => "swarmd was not running, or was locked",
        },
    };

    private void Save(AgentRun run)
    {
        _run = run;
        HintFile.TrySave(_path, run, AgentRunJson.Strict.AgentRun);
        Touch();
    }

    // This needs neither free space nor a flush: the file system's journal commits it.
    private void Touch()
    {
        try
        {
            File.SetLastWriteTimeUtc(_path, time.GetUtcNow().UtcDateTime);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The node's checks report a broken disk.
        }
    }
}
