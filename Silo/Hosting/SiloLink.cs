using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using SwarmOrleans.Contracts;
using SwarmOrleans.Raft.Transport;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>
/// Carries the connections between silos through the managers' remote APIs: a manager has one open port, at whatever address others dial it. The endpoint in a
/// silo's address is its name among silos; nothing listens there.
/// </summary>
public sealed class SiloLink(ISwarmStore store) : IConnectionListenerFactory
{
    /// <summary>ALPN protocol id of the traffic between silos.</summary>
    public const string Protocol = "orleans";

    private volatile RaftListener? _listener;

    /// <summary>Where the manager with that advertised address is dialed.</summary>
    public Func<string, EndPoint> Resolve { get; init; } = IPEndPoint.Parse;

    /// <summary>Serves one connection of another silo until it ends. A Kestrel connection delegate.</summary>
    public Task HandleAsync(ConnectionContext connection) => _listener?.HandleAsync(connection) ?? Task.CompletedTask;

    /// <inheritdoc />
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new(_listener = new RaftListener(endpoint));

    /// <summary>Ends the silo's connections that have come in, and lets in no new one until another silo listens.</summary>
    public async Task CutAsync()
    {
        if (_listener is { } listener)
        {
            await listener.DisposeAsync();
        }
    }

    /// <summary>
    /// The endpoint of this manager's next silo: that of its former silo, which Orleans then knows to be dead. With another endpoint the new silo would wait for an
    /// answer from the former one. A manager's first silo gets one that no other silo has had.
    /// </summary>
    public IPEndPoint NewEndPoint(IPAddress advertised)
    {
        if (FormerSilo() is { } former && !HasSiloFromFuture())
        {
            return former.Endpoint;
        }

        while (true)
        {
            var endPoint = new IPEndPoint(advertised, Random.Shared.Next(IPEndPoint.MinPort + 1, IPEndPoint.MaxPort + 1));
            if (Find(endPoint) is null)
            {
                return endPoint;
            }
        }
    }

    /// <summary>
    /// True if a former silo was started by a clock that was ahead. Orleans numbers the silos of an endpoint by their
    /// start time, and would stop the next one there as outdated.
    /// </summary>
    internal bool HasSiloFromFuture() => FormerSilo()?.Generation > SiloAddress.AllocateNewGeneration();

    private SiloAddress? FormerSilo() => store.Current.All<SiloMember>()
        .Where(s => s.SiloName == store.ManagerId)
        .Select(s => SiloAddress.FromParsableString(s.Id))
        .MaxBy(s => s.Generation);

    /// <summary>Makes Orleans use this link instead of ports of its own.</summary>
    public void AddTo(IServiceCollection services)
    {
        foreach (var known in services.Where(s => s.IsKeyedService).ToList())
        {
            if (known.ServiceType == typeof(IConnectionListenerFactory))
            {
                services.Remove(known);
                services.AddKeyedSingleton<IConnectionListenerFactory>(known.ServiceKey, this);
            }
            else if (known.ServiceType == typeof(IConnectionFactory) && known.KeyedImplementationFactory is { } create)
            {
                services.Remove(known);
                services.AddKeyedSingleton<IConnectionFactory>(
                    known.ServiceKey, (provider, key) => new Dialler((IConnectionFactory)create(provider, key), RemoteApiOf));
            }
        }
    }

    private EndPoint RemoteApiOf(EndPoint silo) =>
        Find(silo) is { } member && store.Current.Find<Manager>(member.SiloName) is { } manager
            ? Resolve(manager.Addr)
            : throw new ConnectionAbortedException($"no manager has the silo {silo}");

    private SiloMember? Find(EndPoint silo) =>
        store.Current.All<SiloMember>().FirstOrDefault(s => SiloAddress.FromParsableString(s.Id).Endpoint.Equals(silo));

    private sealed class Dialler(IConnectionFactory sockets, Func<EndPoint, EndPoint> addressOf) : IConnectionFactory
    {
        public async ValueTask<ConnectionContext> ConnectAsync(
            EndPoint endpoint, CancellationToken cancellationToken = default)
        {
            var address = addressOf(endpoint);
            if (address is DnsEndPoint name)
            {
                // Orleans dials only IP addresses, and not each of a name's need answer.
                using var socket = await ParallelConnect.ConnectAsync(name, cancellationToken);
                var ip = ((IPEndPoint)socket.RemoteEndPoint!).Address;
                address = new IPEndPoint(ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4() : ip, name.Port);
            }

            return await sockets.ConnectAsync(address, cancellationToken);
        }
    }
}
