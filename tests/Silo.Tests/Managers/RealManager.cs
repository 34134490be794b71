using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Silo;
using SwarmOrleans.Silo.Hosting;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Managers;

/// <summary>The one manager of a cluster, a new one unless it is told otherwise, with all of the production's, listening on loopback.</summary>
public sealed class RealManager : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("manager-").FullName;
    private StateDirectory? _state;
    private ManagerHost? _host;

    public RootCa Root { get; private set; } = null!;

    public SecurityConfig Security { get; private set; } = null!;

    public string Address { get; private set; } = "";

    /// <summary>host:port that it tells others to dial; null for the one where it listens.</summary>
    public string? Advertised { get; init; }

    /// <summary>A stored state to go on with; null for a new cluster.</summary>
    public StoredState? Former { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public string ControlSocket => Path.Combine(_directory, "s");

    public ISwarmStore Store => _host!.Store;

    public Cluster Cluster => Store.Current.Cluster!;

    public async ValueTask InitializeAsync()
    {
        Former?.ExtractTo(_directory);
        _state = StateDirectory.Open(_directory);
        if (Former is null)
        {
            Root = ClusterBootstrap.CreateIdentity(_state, false, RandomIdSource.Secure, new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddDays(-1)));
        }

        Security = new SecurityConfig(_state.LoadIdentity(Time.GetUtcNow()));
        var endPoint = FreeEndPoint();
        Address = endPoint.ToString();
        _host = await ManagerHost.StartAsync(
            new ManagerOptions
            {
                State = _state,
                Security = Security,
                ListenRemoteApi = endPoint,
                AdvertiseRemoteApi = Advertised is null ? endPoint : IPEndPoint.Parse(Advertised),
                ControlSocket = ControlSocket,
                Hostname = "m1",
                NewCluster = Root,
                TimeProvider = Time,
                LoggerFactory = NullLoggerFactory.Instance,
            },
            CancellationToken.None);

        // The first call takes long: everything is compiled for it.
        using var channel = Open(null);
        await new CA.CAClient(channel).GetRootCACertificateAsync(new GetRootCACertificateRequest());
    }

    public async ValueTask DisposeAsync()
    {
        if (_host is not null)
        {
            await _host.DisposeAsync();
        }

        _state?.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    /// <summary>A certificate that this cluster's authority, or another, has issued.</summary>
    public NodeIdentity Issue(string nodeId, NodeRole role, string? clusterId = null, RootCa? root = null, bool isExpired = false)
    {
        var now = TimeProvider.System.GetUtcNow().AddHours(isExpired ? -2 : 0);
        var validity = isExpired ? RootCa.MinNodeValidity : RootCa.DefaultNodeValidity;
        var csr = CertificateSigningRequest.Create();
        var pem = (root ?? Root).Issue(csr.CsrPem, nodeId, role, clusterId ?? Security.Current.Self.ClusterId, validity, now);
        return NodeIdentity.Create(pem, csr.KeyPem, (root ?? Root).CertificatePem, now);
    }

    /// <summary>A channel that shows that certificate, or none. It trusts whoever answers.</summary>
    public GrpcChannel Open(NodeIdentity? identity)
    {
        var handler = new SocketsHttpHandler();
#pragma warning disable CA5359 // What the manager makes of the client is looked at here, not the other way round.
        handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, _) => true;
#pragma warning restore CA5359
        if (identity is not null)
        {
            handler.SslOptions.ClientCertificateContext =
                System.Net.Security.SslStreamCertificateContext.Create(identity.Certificate, identity.Chain, offline: true);
        }

        return GrpcChannel.ForAddress($"https://{Address}", new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true });
    }

    private static IPEndPoint FreeEndPoint()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return (IPEndPoint)socket.LocalEndPoint!;
    }
}
