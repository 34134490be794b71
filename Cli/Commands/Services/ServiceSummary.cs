using System.Globalization;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Services;

/// <summary>A service as <c>service inspect</c> shows it.</summary>
internal static class ServiceSummary
{
    public static void Write(TextWriter output, Service service, string replicas)
    {
        var spec = service.Spec;
        var summary = new Summary().Add("ID", service.Id).Add("Name", spec.Annotations.Name);
        if (spec.Annotations.Labels.Count > 0)
        {
            summary.Head("Labels");
            summary.AddPairs("  ", spec.Annotations.Labels);
        }

        summary.Add("Replicas", replicas).Add("Auto-rebalance", spec.Rebalance is null ? null : "enabled");
        summary.Add("Min ready", spec.MinReady == 0 ? null : spec.MinReady.ToString(CultureInfo.InvariantCulture));
        if (service.UpdateStatus is { } update)
        {
            summary.Head("Update Status").Add(" State", Text.Of(update.State)).Add(" Started", Text.Time(update.StartedAt))
                .Add(" Completed", Text.Time(update.CompletedAt)).Add(" Message", update.Message);
        }

        if (service.RebalanceStatus is { } rebalance)
        {
            summary.Head("Rebalance Status").Add(" State", Text.Upper(rebalance.State)).Add(" Started", Text.Time(rebalance.StartedAt))
                .Add(" Completed", Text.Time(rebalance.CompletedAt)).Add(" Message", rebalance.Message);
        }

        SettingsSummary.AddStart(summary, service);
        AddPorts(summary, service);
        AddTemplate(summary.Head("Template"), spec.Task);
        summary.WriteTo(output);
    }

    private static void AddPorts(Summary summary, Service service)
    {
        foreach (var port in Ports.Of(service))
        {
            summary.Add("Port", Ports.Format(port));
        }
    }

    private static void AddTemplate(Summary summary, TaskSpec task)
    {
        summary.Head(" Container").Add("  Image", task.Container?.Image).Add("  Command", Quote(task.Container?.Command))
            .Add("  Args", Quote(task.Container?.Args)).Add("  Env", Quote(task.Container?.Env)).Add("  User", task.Container?.User);
        SettingsSummary.AddHost(summary, task.Container ?? new ContainerSpec());
        foreach (var mount in task.Container?.Mounts ?? [])
        {
            summary.Add("  Mount", $"{Text.Upper(mount.Type).ToLowerInvariant()} {mount.Source} {mount.Target}");
        }

        foreach (var secret in task.Container?.Secrets ?? [])
        {
            summary.Add("  Secret", $"{secret.SecretName} {secret.File?.Name}");
        }

        foreach (var config in task.Container?.Configs ?? [])
        {
            summary.Add("  Config", $"{config.ConfigName} {config.File?.Name}");
        }

        if (task.Placement is { Constraints.Count: > 0 } placement)
        {
            summary.Add(" Constraints", string.Join(", ", placement.Constraints));
        }

        summary.Add(" Volume affinity", task.Placement is { VolumeAffinity: not VolumeAffinity.Default and var affinity } ? affinity.ToString().ToLowerInvariant() : "")
            .Add(" Shares volumes", task.Placement?.ShareVolumes == true ? "yes" : "");
        if (task.Placement is { Strategy: not Placement.Types.Strategy.Default and var strategy })
        {
            summary.Add(" Strategy", strategy.ToString().ToLowerInvariant());
        }

        AddResources(summary, " Reservations", task.Resources?.Reservations);
        AddResources(summary, " Limits", task.Resources?.Limits);
        if (task.Resources?.SwapBytes is { } swap)
        {
            summary.Add(" Swap", swap < 0 ? "unlimited" : $"{swap} bytes");
        }

        summary.Add(" Swappiness", $"{task.Resources?.MemorySwappiness}");
    }

    private static void AddResources(Summary summary, string name, Resources? resources)
    {
        if (resources is null || (resources.NanoCpus == 0 && resources.MemoryBytes == 0))
        {
            return;
        }

        summary.Head(name).Add("  CPU", (resources.NanoCpus / 1e9).ToString(CultureInfo.InvariantCulture))
            .Add("  Memory", resources.MemoryBytes == 0 ? "" : $"{resources.MemoryBytes} bytes");
    }

    private static string Quote(IEnumerable<string>? words)
    {
        var all = words?.ToList() ?? [];
        return all.Count == 0 ? "" : $"[ {string.Join(", ", all)} ]";
    }
}
