using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Specs;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Trying;

namespace SwarmOrleans.Control.Stacks;

/// <summary>Deploys a stack's services and their dependencies atomically.</summary>
/// <param name="store">The replica.</param>
/// <param name="ids">Ids for new objects.</param>
/// <param name="time">Clock.</param>
/// <param name="requireSupported">Refuses specs that ask for more than the swarm's agents can do; null when they can do everything.</param>
/// <param name="registries">Asks registries; null when this manager asks none.</param>
public sealed class StackDeployments(
    ISwarmStore store,
    IIdSource ids,
    TimeProvider time,
    Action<StoreView, ServiceSpec?, ServiceSpec>? requireSupported = null,
    RegistryConnector? registries = null)
{
    /// <summary>Null for a manager without agents, whose releases are not tested.</summary>
    public ITaskProbes? Probes { get; init; }

    /// <summary>The local replica.</summary>
    public StoreView Current => store.Current;

    /// <summary>
    /// Makes the stack what the request says. All of it is tried before anything is written. New networks, secrets and configs are written first: they change
    /// nothing that runs. Then all services change in one transaction. When that fails, the new objects go again.
    /// </summary>
    /// <returns>What has changed, and what has stayed.</returns>
    /// <exception cref="UseCaseException">It is refused, or fails: the running stack is as it was.</exception>
    public async Task<IReadOnlyList<StackChange>> DeployAsync(
        DeployStackRequest request, CancellationToken cancellationToken) =>
        (await ReleaseAsync(request, cancellationToken)).Changes;

    /// <summary>As <see cref="DeployAsync"/>, and returns the release too.</summary>
    /// <exception cref="UseCaseException">It is refused, or fails: the running stack is as it was.</exception>
    public async Task<DeployedStack> ReleaseAsync(DeployStackRequest request, CancellationToken cancellationToken)
    {
        var view = await ReadyAsync(request, cancellationToken);
        var trial = new TrialStore(view, time);
        await TryAsync(trial, request, cancellationToken);
        var baseline = await ProjectBaseline.RecordAsync(view, trial.Current, request.Name, Probes, cancellationToken);
        var run = new StackRun(store, request, new StackIds(ids), time, requireSupported) { Baseline = baseline };
        IReadOnlyList<StackChange> changes;
        try
        {
            changes = await run.DeployAsync(baseline == ProjectBaseline.None ? view : store.Current, cancellationToken);
        }
        catch (Exception)
        {
            await UndoAsync(run);
            throw;
        }

        if (changes.Any(c => c.Action is StackChange.Types.Action.Update or StackChange.Types.Action.Remove))
        {
            changes = [.. changes, .. await store.RetireAsync(request, cancellationToken)];
        }

        return new DeployedStack(changes, run.Release) { Started = run.Started, Warnings = run.Warnings };
    }

    /// <summary>Gives a deployment of the stack its beginning; 0 until every manager is upgraded.</summary>
    public Task<ulong> BeginAsync(string stack, CancellationToken cancellationToken) =>
        DeploymentBeginnings.BeginAsync(store, stack, cancellationToken);

    /// <summary>Lets the stack's next deployment follow some tags.</summary>
    /// <exception cref="UseCaseException">The request is invalid.</exception>
    public async Task RecordPullAsync(RecordPullRequest request, CancellationToken cancellationToken) =>
        await store.DecideAsync(
            await store.ViewAsync(cancellationToken), view => PulledTags.Add(view, request), cancellationToken);

    /// <summary>Waits until nothing that the request needs is being removed.</summary>
    /// <returns>The state then.</returns>
    /// <exception cref="UseCaseException">It takes too long.</exception>
    public Task<StoreView> ReadyAsync(DeployStackRequest request, CancellationToken cancellationToken) => store.WaitForRemovalsAsync(request, time, cancellationToken);

    /// <summary>Pins the request's images to what their registries have, as far as it asks for that.</summary>
    public Task<PinnedImages> PinImagesAsync(DeployStackRequest request, CancellationToken cancellationToken)
    {
        return request.PinAsync(store.Current, registries, time, cancellationToken);
    }

    /// <summary>The specs that a deployment would store, with their registry credentials.</summary>
    /// <exception cref="UseCaseException">It would be refused.</exception>
    public async Task<IReadOnlyList<ServiceSpec>> SpecsAfterAsync(
        DeployStackRequest request, CancellationToken cancellationToken)
    {
        var trial = new TrialStore(await ReadyAsync(request, cancellationToken), time);
        await TryAsync(trial, request, cancellationToken);
        return [.. request.Services.Select(spec => trial.Current.FindByName<Service>(spec.Annotations.Name)!.Spec)];
    }

    /// <summary>Deploys on a trial, where nothing is in the way of the request.</summary>
    /// <returns>What changes.</returns>
    /// <exception cref="UseCaseException">It would be refused.</exception>
    public async Task<DeployedStack> TryAsync(
        TrialStore trial, DeployStackRequest request, CancellationToken cancellationToken)
    {
        var run = new StackRun(new DeployerStore(trial), request, new StackIds(ids), time, requireSupported);
        var changes = await run.DeployAsync(trial.Current, cancellationToken);
        if (PlanOneOff(trial.Current, request) is { } oneOff)
        {
            var service = OneOffServices.Of(oneOff.Stored, oneOff.Spec);
            await DeployerRuns.AdmitAsync(trial, service, cancellationToken);
            StackObjects.Check("service", service.Spec.Annotations, () =>
            {
                requireSupported?.Invoke(trial.Current, oneOff.Stored?.Spec, service.Spec);
                ServiceReferences.Require(new StoreTransaction(), trial.Current, service.Spec);
            });
        }

        return new DeployedStack(changes, Release: null) { Warnings = run.Warnings };
    }

    /// <summary>The one-off service of a deployed or tried request, without registry credentials.</summary>
    /// <returns>Null if it has none.</returns>
    public ServiceSpec? OneOffServiceOf(DeployStackRequest request)
    {
        return PlanOneOff(store.Current, request)?.Spec;
    }

    private PlannedService? PlanOneOff(StoreView view, DeployStackRequest request)
    {
        if (request.OneOffService is null)
        {
            return null;
        }

        var alone = request.Clone();
        alone.Services.Clear();
        return new StackPlanner(new StackIds(ids), alone).Plan(view).OneOff;
    }

    // Runs even if the client has disconnected. Leftovers are reused by the next deployment or removed with the stack.
    private static async Task UndoAsync(StackRun run)
    {
        try
        {
            await run.UndoAsync(CancellationToken.None);
        }
        catch (UseCaseException)
        {
            // No leader: the deployment's own failure says so.
        }
    }
}
