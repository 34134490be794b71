using System.Net;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Group;

namespace SwarmOrleans.Daemon.Addressing;

/// <summary>Finds a node's own address and its paths to managers, and prepares both for a manager that joins.</summary>
internal sealed partial class NodeAddressing
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private readonly SecurityConfig _security;
    private readonly JoinObstacleFile _obstacle;
    private readonly ILogger _logger;

    public NodeAddressing(NodeOptions options, StateDirectory state, SecurityConfig security, ILoggerFactory loggers)
    {
        _security = security;
        _obstacle = new JoinObstacleFile(state.Path);
        _logger = loggers.CreateLogger<NodeAddressing>();
        Keeper = new AddressKeeper(
            state, () => MachineAddresses.Read(options.ListenRemoteApi.Address), security.Time, _logger);
        Finder = new ManagerPathFinder(security, _logger)
        {
            AnnouncesItself = options.DetectsAddress && security.Current.Self.Role == NodeRole.Manager,
        };
    }

    public AddressKeeper Keeper { get; }

    public ManagerPathFinder Finder { get; }

    /// <summary>Finds paths to the other managers, and returns the address at which this one joins them.</summary>
    public async Task<IPAddress> PrepareJoinAsync(
        NodeOptions options, RemoteManagers managers, CancellationToken cancellationToken)
    {
        var isReported = false;
        while (true)
        {
            var known = managers.Others;
            var proofs = await Finder.DiscoverAsync(known, cancellationToken);
            var own = options.AdvertiseRemoteApi;
            if (options.DetectsAddress && proofs.Count > 0)
            {
                own = new IPEndPoint(Keeper.ChooseForJoin(proofs[0].Source), own.Port);
            }

            var isTaken = proofs.Any(p => p.NodeId != _security.Current.Self.NodeId && p.Response?.Addr == $"{own}");
            var lacksNetwork = options.DetectsAddress && known.Count > 0 && proofs.Count == 0;
            if (!isTaken && !lacksNetwork)
            {
                return own.Address;
            }

            if (isTaken && !isReported)
            {
                isReported = true;
                ReportObstacle(JoinAdvice.AddressInUse(own.ToString()));
            }

            await Task.Delay(RetryPause, _security.Time, cancellationToken);
        }
    }

    public void ReportObstacle(string reason)
    {
        LogObstacle(reason);
        _obstacle.Save(reason);
    }

    public void ClearObstacle() => _obstacle.Delete();

    [LoggerMessage(7082, LogLevel.Error, "cannot become a manager: {Reason}")]
    private partial void LogObstacle(string reason);
}
