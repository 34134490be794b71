using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Compose;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;
using Strategy = SwarmOrleans.Contracts.Placement.Types.Strategy;

namespace SwarmOrleans.EngineApi;

/// <summary>
/// Settings of services that the Engine API has no field for: clients give them as labels, <c>swarmorleans.rebalance=true</c>. What was set otherwise stays when a
/// client that knows nothing of it updates the service.
/// </summary>
internal static class SettingLabels
{
    private const string Prefix = "swarmorleans.";

    // The one that turns rebalancing off comes after its details.
    private static readonly Setting[] All =
    [
        new("rebalance-max-moving", (s, f, v) => Rebalance(s).MaxMoving = Number(f, v), KeepRebalance),
        new("rebalance-cool-down", (s, f, v) => Rebalance(s).CoolDown = Durations.Parse(f, v), KeepRebalance),
        new("rebalance", (s, f, v) => s.Rebalance = Flag(f, v) ? Rebalance(s) : null, KeepRebalance),
        new("update-progress-deadline", (s, f, v) => Update(s).ProgressDeadline = Durations.Parse(f, v), (old, s) => Keep(old.Update, s.Update)),
        new("rollback-progress-deadline", (s, f, v) => Rollback(s).ProgressDeadline = Durations.Parse(f, v), (old, s) => Keep(old.Rollback, s.Rollback)),
        new("placement-strategy", (s, f, v) => Placement(s).Strategy = StrategyOf(f, v), KeepStrategy),
    ];

    /// <summary>Sets what the labels say.</summary>
    /// <param name="spec">As the client sent it.</param>
    /// <param name="stored">The service's present spec; null for a new service.</param>
    /// <exception cref="ApiException">A label is not known, or its value breaks a rule.</exception>
    public static void Apply(ServiceSpec spec, ServiceSpec? stored)
    {
        var labels = spec.Annotations.Labels;
        if (labels.Keys.FirstOrDefault(l => l.StartsWith(Prefix, StringComparison.Ordinal) && All.All(s => s.Label != l)) is { } unknown)
        {
            throw ApiException.BadRequest($"label {unknown}: is not known; there are {string.Join(", ", All.Select(s => s.Label))}");
        }

        foreach (var setting in All.Where(s => stored?.Annotations.Labels.ContainsKey(s.Label) == false))
        {
            setting.Keep(stored!, spec);
        }

        try
        {
            foreach (var setting in All)
            {
                if (labels.TryGetValue(setting.Label, out var value))
                {
                    setting.Set(spec, setting.Label, value);
                }
            }
        }
        catch (InvalidValueException e)
        {
            throw ApiException.BadRequest($"label {e.Message}");
        }
    }

    private static RebalancePolicy Rebalance(ServiceSpec spec) => spec.Rebalance ??= new RebalancePolicy();

    private static UpdateConfig Update(ServiceSpec spec) => spec.Update ??= new UpdateConfig { Parallelism = 1, Delay = new Duration() };

    private static UpdateConfig Rollback(ServiceSpec spec) => spec.Rollback ??= new UpdateConfig { Parallelism = 1, Delay = new Duration() };

    private static Placement Placement(ServiceSpec spec) => spec.Task.Placement ??= new Placement();

    private static void KeepRebalance(ServiceSpec stored, ServiceSpec spec)
    {
        // One label is enough to say that labels decide.
        if (All.All(s => !s.Label.StartsWith($"{Prefix}rebalance", StringComparison.Ordinal) || !stored.Annotations.Labels.ContainsKey(s.Label)))
        {
            spec.Rebalance = stored.Rebalance?.Clone();
        }
    }

    private static void Keep(UpdateConfig? stored, UpdateConfig? next)
    {
        if (next is not null)
        {
            next.ProgressDeadline = stored?.ProgressDeadline?.Clone();
        }
    }

    private static void KeepStrategy(ServiceSpec stored, ServiceSpec spec)
    {
        if (stored.Task?.Placement is { Strategy: not Strategy.Default } placement)
        {
            Placement(spec).Strategy = placement.Strategy;
        }
    }

    private static bool Flag(string label, string value) => value switch
    {
        "true" => true,
        "false" => false,
        _ => throw new InvalidValueException(label, value, "is neither true nor false"),
    };

    private static uint Number(string label, string value) =>
        uint.TryParse(value, System.Globalization.CultureInfo.InvariantCulture, out var number) ? number : throw new InvalidValueException(label, value, "is not a number");

    private static Strategy StrategyOf(string label, string value) => value switch
    {
        "spread" => Strategy.Spread,
        "binpack" => Strategy.Binpack,
        _ => throw new InvalidValueException(label, value, "is neither spread nor binpack"),
    };

    /// <summary>One setting.</summary>
    private sealed record Setting(string Name, Action<ServiceSpec, string, string> Set, Action<ServiceSpec, ServiceSpec> Keep)
    {
        public string Label { get; } = Prefix + Name;
    }
}
