using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <content>The node's part in switching the encryption of traffic (NET-20).</content>
public sealed partial class OverlayNetworking
{
    // WireGuard repeats a lost handshake after five seconds.
    private const int HandshakeAttempts = 6;
    private const int MaxReported = 10;

    /// <summary>Whether the swarm encrypts all traffic between nodes.</summary>
    public bool EncryptsTraffic => _state.Self?.TrafficPhase >= TrafficPhase.Sending;

    /// <summary>Whether this host can create a WireGuard device.</summary>
    public static async Task<bool> HasWireGuardAsync()
    {
        var directory = Directory.CreateTempSubdirectory();
        try
        {
            var file = Path.Combine(directory.FullName, "key");
            return !(await EncryptionKey.FindAsync(file, new Shell(file), NullLogger.Instance)).IsEmpty;
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    /// <summary>Confirms a phase to the leader, and tests the paths that the next one needs.</summary>
    public async Task<TrafficReport> CheckTrafficAsync(TrafficCheck check, CancellationToken cancellationToken)
    {
        var report = new TrafficReport();
        if (!await UntilAsync(() => ObstacleTo(check.Phase).Length == 0, cancellationToken))
        {
            report.Error = ObstacleTo(check.Phase);
        }
        else if (check.TestsPlainPaths)
        {
            report.Warnings.AddRange((await FailingPathsAsync(isTunnel: false, cancellationToken)).Take(MaxReported));
        }
        else if (check.TestsTunnels && LivePeers().Count > 0)
        {
            await TestTunnelsAsync(report, cancellationToken);
        }

        return report;
    }

    private string ObstacleTo(TrafficPhase phase)
    {
        if (Volatile.Read(ref _last).Failure is { Length: > 0 } failure)
        {
            return failure;
        }

        if (_storage.AppliedPhase != phase)
        {
            return "it has not received the setting";
        }

        // After a reboot, it would send cleartext until it reaches a manager.
        if (phase != TrafficPhase.Off && _storage.DurablePhase != phase)
        {
            _state.Invalidate();
            return "it cannot write the setting to its disk";
        }

        return "";
    }

    private async Task TestTunnelsAsync(TrafficReport report, CancellationToken cancellationToken)
    {
        using var router = NetworkNamespace.TryOpen(HostNames.RouterPath);
        if (router is null || _router.Applied?.Self is not { IsEncrypting: true } self || _state.Self is not { } node)
        {
            report.Error = "it has no WireGuard device";
            return;
        }

        using var echoes = new LinkProbe(new EchoPeerSocket(router), Time);
        var results = await Task.WhenAll(LivePeers().Select(TestAsync));
        report.Failures.AddRange(results.Select(result => result.Failure).OfType<string>().Take(MaxReported));
        report.Warnings.AddRange(results.Select(result => result.Warning).OfType<string>().Take(MaxReported));

        async Task<(string? Failure, string? Warning)> TestAsync(NetworkNode peer)
        {
            var tunnel = new Way();
            for (var attempt = 0; attempt < HandshakeAttempts; attempt++)
            {
                tunnel = new Way();
                await echoes.MeasureAsync(Mesh.EncryptedHop(peer.Number), self.TunnelMtu, tunnel, cancellationToken);
                if (tunnel is { Problem: "", LosesLongRequests: false })
                {
                    return default;
                }
            }

            var plain = new Way();
            await echoes.MeasureAsync(Mesh.Hop(peer.Number), self.Mtu, plain, cancellationToken);
            var state = _paths?.StateOf(peer.Number, isTunnel: true) ?? new PathState(new(node, peer, IsTunnel: true));
            var pair = $"between {node.Hostname} and {peer.Hostname}";
            var text = state.Works ? $"the WireGuard handshake {pair} fails" : state.DescribeFailure();
            if (tunnel.LosesLongRequests)
            {
                text = $"full-size WireGuard packets are dropped {pair}; set their interfaces to the path MTU";
            }

            var isNoWorse = plain.Problem.Length > 0 || (plain.LosesLongRequests && tunnel.LosesLongRequests);
            return isNoWorse ? (null, text) : (text, null);
        }
    }
}
