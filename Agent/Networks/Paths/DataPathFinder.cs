using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Keeps a search for each peer and port, and gives the router the paths that they choose (NET-19).</summary>
internal sealed partial class DataPathFinder(
    OverlayState state, PathKey key, IPathSocket socket, TimeProvider time, ILogger logger)
{
    private const int MaxPacketsPerStep = 8192;

    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan IntervalPerNode = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan PausePerSearch = TimeSpan.FromMicroseconds(100);

    private readonly long _start = time.GetTimestamp();
    private readonly ConcurrentDictionary<(uint Number, bool IsTunnel), PathState> _states = [];
    private Dictionary<(uint Number, bool IsTunnel), DataPathSearch> _searches = [];
    private long _nodesVersion = -1;

    /// <inheritdoc cref="OverlayOptions.OnPeerAddress" />
    public Action<string, IPAddress>? OnPeerAddress { get; init; }

    /// <summary>Null for a path that is not probed. Thread-safe.</summary>
    public PathState? StateOf(uint number, bool isTunnel) => _states.GetValueOrDefault((number, isTunnel));

    /// <param name="wake">Set when a packet has arrived, or a node has changed.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task RunAsync(AsyncSignal wake, CancellationToken cancellationToken)
    {
        while (true)
        {
            var wait = TimeSpan.FromSeconds(1);
            try
            {
                wait = Step();
            }
            catch (IOException e)
            {
                LogFailure(logger, e.Message);
            }

            await Task.Delay(MinPause + (PausePerSearch * _searches.Count), time, cancellationToken);
            await wake.WaitAsync(wait, time, cancellationToken);
        }
    }

    /// <returns>The time until the next step, unless something happens.</returns>
    public TimeSpan Step()
    {
        var now = time.GetElapsedTime(_start);
        FollowNodes();
        for (var i = 0; i < MaxPacketsPerStep && socket.Take() is { } packet; i++)
        {
            if (DataPathProbe.Parse(packet.Payload) is { } probe)
            {
                _searches.GetValueOrDefault((probe.Sender, probe.IsTunnel))?.Receive(probe, packet, now);
            }
        }

        var next = now + TimeSpan.FromHours(1);
        foreach (var (id, search) in _searches)
        {
            Use(search.Rules, search.Choose(now));
            var due = search.Step(now);
            next = due < next ? due : next;
            _states[id] = search.Describe(now);
        }

        return next - now;
    }

    private static bool IsProbed(NetworkNode self, NetworkNode peer, bool isTunnel) => isTunnel
        ? !self.EncryptionKey.IsEmpty && !peer.EncryptionKey.IsEmpty
        : self.TrafficPhase != TrafficPhase.On;

    private void Use(PathRules rules, NodePath path)
    {
        if (path.Equals(rules.Current) || !state.SetPath(rules.Peer, rules.IsTunnel, path))
        {
            return;
        }

        if (path.Endpoint != rules.Current.Endpoint)
        {
            LogPath(logger, rules.Peer.Hostname, path.Endpoint);
            if (path.Target() is { } target)
            {
                OnPeerAddress?.Invoke(rules.Peer.Id, target.Address);
            }
        }
    }

    private void FollowNodes()
    {
        var version = state.Read((items, _) => items.NodesVersion);
        if (version == _nodesVersion || state.Self is not { } self)
        {
            return;
        }

        _nodesVersion = version;
        var peers = state.ListPeers().FindAll(NodePaths.FindsPaths);
        var interval = IntervalPerNode * peers.Count;
        var earlier = _searches;
        _searches = [];
        foreach (var peer in peers)
        {
            foreach (var isTunnel in (bool[])[false, true])
            {
                var id = (peer.Number, isTunnel);
                var rules = new PathRules(self, peer, isTunnel);
                if (IsProbed(self, peer, isTunnel) && Continue(earlier.GetValueOrDefault(id), rules) is { } search)
                {
                    search.Interval = interval > MinInterval ? interval : MinInterval;
                    _searches[id] = search;
                }
            }
        }

        foreach (var id in earlier.Keys.Where(id => !_searches.ContainsKey(id)))
        {
            _states.TryRemove(id, out _);
        }
    }

    private DataPathSearch? Continue(DataPathSearch? earlier, PathRules rules)
    {
        if (earlier?.Rules.Peer.PathKey == rules.Peer.PathKey)
        {
            earlier.Follow(rules.Self, rules.Peer);
            return earlier;
        }

        return key.SharedWith(rules.Peer.PathKey) is { } shared ? new DataPathSearch(rules, shared, socket) : null;
    }

    [LoggerMessage(6320, LogLevel.Information, "reaching node {Node} at {Endpoint}")]
    private static partial void LogPath(ILogger logger, string node, string endpoint);

    [LoggerMessage(6321, LogLevel.Warning, "cannot probe the paths to other nodes: {Reason}")]
    private static partial void LogFailure(ILogger logger, string reason);
}
