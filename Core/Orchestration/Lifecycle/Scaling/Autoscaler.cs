using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Orchestration.Lifecycle;

/// <summary>Decides a service's number of replicas from the usage of its tasks. Pure.</summary>
public static class Autoscaler
{
    private const double Tolerance = 0.1;
    private const ulong MinStepUp = 4;

    private static readonly TimeSpan ScaleUpWindow = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan DefaultWindow = TimeSpan.FromMinutes(5);

    /// <summary>Scales up to the lowest recommendation of the last seconds, or down to the highest of the stabilization window.</summary>
    /// <param name="service">A service with an autoscale policy.</param>
    /// <param name="samples">One for each replica that has a recent sample.</param>
    /// <param name="window">From the previous decision; null at the first.</param>
    /// <param name="now">A monotonic time.</param>
    public static AutoscaleDecision Decide(Service service, IReadOnlyList<Resources> samples, AutoscaleWindow? window, TimeSpan now)
    {
        var (policy, replicas) = (service.Spec.Autoscale, service.Spec.Replicated.Replicas);
        var (needed, cause) = Recommend(policy, replicas, samples);

        // A canary takes load that returns to the replicas when it ends.
        var mayScaleDown = (ulong)samples.Count >= replicas && service.Canary is null;
        var stabilization = policy.StabilizationWindow.Or(DefaultWindow);
        window = AutoscaleWindow.Add(window, now, mayScaleDown ? needed : Math.Max(needed, replicas), stabilization + ScaleUpWindow);
        var (up, down) = (window.Since(now - ScaleUpWindow)?.Min() ?? replicas, window.Since(now - stabilization)?.Max() ?? replicas);
        var wanted = policy.Clamp(up > replicas ? Math.Min(up, replicas + Math.Max(replicas, MinStepUp)) : Math.Min(down, replicas));
        if (wanted == replicas)
        {
            return new AutoscaleDecision(window);
        }

        // The spec keeps its version, so a rollout and its rollback target are not disturbed.
        var scaled = service.Clone();
        scaled.Spec.Replicated.Replicas = wanted;
        return new AutoscaleDecision(window, scaled, $"autoscaled from {replicas} to {wanted} replicas: {cause}");
    }

    // A replica without a sample counts as idle, which never overstates the need.
    private static (ulong Replicas, string Cause) Recommend(AutoscalePolicy policy, ulong replicas, IReadOnlyList<Resources> samples)
    {
        var cpu = For("CPU", policy.TargetNanoCpus / 1e9, samples.Sum(s => s.NanoCpus / 1e9), "");
        var memory = For("memory", policy.TargetMemoryBytes / 1048576.0, samples.Sum(s => s.MemoryBytes / 1048576.0), " MiB");
        return policy.TargetNanoCpus == 0 || memory.Replicas > cpu.Replicas ? memory : cpu;

        (ulong Replicas, string Cause) For(string resource, double target, double total, string unit)
        {
            // A start-first update has more tasks than replicas for a while.
            var average = total / Math.Max(1, Math.Max(replicas, (ulong)samples.Count));
            var ratio = target > 0 ? average / target : 0;
            return (Math.Abs(ratio - 1) <= Tolerance ? replicas : (ulong)Math.Ceiling(replicas * ratio),
                string.Create(CultureInfo.InvariantCulture, $"{resource} usage is {average:0.###}{unit} per task, and the target is {target:0.###}{unit}"));
        }
    }
}

/// <summary>The result of one evaluation.</summary>
/// <param name="Window">The input of the next one.</param>
/// <param name="Service">The scaled service; null for no change.</param>
/// <param name="Reason">The text of the service event.</param>
public sealed record AutoscaleDecision(AutoscaleWindow Window, Service? Service = null, string Reason = "");
