namespace SwarmOrleans.EngineApi;

/// <summary>Facts of the machine that do not change while the process runs.</summary>
internal static class Machine
{
    private static readonly Dictionary<string, string> Release = ReadRelease("/etc/os-release");

    public static string Kernel { get; } = ReadLine("/proc/sys/kernel/osrelease");

    public static string OperatingSystem { get; } = Release.GetValueOrDefault("PRETTY_NAME", "Linux");

    public static string OperatingSystemVersion { get; } = Release.GetValueOrDefault("VERSION_ID", "");

    public static string CgroupVersion { get; } = File.Exists("/sys/fs/cgroup/cgroup.controllers") ? "2" : "1";

    private static string ReadLine(string path) => File.Exists(path) ? File.ReadAllText(path).Trim() : "";

    private static Dictionary<string, string> ReadRelease(string path) => !File.Exists(path)
        ? []
        : File.ReadLines(path)
            .Select(line => line.Split('=', 2))
            .Where(parts => parts.Length == 2)
            .ToDictionary(parts => parts[0], parts => parts[1].Trim('"'));
}
