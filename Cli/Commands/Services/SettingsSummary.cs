using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;
using RouteGrammar = SwarmOrleans.Compose.Grammars.Routes;

namespace SwarmOrleans.Cli.Commands.Services;

/// <summary>Routes, autoscaling, canaries, dependencies, the schedule and host access as <c>service inspect</c> shows them.</summary>
internal static class SettingsSummary
{
    public static void AddStart(Summary summary, Service service)
    {
        summary.Add("Routes", string.Join(' ', service.Spec.Routes.Select(RouteGrammar.Format)));
        AddPolicies(summary, service.Spec);
        summary.Add("Depends on", string.Join(", ", service.Spec.DependsOn.Select(Dependencies.Format))).Add("Rollout", service.DependencyWait?.Message);
        if (service is not { Spec.Schedule: { } schedule, ScheduleStatus: { } status })
        {
            return;
        }

        summary.Add("Schedule", $"{schedule.Cron} ({(schedule.TimeZone.Length > 0 ? schedule.TimeZone : "UTC")})").Add(" Overlap", schedule.Overlap.ToString().ToLowerInvariant())
            .Add(" Deadline", schedule.Deadline is { Seconds: > 0 } deadline ? $"{deadline.Seconds}s" : null).Add(" Error", status.Error).Add(" Next run", Text.Time(status.NextDue));
        foreach (var run in status.Runs.Reverse())
        {
            var took = run.EndedAt is null ? "" : $" after {(run.EndedAt - run.StartedAt).Seconds}s";
            summary.Add(" Run", $"{Text.Time(run.Due)} {Text.Upper(run.State)}{took}{(run.Manual ? " (manual)" : "")}");
        }
    }

    public static void AddHost(Summary summary, ContainerSpec container)
    {
        var access = container.HostAccess ?? new HostAccess();
        summary.Add("  Privileged", access.Privileged ? "true" : null).Add("  PID", access.HostPid ? "host" : null).Add("  IPC", access.HostIpc ? "host" : null)
            .Add("  Devices", string.Join(", ", access.Devices.Select(Devices.Format)))
            .Add("  GPUs", string.Join("; ", access.Gpus.Select(g => g.Count switch { Gpus.All => "all", 0 => $"device={string.Join(',', g.DeviceIds)}", _ => $"{g.Count}" })))
            .Add("  Shm size", container.ShmSize > 0 ? $"{container.ShmSize} bytes" : null)
            .Add("  Secret env", string.Join(", ", container.SecretEnv))
            .Add("  Address env", container.AddressEnv)
            .Add("  Pull policy", container.PullPolicy == default ? null : container.PullPolicy.ToString().ToLowerInvariant());
    }

    private static void AddPolicies(Summary summary, ServiceSpec spec)
    {
        if (spec.Autoscale is { } scale)
        {
            summary.Add("Autoscale", $"{Math.Max(1, scale.MinReplicas)} to {scale.MaxReplicas} replicas").Add(" CPU target", scale.TargetNanoCpus > 0 ? $"{scale.TargetNanoCpus / 1e9}" : null)
                .Add(" Memory target", scale.TargetMemoryBytes > 0 ? ByteSize.Format(scale.TargetMemoryBytes) : null)
                .Add(" Window", scale.StabilizationWindow is { } window ? Text.Span(window) : null);
        }

        if (spec.Update?.Canary is { } canary)
        {
            summary.Add("Canary", $"{canary.Percent}%").Add(" Max errors", canary.HasMaxErrorPercent ? $"{canary.MaxErrorPercent}% for {Text.Span(canary.Duration)}" : null)
                .Add(" Min requests", canary.MinRequests > 0 ? $"{canary.MinRequests}" : null);
        }
    }
}
