using System.Globalization;
using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Swarms;

namespace SwarmOrleans.Lab.Hosts;

/// <summary>
/// A machine with its own processes, network, host name, /run, /var/lib and resolv.conf. All other files are this
/// machine's. Only /var/lib survives a power cut.
/// </summary>
public sealed class Host
{
    /// <summary>The home and working directory of commands. Its folder bin is first on the PATH.</summary>
    public const string Home = "/var/lib/home";

    private const string Setup = """
        name=$1 disk=$2 resolver=$3
        echo "$name" > /proc/sys/kernel/hostname
        # In a namespace that has a name, swarmd's network driver would get another name at each boot.
        if mountpoint -q /run/netns; then umount -n --lazy /run/netns; fi
        mount -n -t tmpfs -o mode=755 run /run
        mount -n -t tmpfs shm /dev/shm
        if [ -d "$disk" ]; then
          mount -n --bind "$disk" /var/lib
        else
          mount -n -o loop,errors=remount-ro "$disk" /var/lib
          trap 'fsfreeze --unfreeze /var/lib' EXIT # A process that waits for a stalled disk cannot be killed.
        fi
        mkdir -p /var/lib/home/bin
        echo "nameserver $resolver" > /run/lab-resolv.conf
        file=$(readlink -m /etc/resolv.conf)
        [ -e "$file" ] || install -D /dev/null "$file"
        mount -n --bind /run/lab-resolv.conf "$file"
        mount -n --make-rshared /
        """;

    private Namespaces? _namespaces;

    internal Host(TestLab lab, string name, int number, int diskMegabytes)
    {
        Lab = lab;
        Name = name;
        Number = number;
        Uplink = lab.Options.Uplinks.ElementAtOrDefault(number);
        Addresses = HostAddresses.For(Uplink, number, lab.Options.Subnet);
        Directory = System.IO.Directory.CreateDirectory(Path.Combine(lab.Directory, name)).FullName;
        Disk = new Disk(this, diskMegabytes);
        Engine = new Engine(this);
        Swarmd = new Swarmd(this);
        if (lab.Options.HasLimits && number < lab.Options.Hosts)
        {
            Limits = new HostLimits(Cgroup, lab.Options.Cores, lab.Options.MemoryMegabytes);
        }
    }

    public string Name { get; }

    public int Number { get; }

    public Uplink Uplink { get; }

    /// <summary>The address that the client sees. Behind NAT, it is on none of the host's interfaces.</summary>
    public string Address => Addresses.Outside;

    /// <summary>The address of eth1, or the one behind NAT.</summary>
    public string? PrivateAddress => Addresses.Router is null ? Addresses.Second : Addresses.IPv4;

    public string? IPv6Address => Addresses.IPv6;

    /// <summary>How long the next boots leave the interfaces without addresses and routes.</summary>
    public TimeSpan AddressDelay { get; set; }

    public bool IsOn => _namespaces is not null;

    public Disk Disk { get; }

    public Engine Engine { get; }

    public Swarmd Swarmd { get; }

    /// <summary>Null unless the lab's options set a limit.</summary>
    public HostLimits? Limits { get; }

    internal TestLab Lab { get; }

    internal HostAddresses Addresses { get; }

    // The watchdog finds the cgroups by the name of the lab's directory.
    internal string Cgroup => $"/{Path.GetFileName(Lab.Directory)}.{Name}";

    internal string Directory { get; }

    internal Namespaces Namespaces => _namespaces ?? throw new LabException($"{Name} is off");

    /// <summary>The path at which this process reaches a file of the host, until the next power cut.</summary>
    /// <param name="path">Absolute, or relative to <see cref="Home"/>.</param>
    public string PathOf(string path) => $"/proc/{Namespaces.InitId}/root{Path.Combine(Home, path)}";

    /// <summary>Writes a file on the host, and creates its directory.</summary>
    public async Task WriteAsync(string path, string text, bool executable = false)
    {
        var file = PathOf(path);
        System.IO.Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        await File.WriteAllTextAsync(file, text);
        if (executable)
        {
            File.SetUnixFileMode(file, File.GetUnixFileMode(file) | UnixFileMode.UserExecute);
        }
    }

    /// <summary>A command on the host, for a caller that adds pipes. swarmctl and swarmd are on the PATH.</summary>
    public Command Command(string program, params IEnumerable<string> arguments)
    {
        if (Limits is null)
        {
            return HostCommand.Create(Namespaces.InitId, program, arguments);
        }

        const string Enter = """echo 0 > "$1" && echo 0 > "$2" && shift 2 && exec "$@" """;
        return HostCommand.Create(
            Namespaces.InitId, "sh", ["-c", Enter, "sh", .. Limits.ProcessFiles, program, .. arguments]);
    }

