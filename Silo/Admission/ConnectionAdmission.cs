using System.Net;
using Microsoft.AspNetCore.Connections;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Admission;

/// <summary>Connection middleware around TLS that sends everyone except other managers through a <see cref="HandshakeGate"/>.</summary>
public sealed class ConnectionAdmission(ISwarmStore store, TimeProvider time)
{
    private const int SlotsPerCore = 8;
    private const int MaxWaiting = 8192;
    private static readonly TimeSpan HelloTimeout = TimeSpan.FromSeconds(10);

    private readonly HandshakeGate _gate = new(SlotsPerCore * Environment.ProcessorCount, MaxWaiting, time);

    internal ConnectionDelegate BeforeTls(ConnectionDelegate next) => async connection =>
    {
        if (IsManager(store.Current.All<Manager>(), connection.RemoteEndPoint))
        {
            await next(connection);
        }
        else if (await HasSpokenAsync(connection) && await _gate.EnterAsync() is { } slot)
        {
            using (slot)
            {
                connection.Items[this] = slot;
                await next(connection);
            }
        }
    };

    internal ConnectionDelegate AfterTls(ConnectionDelegate next) => connection =>
    {
        if (connection.Items.Remove(this, out var slot))
        {
            ((IDisposable)slot!).Dispose();
        }

        return next(connection);
    };

    /// <summary>Whether a connection comes from a manager's address. Loopback says nothing about the caller.</summary>
    internal static bool IsManager(IEnumerable<Manager> managers, EndPoint? remote) =>
        remote is IPEndPoint { Address: var address } && !IPAddress.IsLoopback(address)
        && managers.Any(m => IPEndPoint.TryParse(m.Addr, out var known) && known.Address.MapToIPv6().Equals(address.MapToIPv6()));

    // Port scanners and TCP health checks take no slot.
    private async Task<bool> HasSpokenAsync(ConnectionContext connection)
    {
        using var timeout = new CancellationTokenSource(HelloTimeout, time);
        try
        {
            var read = await connection.Transport.Input.ReadAsync(timeout.Token);
            connection.Transport.Input.AdvanceTo(read.Buffer.Start);
            return !read.IsCompleted;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return false;
        }
    }
}
