using Microsoft.AspNetCore.Builder;

namespace SwarmOrleans.Proxy;

/// <summary>Kestrel on its ports, and how it ends.</summary>
internal sealed class RunningServer(ProxyState state, Listeners listeners, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _deadline = new(Timeout.InfiniteTimeSpan, time);

    public WebApplication Application { get; } = ProxyServer.Create(state, listeners, time);

    public PortHandover Handover { get; } = new(listeners);

    /// <summary>Requests in flight have only the usual time, even if a successor serves the ports.</summary>
    public void Hurry() => _deadline.CancelAfter(ProxyLimits.ShutdownTimeout);

    /// <summary>Accepts no more connections, and waits for the requests in flight.</summary>
    public async Task StopAsync()
    {
        Handover.Close();
        if (Handover.IsTaken)
        {
            await LetClientsMoveAsync();
        }
        else
        {
            Hurry();
        }

        await Application.StopAsync(_deadline.Token);
    }

    // Kestrel would close an idle connection at once, and with it a request that is on its way.
    private async Task LetClientsMoveAsync()
    {
        state.IsClosing = true;
        var start = time.GetTimestamp();
        do
        {
            await Task.Delay(PollInterval, time);
        }
        while (listeners.Connections > 0 && time.GetElapsedTime(start) < ProxyLimits.ClosingTimeout);
    }
}
