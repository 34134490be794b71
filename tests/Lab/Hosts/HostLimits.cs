using System.Globalization;

namespace SwarmOrleans.Lab.Hosts;

/// <summary>The CPU and memory that a host's programs and containers share. It needs cgroup v1.</summary>
public sealed class HostLimits
{
    private const string Root = "/sys/fs/cgroup";
    private const int PeriodMicroseconds = 100_000;

    private readonly string _cpu;
    private readonly string _memory;

    internal HostLimits(string cgroup, double cores, int memoryMegabytes)
    {
        _cpu = $"{Root}/cpu{cgroup}";
        _memory = $"{Root}/memory{cgroup}";
        foreach (var file in ProcessFiles)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        }

        SetCores(cores);
        Write($"{_memory}/memory.limit_in_bytes", memoryMegabytes > 0 ? (long)memoryMegabytes << 20 : -1);
    }

    public static bool AreSupported =>
        File.Exists($"{Root}/cpu/cpu.cfs_quota_us") && Directory.Exists($"{Root}/memory");

    /// <summary>How many of its processes, outside containers, the kernel has killed for lack of memory.</summary>
    public int OomKills
    {
        get
        {
            var lines = File.ReadLines($"{_memory}/programs/memory.oom_control").Select(line => line.Split(' '));
            return int.Parse(lines.Single(words => words[0] == "oom_kill")[1], CultureInfo.InvariantCulture);
        }
    }

    /// <summary>A process enters the limits by writing its id to these.</summary>
    internal string[] ProcessFiles => [$"{_cpu}/programs/cgroup.procs", $"{_memory}/programs/cgroup.procs"];

    /// <summary>0 for no limit.</summary>
    public void SetCores(double cores)
    {
        Write($"{_cpu}/cpu.cfs_period_us", PeriodMicroseconds);
        Write($"{_cpu}/cpu.cfs_quota_us", cores > 0 ? (long)(cores * PeriodMicroseconds) : -1);
    }

    private static void Write(string file, long value) =>
        File.WriteAllText(file, value.ToString(CultureInfo.InvariantCulture));
}
