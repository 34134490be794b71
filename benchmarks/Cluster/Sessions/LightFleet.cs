using System.Collections.Concurrent;
using System.Text;
using Google.Protobuf;
using Grpc.Net.Client;
using SwarmOrleans.Benchmarks.ClusterLoad.Processes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Sessions;

/// <summary>Thousands of <see cref="LightAgent"/>s. They share a key, and the connection on which they join.</summary>
/// <param name="managers">Whom they join.</param>
/// <param name="isReleased">
/// They behave as agents of earlier releases: nothing packed or resumed, and fixed timeouts.
/// </param>
internal sealed class LightFleet(ManagerProcesses managers, bool isReleased) : IAsyncDisposable
{
    private const int JoiningAtOnce = 16;

    private readonly CancellationTokenSource _ending = new();
    private readonly ConcurrentQueue<(LightAgent Agent, Task Running)> _agents = [];

    public IReadOnlyList<string> Managers { get; } = managers.Addresses;

    public bool IsReleased => isReleased;

    public FleetCounts Counts { get; } = new();

    /// <summary>How many have a session and their assignments at this moment.</summary>
    public int Sessions => _agents.Count(member => member.Agent.IsConnected);

    /// <summary>Joins agents and waits until each has a session.</summary>
    public async Task JoinAsync(int count)
    {
        using var channel = OpenWithoutCertificate();
        var authority = new NodeCA.NodeCAClient(channel);
        var parallelism = new ParallelOptions { MaxDegreeOfParallelism = JoiningAtOnce };
        await Parallel.ForAsync(0, count, parallelism, async (index, _) =>
        {
            var request = CertificateSigningRequest.Create();
            var certificate = await IssueAsync(authority, request);
            var identity = NodeIdentity.Create(certificate, request.KeyPem, managers.Security.Current.RootPem);
            var agent = new LightAgent(index, this, new SecurityConfig(identity), Describe(index, identity));
            _agents.Enqueue((agent, agent.RunAsync(_ending.Token)));
            await agent.Ready;
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await Task.WhenAll(_agents.Select(member => member.Running));
        _ending.Dispose();
    }

    private static NodeDescription Describe(int index, NodeIdentity identity) => new()
    {
        Hostname = $"agent-{index}",
        Platform = new Platform { Os = "linux", Architecture = "x86_64" },
        Resources = new Resources { NanoCpus = 1_000_000_000_000, MemoryBytes = 1L << 40 },
        Engine = new EngineDescription
        {
            EngineVersion = "instant",
            Plugins = { new PluginDescription { Type = "Network", Name = "overlay" } },
        },
        NetworkOffer = new NetworkOffer
        {
            Address = $"172.16.{index / 250}.{(index % 250) + 1}",
            Port = 4789,
            EncryptionKey = ByteString.CopyFrom($"{index:D32}", Encoding.ASCII),
        },
        TlsInfo = identity.TlsInfo,
        Capabilities = { FrozenCapabilities.Of(allowsExec: true) },
    };

    private GrpcChannel OpenWithoutCertificate()
    {
        var tls = managers.Security.ClientOptions();
        tls.ClientCertificateContext = null;
        return ManagerDialer.Open(Managers[0], new SocketsHttpHandler { SslOptions = tls, UseProxy = false });
    }

    private async Task<byte[]> IssueAsync(NodeCA.NodeCAClient authority, CertificateSigningRequest request)
    {
        var csr = ByteString.CopyFrom(request.CsrPem);
        var issued = await authority.IssueNodeCertificateAsync(
            new IssueNodeCertificateRequest { Csr = csr, Token = managers.WorkerToken });
        var status = await authority.NodeCertificateStatusAsync(
            new NodeCertificateStatusRequest { NodeId = issued.NodeId });
        return status.Status.State == IssuanceStatus.Types.State.Issued
            ? status.Certificate.Certificate_.ToByteArray()
            : throw new InvalidOperationException($"no certificate was issued: {status.Status}");
    }
}
