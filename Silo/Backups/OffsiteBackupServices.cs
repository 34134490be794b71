using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Restic;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Images;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Registers off-site backups, restores from them, and recovery.</summary>
internal static class OffsiteBackupServices
{
    public static void AddOffsiteBackups(this IServiceCollection services)
    {
        services.AddSingleton<IRepositories>(s => new ResticRepositories(s.Time()));
        services.AddSingleton<TargetRepositories>();
        services.AddSingleton<IBackupAgents, BackupAgents>();
        services.AddSingleton<IClusterUploads, ClusterUploads>();
        services.AddSingleton<SeriesGuard>();
        services.AddSingleton<RepositoryChecker>();
        services.AddSingleton<StoppedBackups>();
        services.AddSingleton<IBackupRunner, BackupRunner>();
        services.AddSingleton<IRestoreInquiry, RestoreInquiry>();
        services.AddSingleton<MachineProbes>();
        services.AddSingleton<CatalogReader>();
        services.AddSingleton<SilentNodes>();
        services.AddSingleton<RestorePlanner>();
        services.AddSingleton<RestoreJobs>();
        services.AddSingleton<BackupVerifier>();
        services.AddSingleton<BackupWrites>();
        services.AddContinuousBackups();
        services.AddRpc<BackupControlService>();
        services.AddRpc<RestoreService>();
        services.AddBackground((s, stop) => BackupVerifier.CleanUpAsync(s.Get<BlobReplica>(), stop));
        services.AddLeaderLoop((store, s) => new OffsiteBackupLoop(
            store,
            s.Get<IBackupRunner>(),
            s.Get<RepositoryChecker>(),
            s.Get<SeriesGuard>(),
            s.Time(),
            s.Logger<OffsiteBackupLoop>()));
        services.AddLeaderLoop((store, s) => new AbandonedLockLoop(
            store, s.Get<TargetRepositories>(), s.Get<BackupWrites>(), s.Time(), s.Logger<AbandonedLockLoop>()));
        services.AddLeaderLoop((store, s) => new BackupTrialLoop(store, s.Get<BackupVerifier>(), s.Time()));
        services.AddLeaderLoop((store, s) => new RestoreLoop(
            store, s.Get<RestoreJobs>(), s.Time(), s.Logger<RestoreLoop>()));
    }
}
