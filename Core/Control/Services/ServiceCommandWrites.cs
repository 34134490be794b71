using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Services;

/// <summary>Stores the stop, start or restart of a service. Its reconciler applies it (LIF-5).</summary>
public sealed class ServiceCommandWrites(ISwarmStore store)
{
    private const long MaxTimeoutSeconds = 24 * 60 * 60;

    /// <returns>The stored command.</returns>
    /// <exception cref="UseCaseException">It is refused, or cannot be committed.</exception>
    public async Task<ServiceCommand> StoreAsync(
        ServiceCommand.Types.Action action, ServiceCommandRequest request, CancellationToken cancellationToken)
    {
        RequireValid(request.StopTimeout);
        var command = new ServiceCommand();
        await store.DecideAsync(
            await store.ViewAsync(cancellationToken),
            view =>
            {
                var service = Find(view, request.ServiceId, action);
                command = new ServiceCommand
                {
                    Action = action,
                    Sequence = (service.Command?.Sequence ?? 0) + 1,
                    StopTimeout = request.StopTimeout,
                };
                return Admit(view, [new Service(service) { Command = command, PendingStart = null }]);
            },
            cancellationToken);
        return command;
    }

    /// <summary>Stores the starts of several services in one transaction (DEP-5).</summary>
    /// <exception cref="UseCaseException">One is refused, or they cannot be committed.</exception>
    public async Task StartAsync(StartServicesRequest request, CancellationToken cancellationToken)
    {
        if (request.ServiceIds.Count == 0)
        {
            throw UseCaseException.Invalid("service_ids: at least one service is required");
        }

        await store.DecideAsync(await store.ViewAsync(cancellationToken), Decide, cancellationToken);

        StoreTransaction Decide(StoreView view)
        {
            var selection = request.ServiceIds.Union(request.AwaitedServiceIds).Select(view.Find<Service>);
            var order = new StartOrder(selection.OfType<Service>());
            var started = new List<Service>();
            foreach (var id in request.ServiceIds.Distinct())
            {
                var service = Find(view, id, ServiceCommand.Types.Action.Start).Clone();
                order.Request(service);
                started.Add(service);
            }

            return Admit(view, started);
        }
    }

    /// <exception cref="UseCaseException">The timeout is out of range.</exception>
    internal static void RequireValid(Duration? stopTimeout)
    {
        if (stopTimeout is { Seconds: < 0 or > MaxTimeoutSeconds } or { Nanos: < 0 or > 999_999_999 })
        {
            throw UseCaseException.Invalid("stop_timeout: must be from 0s to 24h");
        }
    }

    private static StoreTransaction Admit(StoreView view, IEnumerable<Service> commanded)
    {
        var services = commanded.Select(s => new ProposedService(view.Find<Service>(s.Id), s) { KeepsSpec = true });
        return ServiceAdmission.Admit(new Proposal(view, ChangeIntent.Update, [.. services])).Transaction;
    }

    private static Service Find(StoreView view, string id, ServiceCommand.Types.Action action)
    {
        var service = view.Find<Service>(id) ?? throw UseCaseException.NotFound("service", id);
        var name = service.Spec.Annotations.Name;
        if (service.PendingDelete)
        {
            throw UseCaseException.Precondition($"service {name} is being removed: its tasks are stopping");
        }

        if (!CommandRules.Takes(service, action))
        {
            throw UseCaseException.Precondition(CommandRules.RefusalOf(service));
        }

        return service;
    }
}
