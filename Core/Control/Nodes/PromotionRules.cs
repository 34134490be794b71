using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Nodes;

/// <summary>Keeps a node from becoming a manager while it lacks a capability that the swarm uses. Pure.</summary>
public static class PromotionRules
{
    /// <summary>Why a node with these capabilities must not become a manager; null if it may.</summary>
    public static string? AdmissionError(StoreView view, ICollection<string> capabilities)
    {
        ArgumentNullException.ThrowIfNull(view);
        return NodeCapabilities.All.Where(c => !capabilities.Contains(c.Name))
            .Select(c => UserOf(view, c) is { } user ? $"it does not support {c.Feature}, which {user} uses; upgrade its swarmd first" : null).FirstOrDefault(e => e is not null);
    }

    /// <summary>Refuses to promote a node that would ignore a setting or fail to read the store.</summary>
    internal static void RequirePromotable(StoreView view, Node node)
    {
        if (node.Description is { } description && AdmissionError(view, description.Capabilities) is { } error)
        {
            throw UseCaseException.Precondition($"cannot promote node {description.Hostname}: {error}");
        }
    }

    private static string? UserOf(StoreView view, NodeCapability capability) =>
        view.All<Service>().FirstOrDefault(s => capability.IsUsedBy(s.Spec) || capability.IsUsedBy(s.ActiveSpec()))
            is { } service ? $"service {service.Spec.Annotations.Name}"
        : capability == NodeCapabilities.LocalVolumes && (view.LocalVolumes.HasRows || view.Cluster?.Spec is { VolumeAffinity: not VolumeAffinity.Default }) ? "the swarm"
        : capability == NodeCapabilities.VolumeGuard && CopyIdentities.AreInUse(view) ? "the swarm"
        : capability == NodeCapabilities.MountGuard && CopySources.AreInUse(view) ? "the swarm"
        : capability == NodeCapabilities.Migration && (view.Cluster?.Conversion is not null || view.All<Node>().Any(n => n.FormerManager is not null)) ? "the swarm"
        : capability == NodeCapabilities.Routes && view.IngressConfig is not null ? "the swarm"
        : capability == NodeCapabilities.AcmeOptions && AcmeSettings.NeedAcmeOptions(view, view.IngressConfig)
            ? "the swarm"
        : capability == NodeCapabilities.EdgeOptions && IngressSettings.NeedEdgeOptions(view, view.IngressConfig)
            ? "the swarm"
        : capability == NodeCapabilities.ReplacedCertificates && ReplacedCertificates.In(view.IngressConfig).Any()
            ? "the swarm"
        : capability == NodeCapabilities.AccessLog && view.IngressConfig is { Spec.DisableAccessLog: true }
            ? "the swarm"
        : capability == NodeCapabilities.Deployers && view.Cluster?.Logins?.Logins.FirstOrDefault(l => l is { Stacks.Count: > 0, RevokedAt: null }) is { } login ? $"login {login.Name}"
        : capability == NodeCapabilities.StackPatterns && StackPatterns.InUse(view) is [var pattern, ..]
            ? $"a credential or grant for {pattern}"
        : capability == NodeCapabilities.ClusterVolumes && view.All<Volume>().FirstOrDefault() is { } volume ? $"volume {volume.Spec.Annotations.Name}"
        : capability == NodeCapabilities.Lifecycle && view.All<Service>().Any(s => s.IsStopped()) ? "a stopped service"
        : capability == NodeCapabilities.OrderedStarts && view.All<Service>().Any(s => s.PendingStart is not null)
            ? "a pending start"
        : capability == NodeCapabilities.StoppedSchedules
            && view.All<Service>().Any(s => s is { Spec.Schedule: not null, Command: not null })
            ? "a scheduled job"
        : capability == NodeCapabilities.SafeRollbacks && view.All<Service>().Any(s => s.SkippedRun is not null)
            ? "a migration that was rolled back"
        : capability == NodeCapabilities.Admission && view.Count<StackOrder>() > 0 ? "the swarm"
        : capability == NodeCapabilities.StoredVariables && view.Count<StackVariables>() > 0 ? "the swarm"
        : capability == NodeCapabilities.Releases && view.Count<Release>() > 0 ? "the swarm"
        : capability == NodeCapabilities.RequestVerdicts && view.All<Service>().Any(RequestVerdicts.IsOpen)
            ? "a release"
        : capability == NodeCapabilities.Standby && view.All<Service>().Any(s => s.RequestVerdict?.Diverts == true
            && RequestVerdicts.IsOpen(s))
            ? "a release"
        : capability == NodeCapabilities.StackMaintenance && view.IngressConfig is { Maintenance.Count: > 0 }
            ? $"project {view.IngressConfig.Maintenance[0].Stack}"
        : capability == NodeCapabilities.VariableReferences
            && view.All<StackVariables>().Any(row => row.Variables.Any(variable => variable.Template.Length > 0))
            ? "the swarm"
        : capability == NodeCapabilities.EarlierRoutes && view.All<Service>().Any(s => s.EarlierRoutes.Count > 0)
            ? "an update"
        : capability == NodeCapabilities.Notifications && view.Count<NotificationChannel>() > 0 ? "the swarm"
        : capability == NodeCapabilities.EmailNotifications
            && view.All<NotificationChannel>().Any(channel => channel.Format == ChannelFormat.Email)
            ? "the swarm"
        : capability == NodeCapabilities.OffsiteBackups
            && view.Count<BackupTarget>() + view.Count<VolumeRestore>() + view.Count<Recovery>() > 0
            ? "the swarm"
        : capability == NodeCapabilities.BindBackups
            && view.All<BackupTarget>().Any(t => t.Settings?.BindMounts == true)
            ? "the swarm"
        : capability == NodeCapabilities.Restores && VolumeRestores.AreInUse(view) ? "the swarm"
        : capability == NodeCapabilities.DumpContents && DumpCoverage.NeedsCapableManagers(view)
            ? "the swarm"
        : capability == NodeCapabilities.BackupChecks && BackupHealth.NeedsCapableManagers(view)
            ? "the swarm"
        : capability == NodeCapabilities.ContinuousBackups && WalSources.NeedCapableManagers(view) ? "the swarm"
        : capability == NodeCapabilities.WalForks && WalFacts.HasInheritedRanges(view) ? "the swarm"
        : capability == NodeCapabilities.ReversibleMoves && MoveSwaps.Open(view).Any() ? "a volume move"
        : capability == NodeCapabilities.DatabaseUpgrades && UpgradeFacts.KeptSpecs(view).Any()
            ? "the swarm"
        : capability == NodeCapabilities.Maintenance && view.All<Node>().Any(n => n.Retirement is not null)
            ? "a retirement"
        : capability == NodeCapabilities.History && view.Cluster?.Spec?.LogRetention is not null ? "the swarm"
        : capability == NodeCapabilities.TelemetryExport && view.Cluster?.Spec?.Telemetry is not null ? "the swarm"
        : capability == NodeCapabilities.LogLimit && view.Cluster?.Spec is { DisableLogLimit: true } ? "the swarm"
        : capability == NodeCapabilities.EncryptNetworks && view.Cluster?.Spec?.EncryptNetworks == true ? "the swarm"
        : capability == NodeCapabilities.EncryptTraffic && TrafficRules.IsInUse(view) ? "the swarm"
        : capability == NodeCapabilities.ImageStore && (view.Count<StoredImage>() > 0 || view.Cluster?.Spec?.ImageQuotaBytes > 0) ? "the swarm"
        : capability == NodeCapabilities.ImageExpiry && view.All<StoredImage>().Any(image => image.Expiry is not null)
            ? "the swarm"
        : capability == NodeCapabilities.RegistryCopies && view.All<StoredImage>().Any(image => image.Origins.Count > 0)
            ? "the swarm"
        : capability == NodeCapabilities.AutomaticBackups && view.Cluster?.Spec?.BackupPolicy is { IsEnabled: true } ? "the swarm"
        : null;
}
