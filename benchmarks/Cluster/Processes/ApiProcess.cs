using System.Diagnostics;
using System.Text.Json;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Processes;

/// <summary>A daemon that serves the Docker API and manages a swarm of its own: ours, or Docker's, each on a network of its own.</summary>
internal sealed class ApiProcess : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    private readonly string _directory;

    private ApiProcess(string name, string directory, string program, params IEnumerable<string> arguments)
    {
        (Name, _directory) = (name, Directory.CreateDirectory(Path.Combine(directory, name)).FullName);

        // Both use the swarm's well-known ports.
        Process = new ChildProcess("unshare", ["--net", "sh", "-c", "ip link set lo up; exec \"$@\"", "sh", program, .. arguments]);
    }

    public string Name { get; }

    public ChildProcess Process { get; }

    /// <summary>The node's id in its swarm.</summary>
    public string NodeId { get; private set; } = "";

    private string Socket => Path.Combine(_directory, "docker.sock");

    /// <summary>Our daemon, built beside this program.</summary>
    public static Task<ApiProcess> StartOwnAsync(string directory)
    {
        var own = Path.Combine(directory, "swarmd");
        return MakeSwarmAsync(new ApiProcess(
            "swarmd",
            directory,
            Path.Combine(AppContext.BaseDirectory, "..", "..", "Node", Path.GetFileName(AppContext.BaseDirectory.TrimEnd('/')), "swarmd"),
            "-d", Path.Combine(own, "state"), "--standby", "--executor", "process", "--listen-docker-api", $"unix://{own}/docker.sock", "-l", "Warning"));
    }

    /// <summary>Docker's engine, which needs root.</summary>
    public static Task<ApiProcess> StartEngineAsync(string directory)
    {
        var own = Path.Combine(directory, "dockerd");
        return MakeSwarmAsync(new ApiProcess(
            "dockerd",
            directory,
            "dockerd",
            "--data-root", $"{own}/data", "--exec-root", $"{own}/exec", "--pidfile", $"{own}/pid", "-H", $"unix://{own}/docker.sock",
            "--iptables=false", "--bridge=none", "--storage-driver", "vfs", "--log-level", "error"));
    }

    public ApiConnection Open() => new(Socket);

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        foreach (var left in Directory.Exists($"{_directory}/exec/netns") ? Directory.GetFiles($"{_directory}/exec/netns") : [])
        {
            await using var unmount = new ChildProcess("umount", left);
            await unmount.StopAsync();
        }
    }

    private static async Task<ApiProcess> MakeSwarmAsync(ApiProcess daemon)
    {
        try
        {
            await daemon.MakeSwarmAsync();
            return daemon;
        }
        catch
        {
            await daemon.DisposeAsync();
            throw;
        }
    }

    private async Task MakeSwarmAsync()
    {
        var watch = Stopwatch.StartNew();
        while (!File.Exists(Socket))
        {
            if (Process.HasExited || watch.Elapsed > WaitTimeout)
            {
                throw new InvalidOperationException($"{Name} does not serve its API:\n{Process.Log}");
            }

            await Task.Delay(50);
        }

        using var connection = Open();
        connection.Send(ApiConnection.Request("POST", "/v1.41/swarm/init", """{"ListenAddr":"127.0.0.1:2377","AdvertiseAddr":"127.0.0.1"}"""));
        using var info = new MemoryStream();
        connection.Send(ApiConnection.Request("GET", "/v1.41/info"), info);
        info.Position = 0;
        using var json = await JsonDocument.ParseAsync(info);
        NodeId = json.RootElement.GetProperty("Swarm").GetProperty("NodeID").GetString()!;
    }
}
