using System.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Raft.Journaling;

namespace SwarmOrleans.Raft.Engine;

/// <summary>Updates the checkpoint of term and commit index (<see cref="LogGuard"/>), and stops the log if the engine cannot persist its own state.</summary>
/// <param name="guard">The note.</param>
/// <param name="log">The log.</param>
/// <param name="cluster">The engine.</param>
/// <param name="directory">Where the engine keeps its state, for messages.</param>
/// <param name="logger">Says that the note could not be written.</param>
internal sealed partial class LogGuardWriter(LogGuard guard, JournaledLog log, RaftCluster cluster, string directory, ILogger logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Period);
        using var disk = new DiskThread();
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            await disk.RunAsync(TrySave);
            try
            {
                _ = cluster.LeadershipToken;
            }
            catch (UnreachableException e)
            {
                // The engine could not store a term or a vote and takes part in nothing any more.
                log.Fail(new IOException($"cannot write the Raft state in {directory}: {e.Message}", e));
            }
        }
    }

    /// <summary>Writes the note. Never concurrently with itself.</summary>
    public void TrySave()
    {
        try
        {
            guard.SaveFlushed(((IPersistentState)log).Term, log.CommittedIndex, directory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The note that is there stays true. A full disk may have room again.
            LogNotSaved(e.Message);
        }
    }

    [LoggerMessage(2011, LogLevel.Warning, "cannot save the Raft term and commit index: {Reason}")]
    private partial void LogNotSaved(string reason);
}
