using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Probes the nodes that hold this node's backends (NET-16). Thread-safe.</summary>
internal sealed partial class PeerMonitor
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    // With more hops in use, they are read less often than in every round.
    private const int HopsReadPerRound = 128;

    private readonly OverlayState _state;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly LinkStates _links;
    private readonly AsyncSignal _followed = new();
    private readonly Lock _lock = new();
    private RouterConfig? _router;
    private IProbeSocket? _socket;
    private List<string> _usedHops = [];
    private int _roundsUntilRead;

    public PeerMonitor(OverlayState state, TimeProvider time, ILogger logger)
    {
        _state = state;
        _time = time;
        _logger = logger;
        _links = new LinkStates(OnChanged);
    }

    /// <summary>Takes the links of a router that has just been configured.</summary>
    /// <param name="router">Null if there is none.</param>
    /// <param name="change">Its last change; null if that is unknown.</param>
    public void Follow(RouterConfig? router, RouterChange? change)
    {
        lock (_lock)
        {
            var changes = router == _router && change is not null ? change.Links : Compare(router);
            _router = router;
            foreach (var link in changes.Select(c => c.Old).OfType<PeerLink>())
            {
                _links.Remove(link);
            }

            foreach (var link in changes.Select(c => c.New).OfType<PeerLink>())
            {
                _links.Add(link);
                _followed.Set();
            }
        }
    }

    /// <inheritdoc cref="LinkStates.NoteWithdrawn"/>
    public void NoteWithdrawn(uint number)
    {
        lock (_lock)
        {
            _links.NoteWithdrawn(number);
        }
    }

    public List<PeerLink> ListSuspected()
    {
        lock (_lock)
        {
            return [.. _links.Suspected];
        }
    }

    /// <summary>Runs until cancelled.</summary>
    /// <param name="findSocket">Returns null while the router is being repaired.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task RunAsync(Func<IProbeSocket?> findSocket, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (!HasLinks())
            {
                await _followed.WaitAsync(cancellationToken);
            }

            if (findSocket() is { } socket)
            {
                RunRound(socket);
            }

            await Task.Delay(Interval, _time, cancellationToken);
        }
    }

    private bool HasLinks()
    {
        lock (_lock)
        {
            return _links.Count > 0;
        }
    }

    private List<Changed<string, PeerLink>> Compare(RouterConfig? router)
    {
        var known = new Claims<string, PeerLink>();
        foreach (var link in _links.Links)
        {
            known.Count(link.Hop, link, 1);
        }

        return (router?.Links ?? new Claims<string, PeerLink>()).ChangesFrom(known);
    }

    // The replies wait in the kernel until the next round, so a process that has not run misses none.
    private void RunRound(IProbeSocket socket)
    {
        var nodes = _state.NodeCount;
        var replies = socket.TakeReplies();
        if (!LinkStates.ProbesIdleLinks(nodes) && --_roundsUntilRead < 0)
        {
            _usedHops = socket.ReadUsedHops();
            _roundsUntilRead = _usedHops.Count / HopsReadPerRound;
        }

        List<string> hops;
        lock (_lock)
        {
            if (socket != _socket)
            {
                _socket = socket;
                foreach (var link in _links.Links)
                {
                    _links.NoteUnsent(link.Hop);
                }
            }

            foreach (var (hop, isWithdrawn) in replies)
            {
                _links.NoteReply(hop, isWithdrawn);
            }

            hops = _links.NextRound(nodes, _usedHops);
        }

        foreach (var hop in hops.Where(hop => !socket.TrySend(hop)))
        {
            lock (_lock)
            {
                _links.NoteUnsent(hop);
            }
        }
    }

    private void OnChanged(PeerLink link, Avoidance avoidance)
    {
        _state.Avoid(link, avoidance);
        if (avoidance == Avoidance.Suspected)
        {
            LogSuspected(_logger, link.Endpoint);
        }
        else if (avoidance == Avoidance.Withdrawn)
        {
            LogWithdrawn(_logger, link.Endpoint);
        }
        else if (_links.Contains(link))
        {
            LogRecovered(_logger, link.Endpoint);
        }
    }

    [LoggerMessage(6310, LogLevel.Warning, "the node at {Endpoint} does not answer probes: avoiding its backends")]
    private static partial void LogSuspected(ILogger logger, string endpoint);

    [LoggerMessage(6311, LogLevel.Information, "the node at {Endpoint} has withdrawn its backends")]
    private static partial void LogWithdrawn(ILogger logger, string endpoint);

    [LoggerMessage(6312, LogLevel.Information, "using the backends of the node at {Endpoint} again")]
    private static partial void LogRecovered(ILogger logger, string endpoint);
}
