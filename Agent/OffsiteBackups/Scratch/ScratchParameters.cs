using Docker.DotNet.Models;
using BackupCommand = SwarmOrleans.Contracts.BackupCommand;

namespace SwarmOrleans.Agent.OffsiteBackups.Scratch;

/// <summary>
/// The copy of a task's container that a dump is tried in. It has the task's image, process, secrets and configs, but
/// empty volumes, no network, and nothing of the host.
/// </summary>
internal static class ScratchParameters
{
    public static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(5);

    private const long DefaultMemoryBytes = 512 << 20;
    private const int HalfCpuShares = 512;
    private const int FirstOomVictim = 1000;

    public static CreateContainerParameters Of(ContainerInspectResponse task, string taskId, long memoryBytes)
    {
        var config = task.Config!;
        var host = task.HostConfig!;
        var own = host.Memory > 0 ? host.Memory : DefaultMemoryBytes;
        var memory = memoryBytes > 0 ? memoryBytes : own;
        return new CreateContainerParameters
        {
            Image = task.Image,
            Entrypoint = config.Entrypoint,
            Cmd = config.Cmd,
            Env = config.Env,
            User = config.User,
            WorkingDir = config.WorkingDir,
            Hostname = config.Hostname,
            Tty = config.Tty,
            OpenStdin = config.OpenStdin,
            Healthcheck = HealthOf(config.Healthcheck),
            HostConfig = new HostConfig
            {
                NetworkMode = "none",
                ExtraHosts = [$"{config.Hostname}:127.0.0.1"],
                Memory = memory,
                MemorySwap = memory,
                CPUShares = HalfCpuShares,
                NanoCPUs = host.NanoCPUs,
                PidsLimit = host.PidsLimit,
                OomScoreAdj = FirstOomVictim,
                Init = host.Init,
                ShmSize = host.ShmSize,
                Ulimits = host.Ulimits,
                GroupAdd = host.GroupAdd,
                Tmpfs = host.Tmpfs,
                Mounts = [.. (task.Mounts ?? []).Select(mount => Replace(mount, taskId)).OfType<Mount>()],
                LogConfig = new LogConfig { Type = "none" },
            },
        };
    }

    /// <summary>The paths at which the task has files that the copy lacks, and that a load may need.</summary>
    public static IEnumerable<string> LackingIn(ContainerInspectResponse task, BackupCommand command)
    {
        return (task.Mounts ?? [])
            .Where(mount => IsInput(mount) && Replace(mount, command.TaskId) is not { Type: "bind" })
            .Select(mount => mount.Destination)
            .Where(path => path is not ("/etc/localtime" or "/etc/timezone") && !IsReplacedByDump(path))
            .Order(StringComparer.Ordinal);

        bool IsInput(MountPoint mount) =>
            (mount.Type == "bind" || !mount.RW) && mount.Source.TrimEnd('/') != command.Items[0].Volume;

        // A preset removes what init scripts create.
        bool IsReplacedByDump(string path) =>
            command.ClosingLine.Length > 0 && path.StartsWith("/docker-entrypoint-initdb.d", StringComparison.Ordinal);
    }

    private static HealthcheckConfig? HealthOf(HealthcheckConfig? own) => own is null ? null : new HealthcheckConfig
    {
        Test = own.Test,
        Timeout = own.Timeout,
        Interval = TimeSpan.FromSeconds(1),
        StartPeriod = StartLimit,
    };

    private static Mount? Replace(MountPoint mount, string taskId)
    {
        // The agent writes secrets, configs and shipped files to a directory that is named after the task.
        var isBind = mount.Type == "bind";
        if (isBind && !mount.RW && mount.Source.Contains($"/{taskId}/", StringComparison.Ordinal))
        {
            return new Mount { Type = "bind", Source = mount.Source, Target = mount.Destination, ReadOnly = true };
        }

        var holdsData = mount.Type == "volume" || (isBind && mount.RW && Directory.Exists(mount.Source));
        if (holdsData)
        {
            return new Mount { Type = "volume", Target = mount.Destination };
        }

        return mount.Type == "tmpfs" ? new Mount { Type = "tmpfs", Target = mount.Destination } : null;
    }
}
