using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Lab;

/// <summary>What <see cref="TestLab.StartAsync"/> starts.</summary>
public sealed record LabOptions
{
    /// <summary>Names the lab's directories and cgroups. Null for a unique name.</summary>
    public string? Name { get; init; }

    /// <summary>Number of hosts besides the client.</summary>
    public int Hosts { get; init; } = 3;

    /// <summary>Gives a host's name for its number.</summary>
    public Func<int, string> HostName { get; init; } = number => $"h{number}";

    /// <summary>The first three numbers of every address in the flat network.</summary>
    public string Subnet { get; init; } = "10.232.0";

    /// <summary>How the first hosts are connected. The others are in the flat network.</summary>
    public IReadOnlyList<Uplink> Uplinks { get; init; } = [];

    /// <summary>The MTU of every interface.</summary>
    public int Mtu { get; init; } = 1500;

    /// <summary>A smaller MTU of the paths through NAT routers, which no host's interface shows.</summary>
    public int? RouterMtu { get; init; }

    /// <summary>The <see cref="Host.AddressDelay"/> of every boot but the first.</summary>
    public TimeSpan AddressDelay { get; init; }

    /// <summary>The first hosts are managers and the others workers. With 0, swarmd is not started.</summary>
    public int Managers { get; init; } = 1;

    /// <summary>Without engines, tasks are processes.</summary>
    public bool Engines { get; init; } = true;

    /// <summary>
    /// For scripts that start their own programs: hosts share this machine's process ids, there is no DNS server, and
    /// <c>ip netns</c> knows the networks as swarm-lab-NAME-NUMBER and swarm-lab-NAME-switch.
    /// </summary>
    public bool IsBare { get; init; }

    /// <summary>Starts an engine on the client too, for builds.</summary>
    public bool ClientEngine { get; init; }

    /// <summary>The images that every engine has.</summary>
    public IReadOnlyList<LabImage> Images { get; init; } = [LabImage.Tiny];

    /// <summary>
    /// Gives each host a file system of this size, which can fill up and loses unflushed data in a power cut.
    /// With 0, a host's files are a directory of this machine.
    /// </summary>
    public int DiskMegabytes { get; init; }

    /// <summary>The CPU of each host, such as 0.25; 0 for no limit.</summary>
    public double Cores { get; init; }

    /// <summary>The memory of each host; 0 for no limit.</summary>
    public int MemoryMegabytes { get; init; }

    /// <summary>The build of swarmd that hosts start with.</summary>
    public string Swarmd { get; init; } = BuiltPrograms.Swarmd;

    public IReadOnlyList<string> SwarmdFlags { get; init; } = [];

    public IReadOnlyList<string> EngineFlags { get; init; } = [];

    internal bool HasLimits => Cores > 0 || MemoryMegabytes > 0;

    /// <summary>Says why this machine cannot run such a lab, or returns null.</summary>
    /// <param name="moreTools">Other programs that the caller needs.</param>
    public string? FindMissing(params IEnumerable<string> moreTools)
    {
        if (!Environment.IsPrivilegedProcess)
        {
            return "only root can create test hosts";
        }

        if (BuiltPrograms.Repository.StartsWith("/var/lib/", StringComparison.Ordinal))
        {
            return "test hosts have their own /var/lib, which hides this checkout";
        }

        if (HasLimits && !HostLimits.AreSupported)
        {
            return "limits for hosts need the cpu and memory controllers of cgroup v1";
        }

        List<string> tools = ["bash", "dnsmasq", "flock", "ip", "nsenter", "setsid", "unshare", .. moreTools];
        if (Engines || ClientEngine)
        {
            tools.AddRange(["docker", "dockerd", "iptables", "nft", .. Images.SelectMany(image => image.Programs)]);
        }

        if (Uplinks.Count > 0)
        {
            tools.Add("iptables");
        }

        if (DiskMegabytes > 0)
        {
            tools.AddRange(["losetup", "mkfs.ext4"]);
        }

        var missing = tools.Distinct().Where(tool => Tools.Find(tool) is null).ToList();
        return missing.Count == 0 ? null : $"not installed: {string.Join(", ", missing)}";
    }
}
