using CliWrap;

namespace SwarmOrleans.Recordings;

/// <summary>A program that runs until it is stopped, on a machine with a network and a name of its own.</summary>
internal sealed class Machine(string hostname, string networkNamespace, string log, string program, params IReadOnlyList<string> arguments) : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    private CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    public Machine Start()
    {
        _stop = new CancellationTokenSource();
        _running = RunAsync(_stop.Token);
        return this;
    }

    /// <summary>Asks it to end, and waits until it has.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _running;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
    }

    private async Task RunAsync(CancellationToken stop)
    {
        using var kill = new CancellationTokenSource();
        await using var timeout = stop.Register(() => kill.CancelAfter(WaitTimeout));
        await using var output = new FileStream(log, FileMode.Append, FileAccess.Write, FileShare.ReadWrite);
        try
        {
            // Whoever starts this program in the background has it ignore the signal that ends its machines.
            await Cli.Wrap("env").WithArguments(
                ["--default-signal=INT", "nsenter", $"--net={networkNamespace}", "unshare", "--uts", "sh", "-c", "hostname $0; exec \"$@\"", hostname, program, .. arguments])
                .WithStandardOutputPipe(PipeTarget.ToStream(output, autoFlush: true))
                .WithStandardErrorPipe(PipeTarget.ToStream(output, autoFlush: true))
                .WithValidation(CommandResultValidation.None)
                .ExecuteAsync(kill.Token, stop);
        }
        catch (OperationCanceledException)
        {
            // It was stopped.
        }
    }
}
