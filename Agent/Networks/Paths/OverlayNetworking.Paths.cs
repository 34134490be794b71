using System.Net.Sockets;
using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Agent.Networks;

/// <content>The search for paths to other nodes, and their test after a join.</content>
public sealed partial class OverlayNetworking
{
    private static readonly TimeSpan PathTimeout = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan PathPollInterval = TimeSpan.FromMilliseconds(100);

    private readonly AsyncSignal _pathsWake = new();
    private ByteString _pathKey = ByteString.Empty;
    private DataPathFinder? _paths;

    /// <summary>Waits a while for paths to all nodes that are up, and returns warnings about them.</summary>
    /// <param name="encryptsNetworks">The swarm needs WireGuard for its networks.</param>
    public async Task<IReadOnlyList<string>> TestPathsAsync(bool encryptsNetworks)
    {
        if (Refusal.Length > 0)
        {
            return [];
        }

        await UntilAsync(() => _state.Self is not null, _life.Token);
        if (_state.Self is not { } self)
        {
            return ["the paths to other nodes were not tested; run \"swarmctl doctor\""];
        }

        var isEncrypted = self.TrafficPhase >= TrafficPhase.Sending;
        var usesTunnels = (isEncrypted || encryptsNetworks) && !self.EncryptionKey.IsEmpty;
        var warnings = isEncrypted ? [] : await FailingPathsAsync(isTunnel: false, _life.Token);
        if (usesTunnels)
        {
            warnings.AddRange(await FailingPathsAsync(isTunnel: true, _life.Token));
        }

        foreach (var peer in LivePeers())
        {
            if (isEncrypted && peer.EncryptionKey.IsEmpty)
            {
                warnings.Add($"{peer.Hostname} lacks WireGuard, so this node cannot reach its tasks");
            }
        }

        var untested = LivePeers().Count(peer => !peer.FindsPaths());
        if (untested > 0)
        {
            warnings.Add($"{untested} of the paths cannot be tested before all nodes are upgraded");
        }

        return warnings;
    }

    /// <summary>A public address to which this node sends plain VXLAN; null if there is none.</summary>
    public string? FindPublicPath() => _state.ListPeers()
        .Select(peer => peer.PathOf(isTunnel: false).Target()?.Address.ToString())
        .FirstOrDefault(AddressScope.IsPublic);

    private List<NetworkNode> LivePeers() => _state.ListPeers().FindAll(peer => !peer.IsDown);

    private async Task<List<string>> FailingPathsAsync(bool isTunnel, CancellationToken cancellationToken)
    {
        await UntilAsync(() => States().All(state => state?.Works == true), cancellationToken);
        return [.. States().Where(state => state?.Works == false).Select(state => state!.DescribeFailure())];

        IEnumerable<PathState?> States() => LivePeers()
            .Where(peer => peer.FindsPaths() && !(isTunnel && peer.EncryptionKey.IsEmpty))
            .Select(peer => _paths?.StateOf(peer.Number, isTunnel));
    }

    private async Task<bool> UntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        var begin = Time.GetTimestamp();
        while (!condition())
        {
            if (Time.GetElapsedTime(begin) > PathTimeout)
            {
                return false;
            }

            await Task.Delay(PathPollInterval, Time, cancellationToken);
        }

        return true;
    }

    // The key is set before the first await, and so before the first offer.
    private async Task FindPathsAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var socket = new PathSocket(_pathsWake.Set);
            using var key = PathKey.Open(Files.PathKey);
            _pathKey = key.Public;
            _paths = new DataPathFinder(_state, key, socket, Time, _options.Logger)
            {
                OnPeerAddress = _options.OnPeerAddress,
            };
            await _paths.RunAsync(_pathsWake, cancellationToken);
        }
        catch (SocketException e)
        {
            _hostProblem = $"cannot open a raw socket for path probes: {e.Message}";
            LogRefusal(_options.Logger, _hostProblem);
        }
    }
}
