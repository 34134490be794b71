using Docker.DotNet.Models;

namespace SwarmOrleans.Agent.Docker;

/// <summary>A container's health status, from the service's health check or else the image's.</summary>
internal static class ContainerHealth
{
    private const long DefaultRetries = 3;

    private static readonly TimeSpan MinPeriod = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan EnginesInterval = TimeSpan.FromSeconds(30);

    public static bool IsChecked(ContainerInspectResponse container) => container.Config?.Healthcheck?.Test is { Count: > 0 } test && test[0] != "NONE";

    // Engines call a container unhealthy from the moment that it has ended.
    public static bool IsUnhealthy(ContainerInspectResponse container) =>
        container.State is { Running: true } && HasFailed(container);

    // The engine calls a container unhealthy from a pause until its next successful check, though none has failed.
    public static bool HasFailed(ContainerInspectResponse container)
    {
        var retries = container.Config?.Healthcheck?.Retries is { } given and > 0 ? given : DefaultRetries;
        return container.State?.Health is { Status: "unhealthy" } health && health.FailingStreak >= retries;
    }

    /// <summary>The polling interval: half the health check interval, within bounds.</summary>
    public static TimeSpan PeriodOf(ContainerInspectResponse container)
    {
        var interval = container.Config?.Healthcheck?.Interval is { } given && given > TimeSpan.Zero ? given : EnginesInterval;
        return TimeSpan.FromTicks(Math.Clamp(interval.Ticks / 2, MinPeriod.Ticks, MaxPeriod.Ticks));
    }
}
