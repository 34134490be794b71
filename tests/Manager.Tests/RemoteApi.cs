using System.Net;
using Google.Protobuf;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Security;
using SwarmOrleans.Silo;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Hosting;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Silo;

/// <summary>The real remote API of a manager, with TLS and certificates, on a store of its own. Nodes n1 and n2 are in it.</summary>
internal sealed class RemoteApi : IAsyncDisposable, IManagerHealth
{
    private readonly string _directory = Directory.CreateTempSubdirectory("api-").FullName;
    private readonly StateDirectory _state;
    private readonly RootCa _root;
    private readonly WebApplication _api;
    private readonly PeerChannels _peers;
    private readonly List<GrpcChannel> _channels = [];

    public RemoteApi(Action<IServiceCollection>? replaceServices = null)
    {
        (var manager, _root) = Identities.Issue("m1", NodeRole.Manager);
        WorkerToken = JoinToken.Create(_root.CertificatePem);
        _state = StateDirectory.Open(Path.Combine(_directory, "state"));
        Dispatcher = new DispatcherCore(Test.Store, RandomIdSource.Secure, new DispatcherOptions { Random = new Random(1) });
        var any = new IPEndPoint(IPAddress.Loopback, 0);
        var options = new ManagerOptions
        {
            State = _state,
            Security = new SecurityConfig(manager),
            ListenRemoteApi = any,
            AdvertiseRemoteApi = any,
            ControlSocket = ControlSocket,
            Hostname = "m1",
            LoggerFactory = NullLoggerFactory.Instance,
        };
        _peers = new PeerChannels(options.Security);
        _api = ManagerApi.Build(services =>
        {
            services.AddHost(options, new ManagerContext(Store, Store, CancellationToken.None), _peers);
            ManagerHost.AddFeatures(services);
            services.AddSingleton(Dispatcher);
            services.AddSingleton<IManagerHealth>(this);
            replaceServices?.Invoke(services);
        });
    }

    public TestStore Test { get; } = TestStore.Create(managerId: "m1");

    public string ControlSocket => Path.Combine(_directory, "control.sock");

    public SwarmStore Store => Test.Store;

    public DispatcherCore Dispatcher { get; }

    public IServiceProvider Services => _api.Services;

    public Task<GroupHealth> ObserveAsync(CancellationToken cancellationToken) => Task.FromResult(new GroupHealth(null, new HashSet<string>()));

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var cluster = new Cluster
        {
            Id = "cluster1",
            Spec = new ClusterSpec { Annotations = new Annotations { Name = "default" } },
            RootCa = new RootCA
            {
                CaCert = ByteString.CopyFrom(_root.CertificatePem),
                CaKey = ByteString.CopyFrom(_root.KeyPem),
                JoinTokens = new JoinTokens { Worker = WorkerToken, Manager = JoinToken.Create(_root.CertificatePem) },
            },
        };
        await Test.CreateAsync(cluster, NodeOf("n1"), NodeOf("n2"));
        await _api.StartAsync(cancellationToken);
    }

    /// <summary>What a worker joins with.</summary>
    public string WorkerToken { get; }

    /// <summary>host:port of the API.</summary>
    public string Address => new Uri(Url).Authority;

    private string Url =>
        _api.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First(a => a.StartsWith("https", StringComparison.Ordinal));

    /// <summary>A connection as that node.</summary>
    public GrpcChannel Connect(string nodeId, NodeRole role)
    {
        var node = new SecurityConfig(Identities.Issue(nodeId, role, _root).Identity);
        _channels.Add(GrpcChannel.ForAddress(
            Url, new GrpcChannelOptions { HttpHandler = node.CreateHandler(), DisposeHttpClient = true, MaxReceiveMessageSize = null }));
        return _channels[^1];
    }

    /// <summary>A connection as that node, without the gRPC client.</summary>
    public HttpClient CreateHttpClient(string nodeId, NodeRole role)
    {
        var node = new SecurityConfig(Identities.Issue(nodeId, role, _root).Identity);
        return new HttpClient(node.CreateHandler()) { BaseAddress = new Uri(Url) };
    }

    public async ValueTask DisposeAsync()
    {
        _channels.ForEach(c => c.Dispose());
        _peers.Dispose();
        await _api.DisposeAsync();
        await Test.DisposeAsync();
        _state.Dispose();
        _root.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private static Node NodeOf(string id) => new()
    {
        Id = id,
        Role = NodeRole.Worker,
        Spec = new NodeSpec { Availability = NodeSpec.Types.Availability.Active, Membership = NodeSpec.Types.Membership.Accepted },
        Status = new NodeStatus { State = NodeStatus.Types.State.Ready },
        Description = new NodeDescription { Hostname = id, ProtocolLevel = ProtocolLevels.Current },
    };
}
