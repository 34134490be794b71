using System.Net;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Group;

/// <summary>Answers nodes that look for a path to this manager, and learns both ends' addresses from them.</summary>
internal sealed class PathProbeService(ISwarmStore store, ManagerAddresses addresses, ManagerOptions options)
    : PathProbes.PathProbesBase
{
    public override Task<ProbePathResponse> ProbePath(ProbePathRequest request, ServerCallContext context)
    {
        var caller = CallerContext.NodeIdOf(context, options.Security);
        if (caller != store.ManagerId && IPAddress.TryParse(CallerContext.AddressOf(context), out var source))
        {
            addresses.NoteReached(request.DialedAddr);
            options.Security.Paths.NoteSource(caller, source);
        }

        var response = new ProbePathResponse
        {
            Addr = options.AdvertiseRemoteApi.ToString(),
            IsAddrConfigured = options.IsAddressConfigured,
            Source = CallerContext.AddressOf(context),
        };
        if (store.Leadership is { IsLeader: true } or { LeaderAddress: not null })
        {
            response.Managers.AddRange(ManagerAddresses.PeersOf(store.Current));
        }

        return Task.FromResult(response);
    }
}
