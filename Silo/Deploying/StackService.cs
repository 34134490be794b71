using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Silo.Planning;
using SwarmOrleans.Silo.Rpc;

namespace SwarmOrleans.Silo.Deploying;

/// <summary>Stacks over gRPC.</summary>
public sealed class StackService(StackDeployments stacks, StackRemovals removals, ServicePlanner planner) : Stacks.StacksBase
{
    /// <inheritdoc />
    public override Task<DeployStackResponse> DeployStack(DeployStackRequest request, ServerCallContext context) => UseCaseErrors.AnswerAsync(async () =>
    {
        ArgumentNullException.ThrowIfNull(request);
        var warnings = await stacks.PinImagesAsync(request, context.CancellationToken);
        var before = stacks.Current;
        var deployed = request.DryRun
            ? new DeployedStack(await planner.PlanAsync(stacks, request, context.CancellationToken), Release: null)
            : await stacks.ReleaseAsync(request, context.CancellationToken);
        var changes = deployed.Changes;
        var dangers = DataWarnings.Of(before, request.Name, changes, rollbackTo: null);
        return new DeployStackResponse
        {
            Changes = { changes },
            Release = deployed.Release,
            StartedServices = { deployed.Started },
            Warnings = { dangers, VolumeWarnings.OfStack(before, changes), warnings, stacks.WarningsOf(changes) },
            OneOffService = stacks.OneOffServiceOf(request),
        };
    });

    /// <inheritdoc />
    public override Task<RemoveStackResponse> RemoveStack(RemoveStackRequest request, ServerCallContext context) =>
        UseCaseErrors.AnswerAsync(async () => new RemoveStackResponse { Changes = { await removals.RemoveAsync(request.Name, context.CancellationToken) } });
}
