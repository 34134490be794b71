using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Silo.Images;
using SwarmOrleans.Silo.Ingress;
using SwarmOrleans.Silo.Planning;
using SwarmOrleans.Silo.Rpc;

namespace SwarmOrleans.Silo.Deploying;

/// <summary>Stacks over gRPC.</summary>
public sealed class StackService(StackDeployments stacks, StackRemovals removals, ServicePlanner planner) : Stacks.StacksBase
{
    /// <summary>Null when this manager asks no registries.</summary>
    internal RegistryCopier? Copier { get; init; }

    internal ProtectionCheck? Protection { get; init; }

    /// <inheritdoc />
    public override Task<BeginDeploymentResponse> BeginDeployment(
        BeginDeploymentRequest request, ServerCallContext context)
    {
        return UseCaseErrors.AnswerAsync(async () => new BeginDeploymentResponse
        {
            Beginning = await stacks.BeginAsync(request.Name, context.CancellationToken),
        });
    }

    /// <inheritdoc />
    public override Task<DeployStackResponse> DeployStack(DeployStackRequest request, ServerCallContext context) => UseCaseErrors.AnswerAsync(async () =>
    {
        if (request is { Beginning: 0, DryRun: false })
        {
            request.Beginning = await stacks.BeginAsync(request.Name, context.CancellationToken);
        }

        var pinned = await stacks.PinImagesAsync(request, context.CancellationToken);
        var warnings = pinned.Warnings.ToList();
        if (request.StoreImages)
        {
            warnings.AddRange(await StoreImagesAsync(request, context.CancellationToken));
        }

        var deployed = request.DryRun
            ? await planner.PlanAsync(stacks, request, context.CancellationToken)
            : await stacks.ReleaseAsync(request, context.CancellationToken);
        var changes = deployed.Changes;
        foreach (var change in changes.Where(change => change.Kind == "service"))
        {
            if (pinned.Notes.TryGetValue(change.Name, out var note))
            {
                change.Note = change.Note.Length > 0 ? $"{note}; {change.Note}" : note;
            }
        }

        if (Protection is not null && !request.DryRun)
        {
            var ids = changes.Select(change => change.Id).ToList();
            warnings.AddRange(await Protection.ConfirmAsync(ids, context.CancellationToken, deployed.Release?.Id));
        }

        return new DeployStackResponse
        {
            Changes = { changes },
            Release = deployed.Release,
            StartedServices = { deployed.Started },
            Warnings = { deployed.Warnings, warnings },
            ImageLookups = { pinned.Lookups },
            OneOffService = stacks.OneOffServiceOf(request),
        };
    });

    /// <inheritdoc />
    public override Task<RemoveStackResponse> RemoveStack(RemoveStackRequest request, ServerCallContext context) =>
        UseCaseErrors.AnswerAsync(() => removals.RemoveAsync(request.Name, context.CancellationToken));

    /// <inheritdoc />
    public override Task<RecordPullResponse> RecordPull(RecordPullRequest request, ServerCallContext context) =>
        UseCaseErrors.AnswerAsync(async () =>
        {
            await stacks.RecordPullAsync(request, context.CancellationToken);
            return new RecordPullResponse();
        });

    /// <inheritdoc />
    public override Task<ForgetDataResponse> ForgetData(ForgetDataRequest request, ServerCallContext context) =>
        UseCaseErrors.AnswerAsync(async () =>
        {
            await removals.ForgetDataAsync(request, context.CancellationToken);
            return new ForgetDataResponse();
        });

    private async Task<IReadOnlyList<string>> StoreImagesAsync(
        DeployStackRequest request, CancellationToken cancellationToken)
    {
        var copier = Copier ?? throw UseCaseException.Precondition("--store-images: this manager asks no registries");
        var specs = await stacks.SpecsAfterAsync(request, cancellationToken);
        return await copier.CopyAsync(request.Name, specs, request.DryRun, cancellationToken);
    }
}