    /// <summary>Runs a program, which must succeed, and returns its standard output.</summary>
    public Task<string> RunAsync(string program, params IEnumerable<string> arguments) =>
        Command(program, arguments).RunAsync();

    /// <summary>Runs a program that may fail.</summary>
    public Task<BufferedCommandResult> TryAsync(string program, params IEnumerable<string> arguments) =>
        Command(program, arguments).TryAsync();

    /// <summary>Starts a program in the background. Its log is HOST-NAME.log in the lab's log directory.</summary>
    public async Task<HostProcess> StartAsync(string name, string program, params IEnumerable<string> arguments)
    {
        var process = new HostProcess(this, name);
        await process.StartAsync([program, .. arguments]);
        return process;
    }

    /// <summary>Sends a GET from this host on a new connection. Returns the body of a 2xx response.</summary>
    public async Task<string> GetAsync(string url)
    {
        using var client = new HttpClient(this.CreateHttpHandler()) { Timeout = TimeSpan.FromSeconds(10) };
        return await client.GetStringAsync(new Uri(url));
    }

    /// <summary>Cuts the power: processes, /run and network devices are gone, and so is unflushed data.</summary>
    public Task PowerOffAsync() => TestLab.PowerOffAsync(this);

    /// <summary>Shuts down in the package's order. A stand-in for systemctl tells swarmd of the shutdown.</summary>
    public async Task ShutDownAsync()
    {
        await StopSwarmdForShutdownAsync();
        await Engine.Process.StopAsync();
        await RunAsync("sync", "--file-system", Home);
        await PowerOffAsync();
    }

    /// <summary>The first step of <see cref="ShutDownAsync"/>.</summary>
    public async Task StopSwarmdForShutdownAsync()
    {
        await WriteAsync("bin/systemctl", "#!/bin/sh\necho stopping\nexit 1\n", executable: true);
        await Swarmd.Process.StopAsync();
        File.Delete(PathOf("bin/systemctl"));
    }

    /// <summary>Boots, and starts the engine and swarmd if they were ever started, in the package's order.</summary>
    public async Task PowerOnAsync()
    {
        await BootAsync();
        if (Engine.Process.WasStarted)
        {
            if (Swarmd.Process.WasStarted)
            {
                await Swarmd.RestoreNetworksAsync();
            }

            await Engine.StartAsync();
        }

        if (Swarmd.Process.WasStarted)
        {
            await Swarmd.StartAsync();
        }
    }

    /// <summary>Boots a host that is off, and starts nothing on it.</summary>
    public async Task BootAsync()
    {
        if (IsOn)
        {
            throw new LabException($"{Name} is on");
        }

        var disk = await Disk.PrepareAsync();
        var resolver = Uplink == Uplink.IPv6Only ? HostAddresses.IPv6Gateway : Lab.Client.Address;
        _namespaces = await Namespaces.CreateAsync(Lab, Setup, Name, disk, resolver);
        var initId = _namespaces.InitId.ToString(CultureInfo.InvariantCulture);
        await File.WriteAllTextAsync(Path.Combine(Directory, "init"), initId);
        await Lab.Network.PlugAsync(this);
        await AssignAddressesAsync();
        if (Lab.Options.IsBare)
        {
            await _namespaces.NameNetworkAsync($"{Path.GetFileName(Lab.Directory)}-{Number}");
        }
    }

    public override string ToString() => Name;

    internal Task UnplugAsync() => IsOn ? Lab.Network.UnplugAsync(this) : Task.CompletedTask;

    internal async Task HaltAsync()
    {
        if (_namespaces is not { } namespaces)
        {
            return;
        }

        Swarmd.CopyHelperLogs();
        Disk.DropUnflushedData();
        _namespaces = null;
        File.Delete(Path.Combine(Directory, "init"));
        var destroyed = namespaces.DestroyAsync();
        Engine.ThawContainers();
        await destroyed;
    }

    private async Task AssignAddressesAsync()
    {
        if (AddressDelay == TimeSpan.Zero)
        {
            await Namespaces.IpAsync(Addresses.Commands());
            return;
        }

        var seconds = AddressDelay.TotalSeconds.ToString(CultureInfo.InvariantCulture);
        var commands = string.Join('\n', Addresses.Commands());
        await StartAsync("dhcp", "sh", "-c", """sleep "$0"; echo "$1" | ip -batch -""", seconds, commands);
    }
}
