using Grpc.Core;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Cli.Objects;

/// <summary>
/// Finds a service by its name in its stack's files. Only commands that read may: tomorrow, "web" can be another
/// project's.
/// </summary>
internal static class ShortNames
{
    /// <summary>By its ID or name; failing that, by its short name, or the name of one of its tasks.</summary>
    public static async Task<Service> ServiceAsync(
        ControlClient client, string text, CancellationToken cancellationToken)
    {
        if (await Lookup.OrNullAsync(Lookup.ExactServiceAsync(client, text, cancellationToken)) is { } service)
        {
            return service;
        }

        var found = await ListAsync(client, text, cancellationToken);
        if (found.Count == 0 && await TaskNames.FindAsync(client, text, cancellationToken) is { } task)
        {
            return await Lookup.ExactServiceAsync(client, task.ServiceId, cancellationToken);
        }

        return found is [var only] ? only : throw NotFound(text, found);
    }

    /// <summary>For the past, where a removed service that had exactly this name comes first. Null for that.</summary>
    public static async Task<Service?> InHistoryAsync(
        CallInvoker manager, string text, CancellationToken cancellationToken)
    {
        var client = new ControlClient(manager);
        if (await Lookup.OrNullAsync(Lookup.ExactServiceAsync(client, text, cancellationToken)) is { } exact)
        {
            return exact;
        }

        var service = await Lookup.OrNullAsync(ServiceAsync(client, text, cancellationToken));
        return service is null || await HasEventsAsync(manager, text, cancellationToken) ? null : service;
    }

    /// <summary>The services that have this short name.</summary>
    public static async Task<List<Service>> ListAsync(
        ControlClient client, string text, CancellationToken cancellationToken)
    {
        var all = await StackServices.ListAsync(client, stack: "", leaving: false, cancellationToken);
        return [.. all.Where(service => Of(service) == text)];
    }

    public static string Of(Service service) =>
        StackServices.KeyOf(service.Spec.Annotations.Labels[StackNames.StackLabel], service.Spec);

    public static CommandException NotFound(string text, List<Service> alike)
    {
        var names = alike.Select(service => service.Spec.Annotations.Name).Order(StringComparer.Ordinal).Take(10);
        var hint = alike.Count == 0 ? "" : $"; use the full name: {string.Join(" or ", names)}";
        return new CommandException($"service {text} not found{hint}") { IsNotFound = true };
    }

    private static async Task<bool> HasEventsAsync(CallInvoker manager, string name, CancellationToken stop)
    {
        try
        {
            var query = new EventQuery { Service = name, Limit = 1 };
            var history = new SwarmHistory.SwarmHistoryClient(manager);
            return (await history.ListEventsAsync(query, cancellationToken: stop)).Events.Count > 0;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
        {
            return false;
        }
    }
}
