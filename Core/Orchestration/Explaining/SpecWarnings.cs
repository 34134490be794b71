using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Orchestration.Explaining;

/// <summary>Warns of valid but probably unintended settings when a service is created, updated or explained.</summary>
public static class SpecWarnings
{
    /// <summary>One sentence each, with the field that it is about first.</summary>
    public static IReadOnlyList<string> Of(ServiceSpec spec)
    {
        string?[] warnings =
        [
            EndlessRestarts(spec.Task?.Restart),
            UselessDelay("update", spec.Update),
            UselessDelay("rollback", spec.Rollback),
            EndlessRun(spec),
            EndlessDrain(spec),
            UselessSwapLimit(spec.Task?.Resources),
        ];
        return [.. warnings.OfType<string>()];
    }

    /// <summary>
    /// Why the limit of a restart policy is never reached; null when it can be. Restarts are as far apart as the delay at least, so that no window may hold as
    /// many as are allowed (RST-9).
    /// </summary>
    internal static string? EndlessRestarts(RestartPolicy? policy)
    {
        if (policy is null or { MaxAttempts: 0 } or { Condition: RestartPolicy.Types.RestartCondition.None })
        {
            return null;
        }

        var (window, delay) = (policy.Window.Or(TimeSpan.Zero), policy.Delay.Or(NormalSpec.DefaultRestartDelay));
        return window > TimeSpan.Zero && policy.MaxAttempts * delay.TotalSeconds >= window.TotalSeconds
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"restart: a failing task restarts indefinitely: with a delay of {Text(delay)}, {policy.MaxAttempts} restarts never fall into a window of {Text(window)}; lengthen or remove the window")
            : null;
    }

    private static string? EndlessRun(ServiceSpec spec) =>
        spec is { Schedule.Overlap: not JobSchedule.Types.Overlap.Replace, Task.Restart: { MaxAttempts: 0, Condition: not RestartPolicy.Types.RestartCondition.None } }
            ? "restart: a failing run restarts indefinitely, and no later run starts meanwhile; set a maximum of restart attempts"
            : null;

    private static string? EndlessDrain(ServiceSpec spec)
    {
        var replicas = spec.Replicated?.Replicas ?? 0;
        var isStartFirst = spec.Update?.Order == UpdateConfig.Types.UpdateOrder.StartFirst;
        if (replicas == 0 || spec.MinReady < replicas || isStartFirst)
        {
            return null;
        }

        return $"min-ready: {spec.MinReady} of {replicas} replicas must stay ready, so drains and rebalancing wait "
            + "indefinitely; add replicas, lower the minimum, or use the update order start-first";
    }

    private static string? UselessSwapLimit(ResourceRequirements? resources) =>
        resources is { SwapBytes: >= 0, Limits: null or { MemoryBytes: 0 } }
            ? "memory swap: has no effect without a memory limit"
            : null;

    private static string? UselessDelay(string field, UpdateConfig? config) =>
        config is { Parallelism: 0 } && config.Delay.Or(TimeSpan.Zero) is var delay && delay > TimeSpan.Zero
            ? $"{field}: all tasks are replaced at once, so the delay of {Text(delay)} has no effect; set a parallelism of 1 to replace them one by one"
            : null;

    private static string Text(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.###}s");
}
