using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using HealthRpc = SwarmOrleans.Contracts.Health;

namespace SwarmOrleans.Silo.ControlApi;

/// <summary>Health check: the manager knows a leader and reports no problem. For the service <c>Raft</c>, only the leader is checked.</summary>
public sealed class HealthService(ISwarmStore store) : HealthRpc.HealthBase
{
    private const string RaftService = "Raft";

    /// <inheritdoc />
    public override Task<HealthCheckResponse> Check(HealthCheckRequest request, ServerCallContext context)
    {
        var isServing = (store.Leadership.IsLeader || store.Leadership.LeaderAddress is not null)
            && (request.Service == RaftService || store.Current.Find<Manager>(store.ManagerId) is null or { Problem: "" });
        return Task.FromResult(new HealthCheckResponse
        {
            Status = isServing ? HealthCheckResponse.Types.ServingStatus.Serving : HealthCheckResponse.Types.ServingStatus.NotServing,
        });
    }
}
