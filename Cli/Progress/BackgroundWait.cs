using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Follows work that the leader carries out, through elections, with its progress on standard error.</summary>
internal sealed class BackgroundWait(GlobalOptions globals, ParseResult result)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private string _shown = "";

    /// <param name="hasEnded">Reads the work's state.</param>
    /// <param name="advice">What an interrupted user is told.</param>
    /// <param name="cancellationToken">Interrupts the wait, and not the work.</param>
    /// <exception cref="CommandException">The wait was interrupted, or an outage has lasted too long.</exception>
    public async Task RunAsync(
        Func<CallInvoker, Task<bool>> hasEnded, string advice, CancellationToken cancellationToken)
    {
        var outlasted = globals.OutlastsOutages;
        globals.OutlastsOutages = true;
        var manager = globals.Connect(result);
        globals.OutlastsOutages = outlasted;
        try
        {
            while (!await hasEnded(manager))
            {
                await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
            }
        }
        catch (Exception e)
            when (e is OperationCanceledException || (e is RpcException call && OutageRetry.IsOutage(call)))
        {
            var cause = cancellationToken.IsCancellationRequested ? "interrupted" : "the manager is unavailable";
            throw new CommandException($"{cause}; {advice}");
        }
        finally
        {
            EndStep();
        }
    }

    /// <summary>On a terminal, a line replaces the last one if they differ only after a colon.</summary>
    public void Show(string line)
    {
        if (line.Length == 0 || line == _shown)
        {
            return;
        }

        if (!globals.Live.IsOn)
        {
            globals.Error.WriteLine(line);
        }
        else if (line.Split(':')[0] != _shown.Split(':')[0])
        {
            EndStep();
        }

        globals.Live.Set("", line);
        _shown = line;
    }

    // Its last line stays without a mark: only the caller knows whether it has succeeded.
    private void EndStep()
    {
        if (globals.Live.IsOn && _shown.Length > 0)
        {
            globals.Live.Remove("");
            globals.Error.WriteLine(_shown);
            _shown = "";
        }
    }
}
