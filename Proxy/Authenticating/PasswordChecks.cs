using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Proxy.Authenticating;

/// <summary>
/// Runs bcrypt for one request at a time. Clients take turns, so one that guesses does not lock out the others.
/// </summary>
internal sealed class PasswordChecks(TimeProvider time) : IDisposable
{
    private const int Lanes = 1024;

    // Wrong passwords get at most a quarter of one core.
    private const int RestFactor = 3;

    // A check that seems to take over a third of this has met a stall of the machine.
    private static readonly TimeSpan MaxRest = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _turn = new(1);
    private readonly SemaphoreSlim[] _lanes = [.. Enumerable.Range(0, Lanes).Select(_ => new SemaphoreSlim(1))];

    /// <summary>Whether the password is right; null if its turn has not come in time.</summary>
    public async Task<bool?> VerifyAsync(
        PasswordTable table, BasicCredentials credentials, IPAddress client, CancellationToken aborted)
    {
        using var timeout = new CancellationTokenSource(ProxyLimits.AuthenticationTimeout, time);
        await using var link = aborted.Register(timeout.Cancel);
        var lane = _lanes[(uint)HashCode.Combine(table, NetworkOf(client)) % Lanes];
        try
        {
            await lane.WaitAsync(timeout.Token);
            try
            {
                // A browser sends the same password with many requests at once.
                return table.IsProven(credentials) || await VerifyInTurnAsync(table, credentials, timeout.Token);
            }
            finally
            {
                lane.Release();
            }
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    public void Dispose() => _turn.Dispose();

    // One IPv6 client has a whole /64.
    private static long NetworkOf(IPAddress client) => client.AddressFamily == AddressFamily.InterNetworkV6
        ? BitConverter.ToInt64(client.GetAddressBytes())
        : client.GetHashCode();

    private async Task<bool> VerifyInTurnAsync(
        PasswordTable table, BasicCredentials credentials, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            // On a small machine, TLS handshakes need the pool's only thread.
            var start = time.GetTimestamp();
            var isRight = await Task.Factory.StartNew(
                () => table.Verify(credentials),
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default);
            if (!isRight)
            {
                var rest = time.GetElapsedTime(start) * RestFactor;
                await Task.Delay(rest < MaxRest ? rest : MaxRest, time, CancellationToken.None);
            }

            return isRight;
        }
        finally
        {
            _turn.Release();
        }
    }
}
