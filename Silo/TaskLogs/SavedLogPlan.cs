using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Disks;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.TaskLogs;

/// <summary>What a subscription with saved logs asks for, and what it cannot reach. Pure.</summary>
internal static class SavedLogPlan
{
    public static LogMessage Warning(string text) => new() { Context = new LogContext(), Warning = text };

    /// <summary>Adds the earlier services of the same names, which for a deployer may be another owner's.</summary>
    public static SavedLogSelector SelectorOf(StoreView view, SubscribeLogsRequest request, bool isDeployer)
    {
        if (isDeployer)
        {
            return new SavedLogSelector();
        }

        if (request.Saved.ServiceNames.Concat(request.Saved.Stacks).Concat(request.Selector.TaskIds).Contains(""))
        {
            throw UseCaseException.Invalid("log selector must not have an empty name or ID");
        }

        var services = request.Selector.ServiceIds.Select(view.Find<Service>).OfType<Service>();
        return new SavedLogSelector(request.Saved) { ServiceNames = { services.Select(s => s.Spec.Annotations.Name) } };
    }

    /// <summary>Any node may have had a task of the service.</summary>
    public static IEnumerable<string> NodesOf(StoreView view, SubscribeLogsRequest request) =>
        MayBeAnywhere(view, request)
            ? view.All<Node>().Where(ProtocolLevels.RunsSwarmd).Select(node => node.Id)
            : [];

    public static IEnumerable<string> WarningsOf(
        StoreView view, SubscribeLogsRequest request, IEnumerable<TimelineEvent> removals)
    {
        if (LogLimits.AgeOf(view.Cluster?.Spec?.LogRetention) == TimeSpan.Zero)
        {
            yield return "removed containers have no logs, because the cluster's --log-retention is 0";
        }

        if (!MayBeAnywhere(view, request))
        {
            yield break;
        }

        foreach (var node in view.All<Node>().Where(node => node.IsEngine()))
        {
            yield return $"node {node.DisplayName()} has no saved logs: it is a stock Docker engine";
        }

        foreach (var removal in removals)
        {
            yield return $"node {removal.Node.Name} was removed, with any logs that it had";
        }
    }

    private static bool MayBeAnywhere(StoreView view, SubscribeLogsRequest request) =>
        request.Saved is { } saved
        && (request.Selector.ServiceIds.Count + saved.ServiceNames.Count + saved.Stacks.Count > 0
            || request.Selector.TaskIds.Any(id => view.Find<SwarmTask>(id) is null));
}
