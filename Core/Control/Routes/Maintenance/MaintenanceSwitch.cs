using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Routes;

/// <summary>Turns a stack's maintenance on and off. It belongs to the stack's name, and to no release.</summary>
/// <param name="store">The replica itself: a deployer's request is authorized by its stack.</param>
/// <param name="time">Clock.</param>
public sealed class MaintenanceSwitch(ISwarmStore store, TimeProvider time)
{
    private const int MaxAllowed = 100;
    private const int MaxStacks = 200;

    /// <summary>Stores the setting.</summary>
    /// <exception cref="UseCaseException">It is invalid, or the stack has no route.</exception>
    public async Task<SetMaintenanceResponse> SetAsync(
        SetMaintenanceRequest request, CancellationToken cancellationToken)
    {
        Validate(request);
        var response = new SetMaintenanceResponse();
        await store.DecideAsync(await store.ViewAsync(cancellationToken), Decide, cancellationToken);
        response.Warnings.AddRange(request.IsOn ? WarningsOf(store.Current, request.Stack) : []);
        return response;

        StoreTransaction Decide(StoreView view)
        {
            var next = Apply(view, request);
            response.HasChanged = !next.Equals(view.IngressConfig);
            return response.HasChanged
                ? new StoreTransaction().Update(next)
                : new StoreTransaction().RequireUnchanged(view.IngressConfig!);
        }
    }

    internal static IEnumerable<Service> RoutedServicesOf(StoreView view, string stack) =>
        view.Services.HoldingKey(StoreKeys.UseOfRoutes).Where(service => ProblemObjects.StackOf(service) == stack);

    private static void Validate(SetMaintenanceRequest request)
    {
        if (request.Stack.Length == 0)
        {
            throw UseCaseException.Invalid("stack: a name is required");
        }

        if (request.Allow.Count > (request.IsOn ? MaxAllowed : 0))
        {
            throw UseCaseException.Invalid($"allow: at most {MaxAllowed} entries, and none when turning it off");
        }

        if (request.Allow.Any(range => RouteSyntax.ParseRange(range) is null))
        {
            throw UseCaseException.Invalid("allow: must be an IP address or a CIDR range such as 10.0.0.0/8");
        }
    }

    private static IEnumerable<string> WarningsOf(StoreView view, string stack)
    {
        var published = view.LabelledWith(stack).OfType<Service>().Where(s => s.Spec.Endpoint?.Ports.Count > 0);
        foreach (var name in published.Select(service => service.Spec.Annotations.Name).Order(StringComparer.Ordinal))
        {
            yield return $"the published ports of {name} stay open";
        }
    }

    private IngressConfig Apply(StoreView view, SetMaintenanceRequest request)
    {
        var stored = view.IngressConfig?.Maintenance.FirstOrDefault(each => each.Stack == request.Stack);
        if ((stored is null || request.IsOn) && !RoutedServicesOf(view, request.Stack).Any())
        {
            throw UseCaseException.Precondition($"project {request.Stack} is not deployed, or has no route");
        }

        if (view.IngressConfig is not { } config || (request.IsOn && !config.Spec.Enabled))
        {
            throw UseCaseException.Precondition("the ingress proxy is disabled, so no route is served");
        }

        var next = config.Clone();
        if (request.IsOn && stored?.Allow.Equals(request.Allow) == true)
        {
            return next;
        }

        if (stored is not null)
        {
            next.Maintenance.Remove(stored);
        }

        if (request.IsOn)
        {
            MakeRoom(view, next);
            next.Maintenance.Add(new StackMaintenance
            {
                Stack = request.Stack,
                Allow = { request.Allow },
                Since = stored?.Since ?? time.GetUtcNow().ToTimestamp(),
                User = UserCall.UserName,
            });
        }

        return next;
    }

    private static void MakeRoom(StoreView view, IngressConfig config)
    {
        if (config.Maintenance.Count < MaxStacks)
        {
            return;
        }

        if (config.Maintenance.FirstOrDefault(each => !RoutedServicesOf(view, each.Stack).Any()) is not { } removed)
        {
            throw UseCaseException.Precondition($"at most {MaxStacks} projects can be in maintenance");
        }

        config.Maintenance.Remove(removed);
    }
}
