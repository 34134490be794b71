using CliWrap.Buffered;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Lab.Engines;

/// <summary>A host's Docker engine: the first dockerd on the PATH, with its default socket and directories.</summary>
public sealed class Engine
{
    private readonly Host _host;

    internal Engine(Host host)
    {
        _host = host;
        Process = new HostProcess(host, "dockerd");
        Flags = [.. host.Lab.Options.EngineFlags];
    }

    /// <summary>Each docker CLI of this machine: one that was installed by hand, and Debian's.</summary>
    public static IReadOnlyList<string> Clients { get; } =
        [.. ((string[])["/usr/local/bin/docker", "/usr/bin/docker"]).Where(File.Exists)];

    /// <summary>Stops, kills or freezes the engine.</summary>
    public HostProcess Process { get; }

    /// <summary>More flags for the next start.</summary>
    public List<string> Flags { get; }

    private string Cgroup => _host.Cgroup;

    /// <summary>Starts the engine, and waits until it answers.</summary>
    public async Task StartAsync()
    {
        await _host.WriteAsync("/run/lab.json", "{}");
        await Process.StartAsync(["dockerd", "--config-file=/run/lab.json", $"--cgroup-parent={Cgroup}", .. Flags]);

        using var client = new HttpClient(UnixSocketHandler.To(_host.PathOf("/run/docker.sock")));
        await Wait.UntilAsync(
            $"the engine of {_host} answers",
            async () => !Process.IsRunning || await client.GetStringAsync(new Uri("http://localhost/_ping")) == "OK");
        if (!Process.IsRunning)
        {
            var reason = string.Join('\n', Process.Log.Lines().TakeLast(5));
            throw new LabException($"the engine of {_host} exited:\n{reason}");
        }
    }

    /// <summary>Stops the engine, which stops its containers, and starts it again.</summary>
    public async Task RestartAsync()
    {
        await Process.StopAsync();
        await StartAsync();
    }

    /// <summary>Runs the docker CLI against this engine. It must succeed.</summary>
    public Task<string> DockerAsync(params IEnumerable<string> arguments) => _host.RunAsync("docker", arguments);

    public Task<BufferedCommandResult> TryDockerAsync(params IEnumerable<string> arguments) =>
        _host.TryAsync("docker", arguments);

    /// <summary>The full ids of the running containers, of one service or of all.</summary>
    public async Task<string[]> ContainersAsync(string? service = null)
    {
        string[] filter = service is null ? [] : ["--filter", $"label=com.docker.swarm.service.name={service}"];
        return (await DockerAsync(["ps", "--quiet", "--no-trunc", .. filter])).Lines();
    }

    /// <summary>Applies a Go template to a container, an image or a network.</summary>
    public async Task<string> InspectAsync(string name, string format) =>
        (await DockerAsync("inspect", "--format", format, name)).Trim();

    /// <summary>Joins Docker's swarm mode to a manager, and returns the new node's id.</summary>
    public async Task<string> JoinAsync(Host manager, string token)
    {
        await DockerAsync("swarm", "join", "--token", token, manager.Swarmd.Address);
        return (await DockerAsync("info", "--format", "{{.Swarm.NodeID}}")).Trim();
    }

    public async Task ImportAsync(LabImage image)
    {
        var changes = image.Instructions.Select(instruction => $"--change={instruction}");
        await DockerAsync(["import", .. changes, await image.ArchiveAsync(_host.Lab), image.Name]);
    }

    /// <summary>With cgroup v1, a process in a paused container cannot die until it is thawed.</summary>
    internal void ThawContainers()
    {
        var directory = $"/sys/fs/cgroup/freezer{Cgroup}";
        foreach (var container in Directory.Exists(directory) ? Directory.GetDirectories(directory) : [])
        {
            try
            {
                File.WriteAllText(Path.Combine(container, "freezer.state"), "THAWED");
            }
            catch (IOException)
            {
                // It has been removed meanwhile.
            }
        }
    }
}
