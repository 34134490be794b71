using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Explaining;
using SwarmOrleans.Orchestration.Nodes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Trying;

namespace SwarmOrleans.Silo.Planning;

/// <summary>Plans a change by executing it on a trial store over this manager's replica. Plans run one at a time, because each reads the whole swarm.</summary>
public sealed class ServicePlanner(ISwarmStore store, IIdSource ids, TimeProvider time, Action<StoreView, ServiceSpec?, ServiceSpec>? requireSupported = null) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>For tests: how far plans go.</summary>
    internal Func<PlanBounds> Bounds { get; init; } = () => new PlanBounds();

    /// <summary>The plan of a create or update. Nothing is written.</summary>
    /// <exception cref="UseCaseException">The create or update would be refused, for that reason.</exception>
    public Task<PlanServiceResponse> PlanAsync(PlanServiceRequest request, CancellationToken cancellationToken)
    {
        return TryAsync(
            async (view, trial, clock) =>
            {
                var services = new Services(new DeployerStore(trial), ids, clock, requireSupported);
                var update = new UpdateServiceRequest
                {
                    ServiceId = request.ServiceId,
                    ServiceVersion = request.ServiceVersion,
                    Spec = request.Spec,
                    Rollback = request.Rollback,
                    Intent = request.Intent,
                };
                var (service, warnings) = request.ServiceId.Length == 0
                    ? await services.AdmitAsync(new CreateServiceRequest { Spec = request.Spec }, cancellationToken)
                    : await services.AdmitAsync(update, cancellationToken);
                var plan = await RunAsync(trial, clock, service, Bounds(), cancellationToken);
                plan.Warnings.AddRange(warnings);
                var response = new PlanServiceResponse
                {
                    Plan = plan,
                    Outcome = ServiceExplainer.Explain(trial.Current.Find<Service>(service.Id)!, ExplainInputs.Of(trial.Current, clock.GetUtcNow())),
                };
                ForgetPlannedIds(response, view);
                return response;
            },
            cancellationToken);
    }

    /// <summary>The plan of a removal: its tasks stop.</summary>
    /// <exception cref="UseCaseException">There is no such service.</exception>
    public Task<PlanRemovalResponse> PlanRemovalAsync(string serviceId, CancellationToken cancellationToken) => TryAsync(
        async (view, trial, clock) =>
        {
            var warnings = await new Services(trial, ids, clock).RemoveAsync(serviceId, cancellationToken);
            var plan = await RunAsync(trial, clock, view.Find<Service>(serviceId)!, Bounds(), cancellationToken);
            plan.Warnings.AddRange(warnings);
            return new PlanRemovalResponse { Plan = plan };
        },
        cancellationToken);

    /// <summary>The plans of all services that a drain of the node moves, by name.</summary>
    /// <exception cref="UseCaseException">There is no such node.</exception>
    public Task<PlanDrainResponse> PlanDrainAsync(PlanDrainRequest request, CancellationToken cancellationToken)
    {
        return TryAsync(
            async (view, trial, clock) =>
            {
                var node = view.Find<Node>(request.NodeId)?.Clone() ?? throw UseCaseException.NotFound("node", request.NodeId);
                (node.Spec.Availability, node.Spec.ForceDrain) = (NodeSpec.Types.Availability.Drain, request.Force);
                var change = new NodeChangeWarnings(view, [node]);
                return new PlanDrainResponse { Plans = { await PlanAsync(trial, clock, change, cancellationToken) } };
            },
            cancellationToken);
    }

    /// <summary>The state once the swarm has done all that it does by itself after a node has gone DOWN.</summary>
    public Task<StoreView> PlanDeathAsync(StoreView view, Node node, CancellationToken cancellationToken) => TryAsync(
        async (_, _, clock) =>
        {
            var trial = new TrialStore(view, clock);
            var down = new Node(node) { Status = new NodeStatus(node.Status) { State = NodeStatus.Types.State.Down } };
            await trial.CommitAsync(new StoreTransaction().Update(down), cancellationToken);
            var bounds = Bounds();
            var serviceIds = view.Tasks.OfNode(node.Id).Where(task => task.IsWanted()).Select(task => task.ServiceId);
            foreach (var service in serviceIds.Distinct().Order().Select(view.Find<Service>).OfType<Service>())
            {
                clock.Restart();
                var plan = await RunAsync(trial, clock, service, bounds, cancellationToken);
                if (plan.CutShort is { Length: > 0 } limit)
                {
                    throw UseCaseException.Precondition($"{view.NodeName(node.Id)} has too many tasks: {limit}");
                }
            }

            return trial.Current;
        },
        cancellationToken);

    /// <summary>The forecast of updates of nodes, with the plans of the services that they affect.</summary>
    public async Task<PlanNodeUpdatesResponse> PlanNodeUpdatesAsync(
        PlanNodeUpdatesRequest request, IManagerHealth managers, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        var tried = await NodeUpdateTrial.RunAsync(view, request.Updates, managers, time, cancellationToken);
        var change = new NodeChangeWarnings(view, tried.Updated);
        var response = new PlanNodeUpdatesResponse
        {
            Warnings = { change.All },
            LeavesData = change.LeavesData,
            DrainedTasks = { change.DrainedTasks },
            Refusals = { tried.Refusals },
        };
        if (!request.OmitPlans)
        {
            response.Plans.AddRange(await TryAsync(
                (_, _, clock) => PlanAsync(new TrialStore(view, clock), clock, change, cancellationToken),
                cancellationToken));
        }

        return response;
    }

    /// <summary>What a deployment of a stack would lead to, one service after the other. Nothing is written.</summary>
    /// <exception cref="UseCaseException">It would be refused, for that reason.</exception>
    public async Task<DeployedStack> PlanAsync(
        StackDeployments stacks, DeployStackRequest request, CancellationToken cancellationToken)
    {
        var view = await stacks.ReadyAsync(request, cancellationToken);
        return await PlanAsync(view, trial => stacks.TryAsync(trial, request, cancellationToken), cancellationToken);
    }

    /// <summary>What the changes that <paramref name="tryAsync"/> makes on a trial would lead to.</summary>
    /// <exception cref="UseCaseException">They would be refused, for that reason.</exception>
    public async Task<DeployedStack> PlanAsync(
        StoreView view,
        Func<TrialStore, Task<DeployedStack>> tryAsync,
        CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            var clock = new PlanClock(time.GetUtcNow());
            var trial = new TrialStore(view, clock);
            var tried = await tryAsync(trial);
            var changes = tried.Changes;
            var bounds = Bounds();
            foreach (var change in changes.Where(c => c is { Kind: "service", Action: not StackChange.Types.Action.Keep }))
            {
                change.Plan = change.Action == StackChange.Types.Action.Remove
                    ? new ServicePlan { Stops = (ulong)view.Tasks.OfService(change.Id).Count(t => !t.HasEnded()) }
                    : await RunAsync(trial, clock, await WithoutDependenciesAsync(trial, change.Id, cancellationToken), bounds, cancellationToken);
                change.Plan.Service = null;
            }

            // What is only planned has no id that would mean anything.
            changes.Where(c => c.Action == StackChange.Types.Action.Create).ToList().ForEach(c => c.Id = "");
            return tried;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <inheritdoc />
    public void Dispose() => _turn.Dispose();

    private async Task<T> TryAsync<T>(Func<StoreView, TrialStore, PlanClock, Task<T>> planAsync, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            var clock = new PlanClock(time.GetUtcNow());
            var view = await store.ViewAsync(cancellationToken);
            return await planAsync(view, new TrialStore(view, clock), clock);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<List<ServicePlan>> PlanAsync(
        TrialStore trial, PlanClock clock, NodeChangeWarnings change, CancellationToken cancellationToken)
    {
        var view = trial.Current;
        var updates = change.Nodes.Select(node => new StoreTransaction().Update(node.Clone()));
        await trial.CommitAllAsync([.. updates], cancellationToken);
        var rejected = change.Nodes
            .SelectMany(node => ConstraintEnforcer.FindViolations(
                node, view.Tasks.OfNode(node.Id), view.Find<Service>, view.Find<Node>(node.Id)))
            .ToLookup(task => task.ServiceId, task => task.Id);
        var leaving = change.Services.Select(service => service.Id).ToHashSet();
        var named = change.Services.Concat(change.Starting).DistinctBy(service => service.Id).ToList();
        var perNode = view.Services.PerNode.Where(s => !leaving.Contains(s.Id) && MayStart(view, s, change.Nodes));
        var plans = new List<ServicePlan>();
        var bounds = Bounds();

        // Global tasks leave a drained node last (NOD-9).
        foreach (var service in named.Concat(perNode).OrderBy(service => service.IsGlobal()))
        {
            // Each service begins at the same time; what the ones before it have taken is no longer free.
            clock.Restart();
            var before = trial.Current;
            var plan = await RunAsync(trial, clock, service, bounds, cancellationToken, [.. rejected[service.Id]]);

            // The warning of the service's last rollout is not one of this change.
            plan.Warnings.Remove(service.Rollout?.Warning ?? "");
            plan.Warnings.AddRange(VolumeWarnings.OfPlan(before, trial.Current, service));
            plan.Warnings.AddRange(change.OfUnclaimedData[service.Id]);
            plan.Warnings.AddRange(change.OfServices[service.Id]);
            if (named.Contains(service) || plan.Starts > 0)
            {
                plans.Add(plan);
            }

            if (plan.CutShort.Length > 0)
            {
                break;
            }
        }

        return [.. plans.OrderBy(plan => plan.Service.Spec.Annotations.Name, StringComparer.Ordinal)];
    }

    // Saves the runs of per-node services that have nothing to gain.
    private static bool MayStart(StoreView view, Service service, IEnumerable<Node> nodes) => nodes.Any(node =>
        TaskFacts.IsOpen(node)
        && ConstraintSet.Of(service.Spec.Task).Matches(node)
        && !view.Tasks.OfNode(node.Id).Any(task => task.ServiceId == service.Id && task.IsWanted()));

    private async Task<ServicePlan> RunAsync(
        TrialStore trial,
        PlanClock clock,
        Service service,
        PlanBounds bounds,
        CancellationToken cancellationToken,
        params string[] rejectedIds)
    {
        var start = clock.GetUtcNow();
        var isCut = await CutAsync(trial, service, bounds.MaxTasks, cancellationToken);
        await using var run = new PlanRun(trial, clock, ids, service.Id, bounds);
        await run.RunAsync(rejectedIds, cancellationToken);
        var plan = new ServicePlan
        {
            Service = service,
            CutShort = isCut && run.CutShort.Length == 0 ? bounds.TooManyTasks() : run.CutShort,
        };
        if (trial.Current.Find<Service>(service.Id)?.Rollout is { Warning.Length: > 0 } rollout)
        {
            plan.Warnings.Add(rollout.Warning);
        }

        PlanWriter.Describe(plan, run.Fates, trial.Current, start, bounds.MaxListed);
        return plan;
    }

    // The plan of a stack assumes that its services come up, and so that dependencies are met.
    private static async Task<Service> WithoutDependenciesAsync(TrialStore trial, string id, CancellationToken cancellationToken)
    {
        if (trial.Current.Find<Service>(id) is { DependencyWait: not null } waiting)
        {
            var free = waiting.Clone();
            free.Spec.DependsOn.Clear();
            await trial.CommitAsync(new StoreTransaction().Update(free), cancellationToken);
        }

        return trial.Current.Find<Service>(id)!;
    }

    // A reconciler makes all tasks of a service at once: what is beyond the bound must not be asked of it.
    private static async Task<bool> CutAsync(TrialStore trial, Service service, int maxTasks, CancellationToken cancellationToken)
    {
        var most = (ulong)(trial.Current.Tasks.OfService(service.Id).Count(t => t.IsWanted() && !t.HasEnded()) + maxTasks);
        var cut = service.Clone();
        if (cut.Spec.Replicated is { } replicated)
        {
            replicated.Replicas = Math.Min(replicated.Replicas, most);
        }
        else if (cut.Spec.ReplicatedJob is { } job)
        {
            job.MaxConcurrent = Math.Min(job.MaxConcurrent, most);
        }

        return !cut.Equals(service) && (await trial.CommitAsync(new StoreTransaction().Update(cut), cancellationToken)).IsCommitted;
    }

    // What is only planned has no id that would mean anything.
    private static void ForgetPlannedIds(PlanServiceResponse response, StoreView view)
    {
        if (view.Find<Service>(response.Plan.Service.Id) is null)
        {
            response.Plan.Service = response.Plan.Service.Clone();
            response.Plan.Service.Id = response.Outcome.ServiceId = "";
        }

        foreach (var pending in response.Outcome.PendingTasks.Where(p => view.Find<SwarmTask>(p.ExampleTaskId) is null))
        {
            pending.ExampleTaskId = "";
        }

        foreach (var hold in response.Outcome.Holds.Where(h => view.Find<SwarmTask>(h.ExampleTaskId) is null))
        {
            hold.ExampleTaskId = "";
        }
    }
}
