using System.Collections.Immutable;
using System.Net;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Group;

/// <summary>Publishes this manager's other addresses, and passes those of all managers to its node's paths.</summary>
internal sealed class ManagerAddresses(ISwarmStore store, ManagerOptions options)
{
    private const int MaxLocal = 8;
    private const int MaxReached = 4;
    private static readonly TimeSpan InterfacePeriod = TimeSpan.FromSeconds(30);

    // Each write is sent to every agent.
    private static readonly TimeSpan WritePause = TimeSpan.FromSeconds(2);

    private readonly AsyncSignal _reported = new();
    private readonly string _advertised = options.AdvertiseRemoteApi.ToString();
    private ImmutableArray<string> _reached = [];

    public static Peer PeerOf(Manager manager) => new()
    {
        NodeId = manager.Id,
        Addr = manager.Addr,
        IsAddrConfigured = manager.IsAddrConfigured,
        LocalAddrs = { manager.LocalAddrs },
        ReachedAt = { manager.ReachedAt },
    };

    public static List<Peer> PeersOf(StoreView view) => [.. view.All<Manager>().Select(PeerOf)];

    /// <summary>Takes a node's word for where it has reached this manager. Others probe it before use.</summary>
    public void NoteReached(string text)
    {
        if (!IPEndPoint.TryParse(text, out var endpoint) || !IsForOtherMachines(endpoint))
        {
            return;
        }

        var address = endpoint.ToString();
        if (address != _advertised && !_reached.Contains(address))
        {
            ImmutableInterlocked.Update(ref _reached, all => [.. all.Prepend(address).Take(MaxReached)]);
            _reported.Set();
        }
    }

    public Task RunAsync(CancellationToken cancellationToken) =>
        LoopGroup.RunAsync(cancellationToken, FollowAsync, PublishAsync);

    /// <summary>
    /// Managers that share a private network dial each other there, but nodes outside need their public addresses.
    /// A connection to the address of the join may show this one's, which counts if it leads back here.
    /// </summary>
    public async Task FindPublicAddressAsync(CancellationToken cancellationToken)
    {
        var join = JoinRecord.Load(options.State.Path);
        if (options.IsAddressConfigured || join is null)
        {
            return;
        }

        var outward = await options.Security.ProbeAsync(join.Address, cancellationToken);
        if (!IPAddress.TryParse(outward?.Response?.Source, out var seen) || seen.Equals(outward.Source))
        {
            return;
        }

        var address = new IPEndPoint(seen, options.ListenRemoteApi.Port).ToString();
        if ((await options.Security.ProbeAsync(address, cancellationToken))?.NodeId == store.ManagerId)
        {
            NoteReached(address);
        }
    }

    private static bool IsForOtherMachines(IPEndPoint endpoint)
    {
        var ip = endpoint.Address;
        var isUnicast = ip.GetAddressBytes() switch
        {
            [0, ..] or [169, 254, _, _] or [>= 224, _, _, _] => false,
            [_, _, _, _] => true,
            _ => ip is { IsIPv6LinkLocal: false, IsIPv6Multicast: false, ScopeId: 0 },
        };
        return isUnicast && endpoint.Port > 0 && !IPAddress.IsLoopback(ip);
    }

    private Task FollowAsync(CancellationToken cancellationToken) => store.FollowAsync(
        view => options.Security.Paths.Update(PeersOf(view)),
        batch =>
        {
            if (batch.Changes.Any(change => change.Kind == ObjectKind.Manager))
            {
                options.Security.Paths.Update(PeersOf(store.Current));
            }
        },
        cancellationToken,
        ObjectKind.Manager);

    private async Task PublishAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var changes = Changes(store.Current);
            if (changes.IsEmpty)
            {
                await _reported.WaitAsync(InterfacePeriod, options.TimeProvider, cancellationToken);
                continue;
            }

            var result = await store.CommitAsync(changes, cancellationToken);
            if (result.Outcome != CommitOutcome.Conflict)
            {
                await options.TimeProvider.DelayAsync(WritePause, cancellationToken);
            }
        }
    }

    private List<string> ListLocal(Manager stored)
    {
        try
        {
            var port = options.ListenRemoteApi.Port;
            return [.. options.ListLocalAddresses().Select(ip => new IPEndPoint(ip, port).ToString())];
        }
        catch (IOException)
        {
            // An interface went away while it was read.
            return [.. stored.LocalAddrs];
        }
    }

    private StoreTransaction Changes(StoreView view)
    {
        var transaction = new StoreTransaction();
        if (view.Find<Manager>(store.ManagerId) is not { } stored || view.Find<Node>(stored.Id) is not { } node)
        {
            return transaction;
        }

        var row = stored.Clone();
        row.LocalAddrs.Clear();
        row.ReachedAt.Clear();
        if (!options.IsAddressConfigured)
        {
            row.LocalAddrs.AddRange(ListLocal(stored).Except([_advertised]).Take(MaxLocal));
            row.ReachedAt.AddRange(_reached.Concat(stored.ReachedAt).Except([_advertised]).Take(MaxReached));
        }

        if (!row.Equals(stored))
        {
            transaction.Update(row);
        }

        if (!node.ReachedAt.Equals(row.ReachedAt))
        {
            var changed = node.Clone();
            changed.ReachedAt.Clear();
            changed.ReachedAt.AddRange(row.ReachedAt);
            transaction.Update(changed);
        }

        return transaction;
    }
}
