using System.Globalization;
using SwarmOrleans.Campaign.Managers;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Campaign.Faults;

/// <summary>Managers' disks stall again and again: a write takes up to <paramref name="stall"/>, or a little longer where the machine has much to do.</summary>
/// <param name="machines">Whose.</param>
/// <param name="stall">How long nothing is written.</param>
/// <param name="pause">How long it is written in between.</param>
internal sealed class SlowDisk(IReadOnlyList<Machine> machines, TimeSpan stall, TimeSpan pause) : IFault
{
    private readonly CancellationTokenSource _end = new();
    private readonly Lock _lock = new();
    private readonly List<TimeSpan> _stalls = [];
    private Task _stalling = Task.CompletedTask;

    /// <summary>How long each stall was.</summary>
    public IReadOnlyList<TimeSpan> Stalls
    {
        get
        {
            lock (_lock)
            {
                return [.. _stalls];
            }
        }
    }

    public Task BeginAsync()
    {
        _stalling = Task.WhenAll(machines.Select(m => Task.Factory.StartNew(
            () => StallAgainAndAgain(m.Disk), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        return Task.CompletedTask;
    }

    public async Task EndAsync()
    {
        await _end.CancelAsync();
        await _stalling;
        _end.Dispose();
    }

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"disk stalls for {stall.TotalMilliseconds:F0} ms every {(stall + pause).TotalMilliseconds:F0} ms {Named.List(machines)}");

    private void StallAgainAndAgain(Disk disk)
    {
        do
        {
            var begin = TimeProvider.System.GetTimestamp();
            disk.Stall();
            _end.Token.WaitHandle.WaitOne(stall);
            disk.Resume();
            lock (_lock)
            {
                _stalls.Add(TimeProvider.System.GetElapsedTime(begin));
            }
        }
        while (!_end.Token.WaitHandle.WaitOne(pause));
    }
}
