using System.Net;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Group;

/// <summary>Joins this manager to the Raft group.</summary>
internal sealed partial class GroupJoiner(ManagerOptions options, PeerChannels peers)
{
    private const int AttemptsBeforeAdvice = 3;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan RefusedPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = options.LoggerFactory.CreateLogger<GroupJoiner>();

    /// <summary>Asks the leader, through the managers that are known, to be taken in.</summary>
    /// <param name="bootId">This start of the manager.</param>
    /// <param name="learn">Told the members: whoever adds this one may not live to tell it, and need its vote.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="IOException">The others cannot know where to dial this manager.</exception>
    public async Task JoinAsync(string bootId, Func<IEnumerable<string>, CancellationToken, Task> learn, CancellationToken cancellationToken)
    {
        RequireOwnAddress();
        var request = new JoinRequest
        {
            Addr = options.AdvertiseRemoteApi.ToString(),
            BootId = bootId,
            ProtocolLevel = ProtocolLevels.Current,
            Capabilities = { FrozenCapabilities.Of(allowsExec: true) },
        };
        var replacedGroupIds = new GroupFile(options.State).Load().AncestorIds;
        var unreachable = 0;
        for (var i = 0; ; i++)
        {
            var address = options.Managers[i % options.Managers.Count];
            var pause = Pause;
            try
            {
                var asked = await AskAsync(address, cancellationToken);
                if (replacedGroupIds.Contains(asked.GroupId))
                {
                    // With that group's members, evicted managers would elect a leader among their empty logs.
                    throw new RpcException(new Status(StatusCode.Aborted, "a forced start has replaced its group"));
                }

                if (asked.Members.Contains(request.Addr))
                {
                    await learn(asked.Members, cancellationToken);
                }

                if (asked.Addr.Length > 0)
                {
                    var client = new RaftMembership.RaftMembershipClient(peers.To(asked.Addr));
                    var joined = await client.JoinAsync(request, cancellationToken: cancellationToken);
                    await learn(joined.Members.Select(m => m.Addr), cancellationToken);
                    return;
                }
            }
            catch (RpcException e)
            {
                cancellationToken.ThrowIfCancellationRequested();
                LogNotAdded(address, e.Status.Detail);
                if (JoinAdvice.For(e.Status.Detail, options.AdvertiseRemoteApi) is { } advice
                    && ++unreachable == AttemptsBeforeAdvice)
                {
                    options.OnUnreachable?.Invoke(advice);
                }

                pause = e.StatusCode is StatusCode.FailedPrecondition or StatusCode.PermissionDenied ? RefusedPause : Pause;
            }

            await Task.Delay(pause, options.TimeProvider, cancellationToken);
        }
    }

    /// <summary>This manager's place among the managers, as one of those at <paramref name="known"/> knows it, or by its address when none answers.</summary>
    public async Task<int> FindPlaceAsync(IReadOnlyCollection<string> known, CancellationToken cancellationToken)
    {
        var own = options.AdvertiseRemoteApi.ToString();
        var answers = await Task.WhenAll(known.Concat(options.Managers).Distinct().Where(a => a != own).Select(a => TryAskAsync(a, cancellationToken)));
        return answers.FirstOrDefault(a => a is not null)?.Place ?? known.Count(a => string.CompareOrdinal(a, own) < 0);
    }

    // Null when it is down, or does not talk to this node; another may.
    private async Task<GetLeaderResponse?> TryAskAsync(string address, CancellationToken cancellationToken)
    {
        try
        {
            return await AskAsync(address, cancellationToken);
        }
        catch (RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    // Managers elsewhere cannot dial this machine's loopback.
    private void RequireOwnAddress()
    {
        if (options.Managers.Count == 0)
        {
            throw new IOException("can't initialize raft node: no other manager is known; pass --join-addr, or discard this node's state with swarmd leave --force");
        }

        if (IPAddress.IsLoopback(options.AdvertiseRemoteApi.Address)
            && options.Managers.All(m => IPEndPoint.TryParse(m, out var endPoint) && !IPAddress.IsLoopback(endPoint.Address)))
        {
            throw new IOException(
                "can't initialize raft node: attempted to join raft cluster without knowing own address; pass --advertise-remote-api");
        }
    }

    private async Task<GetLeaderResponse> AskAsync(string address, CancellationToken cancellationToken) =>
        await new ManagerGroup.ManagerGroupClient(peers.To(address)).GetLeaderAsync(
            new GetLeaderRequest { NodeId = options.Security.Current.Self.NodeId }, deadline: options.TimeProvider.GetUtcNow().UtcDateTime + CallTimeout, cancellationToken: cancellationToken);

    [LoggerMessage(5020, LogLevel.Warning, "cannot join the Raft group through {Manager} yet: {Reason}")]
    private partial void LogNotAdded(string manager, string reason);
}
