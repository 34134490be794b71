using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Trying;

namespace SwarmOrleans.Control.Stacks;

/// <summary>Use cases of releases: the history of a stack, and rollbacks.</summary>
/// <param name="store">The replica.</param>
/// <param name="ids">Ids for new releases.</param>
/// <param name="time">Clock.</param>
/// <param name="requireSupported">Refuses specs that ask for more than the swarm's agents can do.</param>
public sealed class StackReleases(
    ISwarmStore store,
    IIdSource ids,
    TimeProvider time,
    Action<StoreView, ServiceSpec?, ServiceSpec>? requireSupported = null)
{
    /// <summary>Null for a manager without agents, whose releases are not tested.</summary>
    public ITaskProbes? Probes { get; init; }

    /// <summary>The kept releases of a stack, oldest first.</summary>
    /// <exception cref="UseCaseException">The name is empty.</exception>
    public async Task<IReadOnlyList<Release>> ListAsync(string stack, CancellationToken cancellationToken)
    {
        RequireName("stack", stack);
        return (await store.ViewAsync(cancellationToken)).ReleasesOf(stack);
    }

    /// <summary>One release.</summary>
    /// <exception cref="UseCaseException">It does not exist.</exception>
    public async Task<Release> GetAsync(string id, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        return view.Find<Release>(id) ?? throw UseCaseException.NotFound("release", id);
    }

    /// <summary>Chooses the release, and waits until none of its services is being removed.</summary>
    /// <exception cref="UseCaseException">There is no such release.</exception>
    public async Task<StackRollback> PrepareAsync(RollBackStackRequest request, CancellationToken cancellationToken)
    {
        RequireName("name", request.Name);
        ReleaseWrites.RequireValid(request.Note);
        var view = await store.ViewAsync(cancellationToken);
        var target = RollbackChoice.Of(view, request.Name, request.Number);
        var specs = view.Find<ReleaseSpecs>(target.Id)!;
        var deployment = new DeployStackRequest
        {
            Name = request.Name,
            Services = { specs.Services.Select(released => released.Spec) },
            Prune = true,

            // The commit says what runs, and that is the one of the restored release.
            Note = new ReleaseNote { Message = request.Note?.Message ?? "", GitCommit = target.GitCommit },
        };
        view = await store.WaitForRemovalsAsync(deployment, time, cancellationToken);
        return new StackRollback(view, target, specs, deployment);
    }

    /// <summary>Changes all services in one transaction.</summary>
    /// <exception cref="UseCaseException">It is refused: the stack is as it was.</exception>
    public async Task<DeployedStack> RollBackAsync(StackRollback rollback, CancellationToken cancellationToken)
    {
        var trial = new TrialStore(rollback.View, time);
        await TryAsync(trial, rollback, cancellationToken);
        var baseline = await ProjectBaseline.RecordAsync(
            rollback.View, trial.Current, rollback.Request.Name, Probes, cancellationToken);
        return await RunAsync(store, rollback, baseline, cancellationToken);
    }

    /// <summary>Rolls back on a trial.</summary>
    /// <exception cref="UseCaseException">It would be refused.</exception>
    public Task<DeployedStack> TryAsync(
        TrialStore trial, StackRollback rollback, CancellationToken cancellationToken) =>
        RunAsync(new DeployerStore(trial), rollback, ProjectBaseline.None, cancellationToken);

    private static void RequireName(string field, string stack)
    {
        if (stack.Length == 0)
        {
            throw UseCaseException.Invalid($"{field}: a stack name is required");
        }
    }

    private async Task<DeployedStack> RunAsync(
        ISwarmStore target, StackRollback rollback, ProjectBaseline baseline, CancellationToken cancellationToken)
    {
        var run = new StackRun(target, rollback.Request, new StackIds(ids), time, requireSupported)
        {
            Planner = view => new RollbackPlanner(view, rollback.Target, rollback.Specs, time.GetUtcNow()).Plan(),
            RollbackTarget = rollback.Target,
            Baseline = baseline,
        };
        try
        {
            var changes = await run.DeployAsync(rollback.View, cancellationToken);
            return new DeployedStack(changes, run.Release) { Warnings = run.Warnings };
        }
        catch (UseCaseException e) when (e.Error != UseCaseError.Unavailable)
        {
            var message = $"cannot roll back to release {rollback.Target.Number}: {e.Message}";
            throw new UseCaseException(e.Error, message) { Info = e.Info };
        }
    }
}

/// <summary>A rollback that is about to be made or planned.</summary>
/// <param name="View">The state that it starts from.</param>
/// <param name="Target">The release that it restores.</param>
/// <param name="Specs">The specs of that release.</param>
/// <param name="Request">The deployment that it amounts to.</param>
public sealed record StackRollback(StoreView View, Release Target, ReleaseSpecs Specs, DeployStackRequest Request);
