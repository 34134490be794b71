using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Abstractions;

/// <summary>The volume guard's calls to a manager.</summary>
public interface IGuardClient
{
    /// <summary>Whether a task may use its volumes as they are.</summary>
    Task<AdmitTaskResponse> AdmitAsync(AdmitTaskRequest request, CancellationToken cancellationToken);

    /// <summary>Whether task containers should run.</summary>
    Task<IdentifyContainersResponse> IdentifyAsync(
        IdentifyContainersRequest request, CancellationToken cancellationToken);
}

/// <summary>The calls over gRPC.</summary>
internal sealed class GrpcGuardClient(CallInvoker invoker) : IGuardClient
{
    private readonly LocalVolumeControl.LocalVolumeControlClient _client = new(invoker);

    public async Task<AdmitTaskResponse> AdmitAsync(AdmitTaskRequest request, CancellationToken cancellationToken) =>
        await _client.AdmitTaskAsync(request, cancellationToken: cancellationToken);

    public async Task<IdentifyContainersResponse> IdentifyAsync(
        IdentifyContainersRequest request, CancellationToken cancellationToken) =>
        await _client.IdentifyContainersAsync(request, cancellationToken: cancellationToken);
}
