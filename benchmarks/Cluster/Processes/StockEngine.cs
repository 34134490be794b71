namespace SwarmOrleans.Benchmarks.ClusterLoad.Processes;

/// <summary>A stock Docker engine that is the manager of a swarm of its own, in a network namespace of its own. It runs no tasks. Needs root.</summary>
internal sealed class StockEngine : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    private readonly string _directory;
    private readonly ChildProcess _process;

    private StockEngine(string directory)
    {
        _directory = Directory.CreateDirectory(Path.Combine(directory, "engine")).FullName;
        _process = new ChildProcess(
            "unshare",
            [
                "--net", "sh", "-c", "ip link set lo up && exec dockerd \"$@\"", "dockerd", "--data-root", Path.Combine(_directory, "data"), "--exec-root", Path.Combine(_directory, "exec"),
                "--pidfile", Path.Combine(_directory, "pid"), "-H", Socket, "--iptables=false", "--storage-driver", "vfs", "--bridge=none",
            ]);
    }

    public string Socket => $"unix://{_directory}/docker.sock";

    public static async Task<StockEngine> StartAsync(string directory)
    {
        var engine = new StockEngine(directory);
        try
        {
            var begin = TimeProvider.System.GetTimestamp();
            while (!(await Command.RunAsync("docker", "-H", engine.Socket, "version")).IsSuccess)
            {
                if (engine._process.HasExited || TimeProvider.System.GetElapsedTime(begin) > WaitTimeout)
                {
                    throw new InvalidOperationException($"dockerd did not come up:\n{engine._process.Log}");
                }

                await Task.Delay(200);
            }

            await engine.DoAsync("swarm", "init", "--advertise-addr", "127.0.0.1");
            await engine.DoAsync("node", "update", "--availability", "drain", (await engine.DoAsync("info", "--format", "{{.Swarm.NodeID}}")).Trim());
            return engine;
        }
        catch
        {
            await engine.DisposeAsync();
            throw;
        }
    }

    public Task<string> DoAsync(params string[] arguments) => Command.DoAsync("docker", ["-H", Socket, .. arguments]);

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();

        // The engine keeps the namespaces of its networks, and its data where it did not end in time.
        var namespaces = Path.Combine(_directory, "exec", "netns");
        foreach (var left in (Directory.Exists(namespaces) ? Directory.GetFiles(namespaces) : []).Append(Path.Combine(_directory, "data")))
        {
            await Command.RunAsync("umount", left);
        }

        Directory.Delete(_directory, recursive: true);
    }
}
