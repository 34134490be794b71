using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Specs;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using FailureAction = SwarmOrleans.Contracts.UpdateConfig.Types.FailureAction;
using Order = SwarmOrleans.Contracts.UpdateConfig.Types.UpdateOrder;

namespace SwarmOrleans.Control.Releases;

/// <summary>The update settings of a routed Compose service, where its files are silent (REL-7). Pure.</summary>
internal static class SafeDefaults
{
    /// <summary>Completes a spec that a deployment is about to store.</summary>
    /// <param name="spec">The resolved spec, which is modified.</param>
    /// <param name="stored">The deployed service; null for a new one.</param>
    /// <param name="unset">The settings that its files leave out; null outside a Compose project.</param>
    /// <returns>Which order applies and why; empty unless the service is routed.</returns>
    public static string Apply(ServiceSpec spec, Service? stored, UpdateDefaults? unset)
    {
        if (unset is null || !spec.IsRouted())
        {
            return "";
        }

        var isFromEarlierVersion = stored is { HasSafeDefaults: false };
        var chosen = new UpdateDefaults
        {
            Order = unset.Order && !isFromEarlierVersion,
            FailureAction = unset.FailureAction && !isFromEarlierVersion,

            // An upgrade alone changes no spec.
            Monitor = unset.Monitor && !(isFromEarlierVersion && stored!.Spec.Equals(spec)),
        };
        Set(spec, chosen, stored?.Spec);
        if (stored is not null && MustTryNewPort(spec, stored.Spec))
        {
            spec.Task.ForceUpdate++;
        }

        return isFromEarlierVersion ? Suggest(spec, unset) : Explain(spec);
    }

    /// <summary>In an update of one service, a default stays one until the request changes its value.</summary>
    public static void Carry(ServiceSpec spec, ServiceSpec stored)
    {
        if (stored.Update is not { Defaults: { } defaults } old || spec.Update is not { } update)
        {
            return;
        }

        var chosen = new UpdateDefaults
        {
            Order = defaults.Order && update.Order == old.Order,
            FailureAction = defaults.FailureAction && update.FailureAction == old.FailureAction,
            Monitor = defaults.Monitor && Equals(update.Monitor, old.Monitor),
        };
        Set(spec, chosen, stored);
    }

    // Running tasks would get the requests at once, whether or not they listen there. New ones must be ready first.
    private static bool MustTryNewPort(ServiceSpec spec, ServiceSpec stored)
    {
        var added = RoutedPortsOf(spec).Except(RoutedPortsOf(stored));
        return spec.Update is { Defaults.Order: true, Order: Order.StartFirst }
            && added.Any()
            && RolloutRules.HaveSameTasks(spec, stored);
    }

    private static IEnumerable<uint> RoutedPortsOf(ServiceSpec spec) =>
        spec.ForwardedRoutes().Select(route => route.TargetPort);

    private static void Set(ServiceSpec spec, UpdateDefaults chosen, ServiceSpec? stored)
    {
        if (chosen is { Order: false, FailureAction: false, Monitor: false })
        {
            return;
        }

        var update = SettingTable.Update(spec);
        update.Defaults = chosen;
        if (chosen.FailureAction)
        {
            update.FailureAction = FailureAction.Rollback;
        }

        if (chosen.Monitor)
        {
            // An upgrade alone changes no spec, so the default that version 0.6.0 has stored stays with its tasks.
            var isSame = stored?.Update?.Defaults?.Monitor == true && RolloutRules.HaveSameTasks(stored, spec);
            update.Monitor = isSame ? stored!.Update.Monitor : Duration.FromTimeSpan(RolloutRules.DefaultMonitor);
        }

        UpdateOrders.Choose(spec);
    }

    private static string Explain(ServiceSpec spec)
    {
        var order = spec.Update?.Order == Order.StartFirst ? "start-first" : "stop-first";
        if (spec.Update?.Defaults?.Order != true)
        {
            return $"updates {order}, as its update_config says";
        }

        var fallback = StopFirstFallback.NeedsRoom(spec.Task)
            ? "; without room for a second task, it stops the old one first"
            : "";
        return UpdateOrders.ObstacleOf(spec) is { } obstacle
            ? $"updates {order}, because it has {obstacle}"
            : $"updates {order}, because it has a route and nothing that two tasks cannot share{fallback}";
    }

    private static string Suggest(ServiceSpec spec, UpdateDefaults unset)
    {
        var order = unset.Order ? "updates stop-first, as when an earlier version deployed it" : Explain(spec);
        var settings = new List<string>();
        if (unset.Order && UpdateOrders.ObstacleOf(spec) is null)
        {
            settings.Add("\"order: start-first\"");
        }

        if (unset.FailureAction)
        {
            settings.Add("\"failure_action: rollback\"");
        }

        return settings.Count == 0
            ? order
            : $"{order}; for safer releases, set {string.Join(" and ", settings)} under deploy.update_config";
    }
}
