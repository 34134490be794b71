using System.Net;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Group;

/// <summary>Joins this manager to the Raft group, and detects eviction: by demotion, replacement, an address change or <c>--force-new-cluster</c> elsewhere.</summary>
internal sealed partial class GroupJoiner(ManagerOptions options, PeerChannels peers)
{
    private const int AttemptsBeforeAdvice = 3;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan RefusedPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskPause = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = options.LoggerFactory.CreateLogger<GroupJoiner>();

    /// <summary>Asks the leader, through the managers that are known, to be taken in.</summary>
    /// <param name="bootId">This start of the manager.</param>
    /// <param name="learn">Told the members: whoever adds this one may not live to tell it, and need its vote.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="IOException">The others cannot know where to dial this manager.</exception>
    public async Task JoinAsync(string bootId, Func<IEnumerable<string>, CancellationToken, Task> learn, CancellationToken cancellationToken)
    {
        RequireOwnAddress();
        var request = new JoinRequest { Addr = options.AdvertiseRemoteApi.ToString(), BootId = bootId, Capabilities = { NodeCapabilities.All.Select(c => c.Name) } };
        var unreachable = 0;
        for (var i = 0; ; i++)
        {
            var address = options.Managers[i % options.Managers.Count];
            var pause = Pause;
            try
            {
                var asked = await AskAsync(address, cancellationToken);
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

    /// <summary>Looks, whenever this manager knows no leader, whether another group has one.</summary>
    /// <exception cref="OutsideGroupException">It has, and this manager is not a member.</exception>
    public async Task WatchAsync(ISwarmStore store, CancellationToken cancellationToken)
    {
        while (true)
        {
            var seen = store.Leadership;
            Task ChangedAsync(CancellationToken stop) => store.WaitForLeadershipChangeAsync(seen, stop);
            if (seen is { IsLeader: false, LeaderAddress: null }
                && !await options.TimeProvider.WaitAtMostAsync(LeaderTimeout, ChangedAsync, cancellationToken))
            {
                await RequireMembershipAsync(store.Current.All<Manager>().Select(m => m.Addr), seen.Term, cancellationToken);
                await options.TimeProvider.WaitAtMostAsync(AskPause, ChangedAsync, cancellationToken);
            }
            else
            {
                await ChangedAsync(cancellationToken);
            }
        }
    }

    /// <summary>This manager had another address: the others must take it in anew. Waits until they have a leader without it.</summary>
    /// <exception cref="OutsideGroupException">They have.</exception>
    public async Task AwaitOthersAsync(IReadOnlyList<string> members, CancellationToken cancellationToken)
    {
        LogMoved(options.AdvertiseRemoteApi.ToString(), string.Join(", ", members));
        while (true)
        {
            await RequireMembershipAsync(members, 0, cancellationToken);
            await Task.Delay(AskPause, options.TimeProvider, cancellationToken);
        }
    }

    /// <summary>
    /// Asks the managers that are known, all at once, who leads. Before a start: those that a survivor was told to do without must not find a majority among
    /// themselves and go on with an old state.
    /// </summary>
    /// <param name="known">host:port of managers, beside those in the options.</param>
    /// <param name="term">A leader of an older term may not know yet that it has been replaced.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="OutsideGroupException">One of them leads, and this manager is not a member of its group.</exception>
    public async Task RequireMembershipAsync(IEnumerable<string> known, long term, CancellationToken cancellationToken)
    {
        var own = options.AdvertiseRemoteApi.ToString();
        var asked = new HashSet<string> { own, "" };
        var open = options.Managers.Concat(known).Where(asked.Add).ToList();
        while (open.Count > 0)
        {
            var answers = await Task.WhenAll(open.Select(a => TryAskAsync(a, cancellationToken)));
            if (answers.FirstOrDefault(a => a is { IsLeader: true } && a.Term >= term && !a.Members.Contains(own)) is { } outside)
            {
                throw new OutsideGroupException(outside.Addr);
            }

            open = [.. answers.Select(a => a?.Addr ?? "").Where(asked.Add)];
        }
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

    [LoggerMessage(5021, LogLevel.Warning,
        "this manager's address {Address} is not in its Raft group ({Members}); it rejoins once the others have a leader. If they have no quorum without it, restart it at its old address")]
    private partial void LogMoved(string address, string members);
}
