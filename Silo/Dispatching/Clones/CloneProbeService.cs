using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching.Clones;

/// <summary>Answers another manager that suspects a clone.</summary>
internal sealed class CloneProbeService(DispatcherCore core, ISwarmStore store) : CloneProbes.CloneProbesBase
{
    public override async Task<ProbeAgentResponse> ProbeAgent(ProbeAgentRequest request, ServerCallContext context) =>
        new() { Liveness = await core.ProbeAgentAsync(request, context.CancellationToken) };

    public override Task<ProbeManagerResponse> ProbeManager(ProbeManagerRequest request, ServerCallContext context) =>
        Task.FromResult(new ProbeManagerResponse { NodeId = store.ManagerId, BootId = store.BootId });
}
