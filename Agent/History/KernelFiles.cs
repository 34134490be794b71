using System.Globalization;

namespace SwarmOrleans.Agent.History;

/// <summary>Reads counters from <c>/proc</c> and from cgroups v1 or v2. Any file may vanish with its process.</summary>
/// <param name="root">The directory that holds <c>proc</c> and <c>sys</c>, without a trailing slash.</param>
internal sealed class KernelFiles(string root)
{
    // USER_HZ is 100 on every architecture that .NET supports.
    private const long NanosecondsPerTick = 10_000_000;

    /// <summary>Null unless the process is in a readable cgroup whose path contains <paramref name="id"/>.</summary>
    public TaskCounters? OfCgroup(int pid, string id)
    {
        var groups = Read($"proc/{pid}/cgroup").Split('\n').Select(line => line.Split(':', 3)).Where(f => f.Length == 3 && f[2].Contains(id, StringComparison.Ordinal)).ToList();
        if (DirectoryOf("memory") is { } memory && DirectoryOf("cpuacct") is { } cpu)
        {
            var charged = Value($"{memory}/memory.usage_in_bytes");
            var totals = Read($"{memory}/memory.stat");
            var used = charged - ValueIn(totals, "total_inactive_file ");
            var counters = Counters(Value($"{cpu}/cpuacct.usage"), used, $"{memory}/memory.oom_control");
            return WithHighWater(counters, $"{memory}/memory.max_usage_in_bytes", charged, Faulted(totals, "total_"));
        }

        if (DirectoryOf("") is not { } all)
        {
            return null;
        }

        var current = Value($"{all}/memory.current");
        var stat = Read($"{all}/memory.stat");
        var cpuTime = Value($"{all}/cpu.stat", "usage_usec ") * 1000;
        var unified = Counters(cpuTime, MemoryOf(all, current, stat), $"{all}/memory.events");
        return WithHighWater(unified, $"{all}/memory.peak", current, Faulted(stat, ""));

        // An init system in the container moves itself to a child of the container's cgroup.
        string? DirectoryOf(string controller) => groups.Find(f => f[1].Split(',').Contains(controller)) is [_, _, var path]
            ? $"sys/fs/cgroup/{controller}{path[..$"{path}/".IndexOf('/', path.IndexOf(id, StringComparison.Ordinal))]}"
            : null;

        TaskCounters? Counters(long? time, long? bytes, string events) =>
            time is null || bytes is null ? null : new TaskCounters(time.Value, Math.Max(0, bytes.Value), Value(events, "oom_kill ") ?? 0, Network(pid));
    }

    /// <summary>CPU time and resident memory of all processes, by session ID.</summary>
    public Dictionary<long, TaskCounters> OfSessions()
    {
        var sessions = new Dictionary<long, TaskCounters>();
        foreach (var pid in Directory.EnumerateDirectories($"{root}/proc").Select(Path.GetFileName).Where(name => char.IsAsciiDigit(name![0])))
        {
            // The fields after the command name, which may contain anything: session, utime, stime, cutime, cstime and rss.
            var stat = Read($"proc/{pid}/stat");
            if (Fields(stat[(stat.LastIndexOf(')') + 1)..]) is { Length: > 21 } f)
            {
                var sum = sessions.GetValueOrDefault(f[3]);
                sessions[f[3]] = new TaskCounters(sum.CpuNanoseconds + (f[11..15].Sum() * NanosecondsPerTick), sum.MemoryBytes + (f[21] * Environment.SystemPageSize));
            }
        }

        return sessions;
    }

    private TaskCounters? WithHighWater(TaskCounters? counters, string path, long? charged, long? faulted)
    {
        if (counters is not { } read || charged is null || Value(path) is not { } mark)
        {
            return counters;
        }

        var cache = charged.Value - read.MemoryBytes;
        return read with { HighWaterBytes = mark, CacheBytes = cache, FaultedBytes = faulted };
    }

    // A huge page spans one page table. Only cgroup v2 counts their faults apart.
    private static long? Faulted(string stat, string prefix)
    {
        var inHugePages = (ValueIn(stat, "thp_fault_alloc ") ?? 0) * (Environment.SystemPageSize / sizeof(long));
        return (ValueIn(stat, $"{prefix}pgfault ") + inHugePages) * Environment.SystemPageSize;
    }

    // Raspberry Pi OS disables the memory controller. As in docker stats, the usage is then 0.
    private long? MemoryOf(string cgroup, long? current, string stat)
    {
        if (current is not null)
        {
            return current - ValueIn(stat, "inactive_file ");
        }

        var controllers = Read($"{cgroup}/cgroup.controllers").Split();
        return controllers.Contains("cpu") && !controllers.Contains("memory") ? 0 : null;
    }

    private (long, long)? Network(int pid)
    {
        if (NamespaceOf($"{pid}") is not { } own || own == NamespaceOf("self"))
        {
            return null;
        }

        var devices = Read($"proc/{pid}/net/dev").Split('\n').Select(line => line.Split(':'))
            .Where(f => f.Length == 2 && f[0].Trim() != "lo").Select(f => Fields(f[1])).Where(f => f.Length > 8).ToList();
        return (devices.Sum(f => f[0]), devices.Sum(f => f[8]));
    }

    private string? NamespaceOf(string pid) => Try(() => new FileInfo($"{root}/proc/{pid}/ns/net").LinkTarget);

    private long? Value(string path, string prefix = "") => ValueIn(Read(path), prefix);

    private static long? ValueIn(string text, string prefix)
    {
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (line.StartsWith(prefix, StringComparison.Ordinal) && long.TryParse(line[prefix.Length..], CultureInfo.InvariantCulture, out var value))
            {
                return value;
            }
        }

        return null;
    }

    private string Read(string path) => Try(() => System.Text.Encoding.ASCII.GetString(File.ReadAllBytes($"{root}/{path}"))) ?? "";

    private static long[] Fields(string line) =>
        Array.ConvertAll(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), field => long.TryParse(field, CultureInfo.InvariantCulture, out var value) ? value : 0);

    private static string? Try(Func<string?> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
