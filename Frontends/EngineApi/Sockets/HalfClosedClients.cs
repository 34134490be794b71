using System.IO.Pipelines;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace SwarmOrleans.EngineApi.Sockets;

/// <summary>
/// Supports half-close on unix sockets, as Docker does. Kestrel treats EOF as a disconnect, so the disconnect is reported only once the client stops reading
/// too.
/// </summary>
internal sealed partial class HalfClosedClients(TimeProvider time)
{
    private const short HungUp = 0x10;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    public ConnectionDelegate Serve(ConnectionDelegate next) => async connection =>
    {
        using var gone = new CancellationTokenSource();
        using var over = new CancellationTokenSource();
        var watching = WatchAsync(connection.Features.Get<IConnectionSocketFeature>()!.Socket, gone, connection.ConnectionClosed, over.Token);
        connection.ConnectionClosed = gone.Token;
        connection.Transport = new Duplex(new DelayedEofReader(connection.Transport.Input), connection.Transport.Output);
        try
        {
            await next(connection);
        }
        finally
        {
            await over.CancelAsync();
            await watching;
        }
    };

    private async Task WatchAsync(Socket socket, CancellationTokenSource gone, CancellationToken inputEnded, CancellationToken over)
    {
        using (var either = CancellationTokenSource.CreateLinkedTokenSource(inputEnded, over))
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        while (!over.IsCancellationRequested && !HasHungUp(socket))
        {
            await Task.Delay(Pause, time, over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!over.IsCancellationRequested)
        {
            await gone.CancelAsync();
        }
    }

    private static bool HasHungUp(Socket socket)
    {
        if (socket.SafeHandle.IsClosed)
        {
            return true;
        }

        var state = new PollState { Descriptor = (int)socket.Handle };
        return Poll(ref state, 1, 0) > 0 && (state.Found & HungUp) != 0;
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollState state, nuint count, int milliseconds);

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    [StructLayout(LayoutKind.Sequential)]
    private struct PollState
    {
        public int Descriptor;
        public short Wanted;
        public short Found;
    }
}
