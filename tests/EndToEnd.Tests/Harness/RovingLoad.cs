using System.Diagnostics;
using System.Globalization;
using Grpc.Core;

namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>A client that writes one object after the other, through another manager whenever one does not answer.</summary>
internal sealed class RovingLoad : IAsyncDisposable
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    private readonly ControlConnection[] _managers;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private long _longest;
    private int _acknowledged;

    private RovingLoad(IEnumerable<string> sockets)
    {
        _managers = [.. sockets.Select(ControlConnection.Open)];
        _running = RunAsync();
    }

    public int Acknowledged => Volatile.Read(ref _acknowledged);

    /// <summary>The longest time between two acknowledgements.</summary>
    public TimeSpan LongestPause => TimeSpan.FromTicks(Interlocked.Read(ref _longest));

    public static RovingLoad Start(IReadOnlyList<string> sockets) => new(sockets);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        foreach (var manager in _managers)
        {
            manager.Dispose();
        }

        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        await Task.Yield();
        var last = Stopwatch.GetTimestamp();
        for (int i = 0, at = 0; !_stop.IsCancellationRequested; i++)
        {
            try
            {
                await _managers[at].WriteAsync(string.Create(CultureInfo.InvariantCulture, $"r{i}"), CallTimeout);
                Interlocked.Increment(ref _acknowledged);
                _longest = Math.Max(_longest, Stopwatch.GetElapsedTime(last).Ticks);
                last = Stopwatch.GetTimestamp();
            }
            catch (RpcException)
            {
                at = (at + 1) % _managers.Length;
            }

            await Task.Delay(10);
        }
    }
}
