using System.Globalization;
using System.Security.Cryptography;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Lab.Swarms;

namespace SwarmOrleans.Lab;

/// <summary>
/// Hosts on one switch, each with its own engine and swarmd, and a client that is also their gateway and DNS server.
/// They are namespaces of this machine, and have no route to its network.
/// </summary>
public sealed class TestLab : IAsyncDisposable
{
    private const int ClientNumber = 253;

    private readonly Watchdog _watchdog;

    private TestLab(LabOptions options, string name)
    {
        Options = options;
        Directory = DirectoryOf(name);
        LogDirectory = LogDirectoryOf(name);
        if (Path.Exists(Directory))
        {
            throw new LabException($"the lab {name} exists: {Directory}");
        }

        System.IO.Directory.CreateDirectory(Directory);
        _watchdog = Watchdog.ForHosts(Directory);
        if (Path.Exists(LogDirectory))
        {
            System.IO.Directory.Delete(LogDirectory, recursive: true);
        }

        System.IO.Directory.CreateDirectory(LogDirectory);
        Network = new Switch(this);
        Client = new Host(this, "client", ClientNumber, diskMegabytes: 0);
        var numbers = Enumerable.Range(0, options.Hosts);
        Hosts = [.. numbers.Select(number => new Host(this, options.HostName(number), number, options.DiskMegabytes))];
        Dns = new DnsServer(this);
        Swarm = new Swarm(this);
    }

    public LabOptions Options { get; }

    /// <summary>A directory that all hosts see. It is removed with the lab.</summary>
    public string Directory { get; }

    /// <summary>The logs of all hosts. They outlive the lab.</summary>
    public string LogDirectory { get; }

    public IReadOnlyList<Host> Hosts { get; }

    /// <summary>The hosts that the lab has started as managers.</summary>
    public IReadOnlyList<Host> Managers => [.. Hosts.Take(Options.Managers)];

    /// <summary>The user's machine. It is never part of the swarm.</summary>
    public Host Client { get; }

    public Switch Network { get; }

    public DnsServer Dns { get; }

    public Swarm Swarm { get; }

    /// <summary>Starts the hosts, and waits until every node is ready.</summary>
    public static async Task<TestLab> StartAsync(LabOptions? options = null)
    {
        options ??= new LabOptions();
        if (options.FindMissing() is { } missing)
        {
            throw new LabException(missing);
        }

        var lab = new TestLab(options, options.Name ?? RandomNumberGenerator.GetHexString(8, lowercase: true));
        try
        {
            await lab.BootAsync();
            return lab;
        }
        catch (Exception e)
        {
            var report = await lab.SaveReportAsync("start");
            await lab.DisposeAsync();
            throw new LabException($"the lab did not start: {e.Message}\n{report}", e);
        }
    }

    /// <summary>Cuts the power of several hosts at the same moment.</summary>
    public static async Task PowerOffAsync(params IReadOnlyList<Host> hosts)
    {
        // With the cables out first, no peer sees a connection close, or an error of the failing disk.
        await Task.WhenAll(hosts.Select(host => host.UnplugAsync()));
        await Task.WhenAll(hosts.Select(host => host.HaltAsync()));
    }

    /// <summary>Gives an image to every running engine.</summary>
    public Task ImportAsync(LabImage image) => Task.WhenAll(Hosts.Append(Client)
        .Where(host => host.Engine.Process.IsRunning)
        .Select(host => host.Engine.ImportAsync(image)));

    /// <summary>Saves the state of the swarm and of each engine beside the logs. Call it after a failure.</summary>
    /// <returns>That state, and the end of each log.</returns>
    public Task<string> SaveReportAsync(string name) => FailureReport.SaveAsync(this, name);

    public async ValueTask DisposeAsync()
    {
        await using (_watchdog)
        {
            Swarm.Dispose();
            await Task.WhenAll(Hosts.Append(Client).Select(host => host.HaltAsync()));
            await Network.StopAsync();
        }
    }

    internal static string DirectoryOf(string name) => Path.Combine(Path.GetTempPath(), $"swarm-lab-{name}");

    internal static string LogDirectoryOf(string name) =>
        Path.Combine(BuiltPrograms.Repository, "artifacts", "lab", name);

    private async Task BootAsync()
    {
        var owner = Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
        await File.WriteAllTextAsync(Path.Combine(Directory, "owner"), owner);
        await Network.StartAsync();
        await Task.WhenAll(Hosts.Append(Client).Select(host => host.BootAsync()));
        foreach (var host in Hosts)
        {
            host.AddressDelay = Options.AddressDelay;
        }

        if (Options.IsBare)
        {
            return;
        }

        await Dns.StartAsync();
        var withEngine = Options.Engines ? Hosts.ToList() : [];
        if (Options.ClientEngine)
        {
            withEngine.Add(Client);
        }

        await Task.WhenAll(withEngine.Select(host => host.Engine.StartAsync()));
        foreach (var image in Options.Images)
        {
            await ImportAsync(image);
        }

        if (Options.Managers > 0)
        {
            await Swarm.CreateAsync(Options.Managers);
        }
    }
}
