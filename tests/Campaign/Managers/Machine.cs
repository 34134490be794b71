using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Campaign.Managers;

/// <summary>A manager's host, and the supervisor that restarts its swarmd, as systemd would.</summary>
internal sealed class Machine : IAsyncDisposable
{
    private static readonly TimeSpan SupervisionInterval = TimeSpan.FromSeconds(1);

    private readonly PeriodicTimer _timer = new(SupervisionInterval);
    private readonly SemaphoreSlim _turn = new(1);
    private readonly Task _supervising;
    private bool _isDown;

    public Machine(Host host)
    {
        Host = host;
        _supervising = SuperviseAsync();
    }

    public Host Host { get; }

    public string Name => Host.Name;

    public Disk Disk => Host.Disk;

    /// <summary>Where other managers reach it.</summary>
    public string Address => Host.Swarmd.Address;

    /// <summary>How often it ended without being killed.</summary>
    public int Failures { get; private set; }

    /// <summary>How often it became the leader.</summary>
    public int Elections => Process.Log.AsSpan().Count("became the Raft leader in term");

    private HostProcess Process => Host.Swarmd.Process;

    /// <summary>Starts swarmd, and first the host if it is off.</summary>
    public Task StartAsync() => InTurnAsync(() =>
    {
        _isDown = false;
        return Host.IsOn ? Host.Swarmd.StartAsync() : Host.PowerOnAsync();
    });

    /// <summary>kill -9; it stays down until <see cref="StartAsync"/>.</summary>
    public Task KillAsync() => TakeDownAsync(Process.KillAsync);

    /// <summary>It stays off until <see cref="StartAsync"/>.</summary>
    public Task PowerOffAsync() => TakeDownAsync(Host.PowerOffAsync);

    public Task SuspendAsync() => SignalAsync("STOP");

    public Task ResumeAsync() => SignalAsync("CONT");

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _supervising;
        _turn.Dispose();
    }

    private Task TakeDownAsync(Func<Task> end) => InTurnAsync(() =>
    {
        _isDown = true;
        return end();
    });

    private Task SignalAsync(string signal) => InTurnAsync(() => Process.SignalAsync(signal));

    private async Task SuperviseAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            await InTurnAsync(RestartIfEndedAsync);
        }
    }

    private async Task RestartIfEndedAsync()
    {
        if (!_isDown && !Process.IsRunning)
        {
            Failures++;
            await Host.Swarmd.StartAsync();
        }
    }

    private async Task InTurnAsync(Func<Task> action)
    {
        await _turn.WaitAsync();
        try
        {
            await action();
        }
        finally
        {
            _turn.Release();
        }
    }
}
