using System.Diagnostics;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Processes;

namespace SwarmOrleans.Agent.Exec;

/// <summary>A session's process next to a process task. It leads its own process group.</summary>
internal sealed class ProcessChannel(
    Process process, PseudoTerminal? terminal, ExecRecords records, TimeProvider time) : IExecChannel
{
    // A background process can keep the output open after the command has exited.
    private static readonly TimeSpan OutputTimeout = TimeSpan.FromSeconds(2);

    private readonly Stream _input = process.StandardInput.BaseStream;

    public bool IsDirectory { get; init; }

    public async Task<int> RunAsync(ByteSink stdout, ByteSink stderr, CancellationToken cancellationToken)
    {
        var exit = process.WaitForExitAsync(cancellationToken);
        var timeout = exit.ContinueWith(_ => time.DelayAsync(OutputTimeout, cancellationToken), TaskScheduler.Default).Unwrap();
        await Task.WhenAll(
            CopyAsync(process.StandardError.BaseStream.ReadAsync, stderr),
            CopyAsync(terminal is null ? process.StandardOutput.BaseStream.ReadAsync : terminal.ReadAsync, stdout),
            exit);
        return process.ExitCode;

        // A read of buffered output completes at once, so a slow client loses none of it to the timeout.
        async Task CopyAsync(Func<Memory<byte>, CancellationToken, ValueTask<int>> read, ByteSink sink)
        {
            var buffer = new byte[ExecSession.ChunkBytes];
            while (read(buffer, cancellationToken).AsTask() is var reading && await Task.WhenAny(reading, timeout) == reading && await reading is > 0 and var count)
            {
                await sink(buffer.AsMemory(0, count), cancellationToken);
            }
        }
    }

    public ValueTask WriteAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken) =>
        !_input.CanWrite ? default : terminal is null ? _input.WriteAsync(data, cancellationToken) : terminal.WriteAsync(data, cancellationToken);

    public void CloseInput() => _input.Dispose();

    public Task ResizeAsync(TerminalSize size, CancellationToken cancellationToken)
    {
        terminal?.Resize(size);
        return Task.CompletedTask;
    }

    public Task SignalAsync(int signal, CancellationToken cancellationToken)
    {
        if (!process.HasExited)
        {
            UnixSignals.SendToGroup(process.Id, signal);
        }

        return Task.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await SignalAsync(UnixSignals.Hangup, CancellationToken.None);
        if (process.HasExited)
        {
            records.Remove(process.Id);
        }

        terminal?.Dispose();
        process.DisposeWithPipes();
    }
}
