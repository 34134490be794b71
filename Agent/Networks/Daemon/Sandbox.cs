using System.Net;
using System.Net.Sockets;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The network namespace of a container, while the daemon serves DNS in it.</summary>
internal interface ISandbox
{
    /// <summary>Completes when DNS works.</summary>
    Task Ready { get; }

    /// <summary>False before the engine has created the namespace and after it has removed it.</summary>
    bool Exists { get; }

    Task SetMtuAsync(string address, int mtu);

    /// <summary>Hands DNS back to the engine and releases the namespace.</summary>
    Task CloseAsync();
}

/// <summary>Serves DNS inside one container, in front of the engine's resolver.</summary>
internal sealed class Sandbox : ISandbox, IDnsSource
{
    private const int PreferredPort = 61053;

    private static readonly IPAddress Address = IPAddress.Parse(EndpointScripts.DnsAddress);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2), CreationTimeout = TimeSpan.FromMinutes(2);

    // The engine tries up to three upstream servers for four seconds each.
    private static readonly TimeSpan ForwardTimeout = TimeSpan.FromSeconds(13);

    private readonly string _key, _keyAtEngine;
    private readonly Func<DnsQuestion, Task<string[]?>> _find;
    private readonly IShell _shell;
    private readonly TimeProvider _time;
    private volatile bool _isClosed;
    private NetworkNamespace? _namespace;
    private DnsServer? _server;

    public Sandbox(DriverEndpoint endpoint, Func<DnsQuestion, Task<string[]?>> find, IShell shell, TimeProvider time)
    {
        (_key, _find, _shell, _time) = (endpoint.SandboxKey, find, shell, time);

        // The engine may have its own mount namespace. /var/run is an absolute link, which would lead back into ours.
        _keyAtEngine = $"/proc/{endpoint.EngineProcess}/root{(_key.StartsWith("/var/run/", StringComparison.Ordinal) ? _key["/var".Length..] : _key)}";
        Ready = Task.Run(StartAsync);
    }

    public Task Ready { get; }

    public bool Exists => File.Exists(_key) || File.Exists(_keyAtEngine);

    public Task SetMtuAsync(string address, int mtu) => _shell.RunAsync(EndpointScripts.SetMtu(_namespace!.Path, address, mtu), CancellationToken.None);

    public async Task CloseAsync()
    {
        _isClosed = true;
        await Task.WhenAny(Ready);
        using var space = _namespace;
        using var server = _server;
        if (Ready.IsCompletedSuccessfully)
        {
            await BlockingCall.RunAsync(() => NftTable.Remove(space!, DnsRedirect.Table));
        }
    }

    public Task<string[]?> FindAsync(DnsQuestion question, IPAddress client) => _find(question);

    public Task<byte[]?> ForwardAsync(byte[] query, IPAddress client, SocketType transport) =>
        DnsTransport.QueryAsync(_namespace!.Bind(transport, new IPEndPoint(Address, 0)), DnsTransport.EngineResolver, query, ForwardTimeout, _time);

    // Engines before 28 create the namespace after Join, shortly before the container's process starts.
    private async Task StartAsync()
    {
        var begin = _time.GetTimestamp();
        while ((_namespace = NetworkNamespace.TryOpen(_key) ?? NetworkNamespace.TryOpen(_keyAtEngine)) is null)
        {
            if (_isClosed || _time.GetElapsedTime(begin) > CreationTimeout)
            {
                throw new NetworkException($"cannot open the container's network namespace {_key}");
            }

            await Task.Delay(PollInterval, _time);
        }

        _server = new DnsServer(Bind(SocketType.Dgram), Bind(SocketType.Stream), this, _time);
        var rules = DnsRedirect.Content(_server.UdpPort, _server.TcpPort);
        await BlockingCall.RunAsync(() => NftTable.Write(_namespace, DnsRedirect.Table, rules));
    }

    // With a fixed port, queries that are retried across a restart still arrive. A running container may have taken it.
    private Socket Bind(SocketType type)
    {
        try
        {
            return _namespace!.Bind(type, new IPEndPoint(Address, PreferredPort));
        }
        catch (NetworkException)
        {
            return _namespace!.Bind(type, new IPEndPoint(Address, 0));
        }
    }
}
