using System.Runtime.InteropServices;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Exec;

/// <summary>Connects this process's standard streams, terminal size and signals to a session.</summary>
internal static class AttachedConsole
{
    private const int SignalStatus = 128, BrokenPipeSignal = 13, BrokenPipeError = 32;

    // Windows has no SIGWINCH.
    private static readonly TimeSpan ResizeInterval = TimeSpan.FromMilliseconds(100);

    // With their Linux numbers.
    private static readonly (PosixSignal Signal, int Number)[] Forwarded = [(PosixSignal.SIGINT, 2), (PosixSignal.SIGQUIT, 3), (PosixSignal.SIGTERM, 15)];

    public static TerminalSize Size() => !Console.IsOutputRedirected && (Console.WindowHeight, Console.WindowWidth) is ( > 0 and var rows, > 0 and var columns)
        ? new TerminalSize { Rows = (uint)rows, Columns = (uint)columns }
        : new TerminalSize { Rows = 24, Columns = 80 };

    /// <summary>Returns the command's exit status.</summary>
    public static async Task<int> RunAsync(ExecSession session, ExecSpec spec)
    {
        using var raw = spec is { Stdin: true, Terminal: not null } ? new RawTerminal() : null;
        using var resizes = spec.Terminal is null ? null : new PeriodicTimer(ResizeInterval);
        var (interrupted, signals) = (new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously), 0);
        var handlers = Array.ConvertAll(Forwarded, forwarded => PosixSignalRegistration.Create(forwarded.Signal, context =>
        {
            // A second signal disconnects, since the command may ignore the first. In raw mode, Ctrl-C is input and a signal is meant for swarmctl.
            context.Cancel = true;
            _ = raw is null && Interlocked.Increment(ref signals) == 1
                ? session.SendAsync(new ExecInput { Signal = forwarded.Number })
                : Task.FromResult(interrupted.TrySetResult(SignalStatus + forwarded.Number));
        }));
        try
        {
            _ = resizes is null ? null : FollowSizeAsync(session, spec.Terminal!, resizes);
            var exit = Task.WhenAny(interrupted.Task, Task.Run(() => session.ReceiveAllAsync(
                StandardStreams.SinkOf(StandardStreams.OpenOutput()), StandardStreams.SinkOf(Console.OpenStandardError()), CancellationToken.None))).Unwrap();

            // The command may exit while a read of the input is still blocked.
            await await Task.WhenAny(exit, spec.Stdin ? session.SendAllAsync(StandardStreams.OpenInput(), CancellationToken.None) : exit);
            return await exit;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.HResult == BrokenPipeError ? SignalStatus + BrokenPipeSignal : throw new CommandException($"standard input or output: {e.Message}");
        }
        finally
        {
            Array.ForEach(handlers, handler => handler.Dispose());
        }
    }

    private static async Task FollowSizeAsync(ExecSession session, TerminalSize size, PeriodicTimer timer)
    {
        while (await timer.WaitForNextTickAsync())
        {
            if (Size() is var current && !current.Equals(size))
            {
                await session.SendAsync(new ExecInput { Resize = size = current });
            }
        }
    }
}
