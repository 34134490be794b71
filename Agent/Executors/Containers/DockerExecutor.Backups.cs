using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Agent.Executors;

public sealed partial class DockerExecutor
{
    /// <summary>Serves backups of the volumes, and unpauses the containers that an interrupted one has left.</summary>
    public BackupAgent StartBackups(
        LocalVolumeAgent volumes,
        IRepositories repositories,
        string engineSocket,
        string workerDirectory,
        bool disablesExec,
        TimeProvider time,
        ILogger logger)
    {
        var containers = new DockerBackupContainers(_engine.Client, _engine.Databases, disablesExec);
        _taskContainers = containers;
        var watchdogs = new WatchdogLauncher(DaemonLauncher.ProgramLine(), engineSocket, time);
        var journal = Path.Combine(workerDirectory, "paused-containers");
        var pauser = new ContainerPauser(containers, watchdogs, _engine.BackupPauses, journal, time, logger);
        pauser.Recover();
        var scratch = new ScratchContainers(_engine.Client, workerDirectory, disablesExec);
        _ = scratch.CleanUpAsync();
        var servers = StartUpgrades(time);
        var access = volumes.CreateAccess();
        var isolated = new IsolatedContainers(_engine.Client, FilesDirectory, "wal");
        isolated.CleanUp();
        var tools = new PostgresTools(_engine.Client, _engine.Images, isolated);
        var wal = new WalAgent(_engine.Client, containers, new NodeSpools(access), tools, repositories, time);
        return new BackupAgent(
            access, containers, pauser, scratch, _engine.LoadingVolumes, servers, wal, repositories, time);
    }
}
