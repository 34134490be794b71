using SwarmOrleans.Disks;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>What backups share with the volume protocol.</summary>
internal sealed class VolumeAccess(IEngineVolumes engine, StagingArea staging, DiskBudget disks, TimeProvider time)
{
    public IEngineVolumes Engine => engine;

    public DiskBudget Disks => disks;

    public AsideVolumes Asides { get; init; } = new(engine);

    public BindSites Binds { get; } = new(engine.ContainsAgentAsync);

    public VolumeServer Server { get; } = new(engine, disks, time);

    /// <summary>Runs work in an empty staging volume, which is removed even if the work is cancelled.</summary>
    public Task StageAsync(string key, Func<string, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        return staging.RunAsync(key, RunAsync, CancellationToken.None);

        async Task RunAsync(string directory, CancellationToken preempted)
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(preempted, cancellationToken);
            var path = VolumeFiles.RealPath(directory);
            await work(path ?? throw new BackupException($"swarmd cannot access {directory}"), either.Token);
        }
    }
}
