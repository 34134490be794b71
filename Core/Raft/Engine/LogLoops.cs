using Microsoft.Extensions.Logging;

namespace SwarmOrleans.Raft.Engine;

/// <summary>Runs the log's background loops. A failed loop is logged and restarted without affecting the others.</summary>
internal sealed partial class LogLoops(ILogger logger, TimeProvider time)
{
    private static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(1);

    /// <summary>Runs them until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken, params (string Name, Func<CancellationToken, Task> Loop)[] loops) =>
        Task.WhenAll(loops.Select(l => KeepRunningAsync(l.Name, l.Loop, cancellationToken)));

    private async Task KeepRunningAsync(string name, Func<CancellationToken, Task> loop, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await loop(cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
#pragma warning disable CA1031 // Whatever it is, the member needs the loop.
            catch (Exception e)
#pragma warning restore CA1031
            {
                LogFailed(name, e);
                await Task.WhenAny(Task.Delay(RestartPause, time, cancellationToken));
            }
        }
    }

    [LoggerMessage(2013, LogLevel.Error, "Raft loop {Loop} failed; restarting it")]
    private partial void LogFailed(string loop, Exception exception);
}
