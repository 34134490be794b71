using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Lab;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Recordings;

/// <summary>
/// Four machines on a switch: a registry, a manager and two workers. Each is a node of ours that stands by, beside an engine, or an engine alone. Clients reach the
/// three nodes through <see cref="ApiRecorder"/>s.
/// </summary>
internal sealed class Lab : IAsyncDisposable
{
    /// <summary>What all addresses begin with.</summary>
    public const string Network = "10.231.0";

    /// <summary>The nodes.</summary>
    public static readonly IReadOnlyList<string> Nodes = ["manager1", "worker1", "worker2"];

    private readonly Dictionary<string, ApiRecorder> _recorders = [];
    private readonly TestLab _lab;
    private readonly string _directory;
    private readonly string _client;
    private readonly IReadOnlyCollection<string> _engines;

    private Lab(TestLab lab, string client, IReadOnlyCollection<string> engines)
    {
        _lab = lab;
        _directory = lab.Directory;
        _client = client;
        _engines = engines;
    }

    /// <summary>What the programs wrote.</summary>
    public string Logs => _lab.LogDirectory;

    /// <summary>Starts everything; no node belongs to a swarm.</summary>
    /// <param name="client">The docker command.</param>
    /// <param name="engines">The nodes that are engines alone.</param>
    public static async Task<Lab> StartAsync(string client, params IReadOnlyCollection<string> engines)
    {
        var options = new LabOptions
        {
            Hosts = Nodes.Count + 1,
            HostName = number => number == 0 ? "registry" : Nodes[number - 1],
            Subnet = Network,
            Managers = 0,
            Engines = false,
        };
        var lab = new Lab(await TestLab.StartAsync(options), client, engines);
        try
        {
            await lab.StartMachinesAsync();
            await lab.PushImagesAsync();
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs a command as a user of <paramref name="node"/>. What it needs of other nodes, it asks as <c>manager1</c>, <c>worker1</c> and <c>worker2</c>.</summary>
    public async Task<(int Exit, string Output, string Errors, IReadOnlyList<Exchange> Exchanges)> RunAsync(string node, string command, int interrupt)
    {
        await _recorders[node].TakeAsync();
        var functions = string.Concat(Nodes.Select(n => $"{n}() {{ {_client} -H unix://{SocketOf(n)} \"$@\"; }}\n"));
        var file = Path.Combine(_directory, "command");
        await File.WriteAllTextAsync(file, functions + command);
        string[] limit = interrupt > 0 ? ["--preserve-status", "-s", "INT", $"{interrupt / 1000.0:F1}"] : ["120"];
        var result = await Cli.Wrap("timeout").WithArguments([.. limit, "bash", file])
            .WithWorkingDirectory(Path.Combine(AppContext.BaseDirectory, "files"))
            .WithEnvironmentVariables(e => e
                .Set("DOCKER_HOST", $"unix://{RecorderOf(node)}").Set("DOCKER_CONFIG", _directory).Set("PATH", $"{_directory}/bin:{Environment.GetEnvironmentVariable("PATH")}"))
            .WithValidation(CommandResultValidation.None)
            .ExecuteBufferedAsync();
        return (result.ExitCode, result.StandardOutput, result.StandardError, await _recorders[node].TakeAsync());
    }

    /// <summary>True when the node is no engine alone.</summary>
    public bool IsOurs(string node) => !_engines.Contains(node);

    /// <summary>Ends a node's daemon and starts it again.</summary>
    public async Task RestartAsync(string node)
    {
        var host = HostOf(node);
        await (IsOurs(node) ? host.Swarmd.RestartAsync() : host.Engine.RestartAsync());
        await UntilAnswersAsync(node);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var recorder in _recorders.Values)
        {
            await recorder.DisposeAsync();
        }

        await _lab.DisposeAsync();
    }

    private async Task StartMachinesAsync()
    {
        Directory.CreateDirectory(Path.Combine(_directory, "bin"));
        File.CreateSymbolicLink(Path.Combine(_directory, "bin", "docker"), _client);
        var settings = Path.Combine(_directory, "registry.yml");
        await File.WriteAllTextAsync(
            settings, $"version: 0.1\nstorage: {{ filesystem: {{ rootdirectory: {_directory}/images }} }}\nhttp: {{ addr: '{Network}.1:5000' }}\n");
        await _lab.Hosts[0].StartAsync("registry", "docker-registry", "serve", settings);
        await Task.WhenAll(Nodes.Select(node => StartNodeAsync(HostOf(node))));
        foreach (var node in Nodes)
        {
            await UntilAnswersAsync(node);
            _recorders[node] = await ApiRecorder.StartAsync(RecorderOf(node), SocketOf(node));
        }
    }

    private async Task StartNodeAsync(Host host)
    {
        // The recordings were made on hosts with private mounts, where a task with bind-propagation=rslave fails.
        await host.RunAsync("mount", "--make-rprivate", "/");
        string[] registry = ["--insecure-registry", $"{Network}.1:5000"];
        host.Engine.Flags.AddRange(
        [
            "-H", "unix:///var/run/docker.sock", "-H", $"unix://{EngineOf(host.Name)}", .. registry,
            "--iptables=false", "--bip", "172.31.253.1/24", "--label", $"rack=r{host.Number}",
            "--node-generic-resource", "GPU=UUID1", "--node-generic-resource", "GPU=UUID2",
            "--node-generic-resource", "SSD=2",
        ]);
        await host.Engine.StartAsync();
        if (IsOurs(host.Name))
        {
            host.Swarmd.Flags.AddRange(
            [
                "--standby", "--stop-tasks-on-exit", "--election-timeout", "2000", .. registry,
                "--listen-docker-api", $"unix://{SocketOf(host.Name)}",
            ]);
            await host.Swarmd.StartAsync();
        }
    }

    private Host HostOf(string node) => _lab.Hosts.Single(host => host.Name == node);

    private string SocketOf(string node) => Path.Combine(_directory, $"{node}.sock");

    private string EngineOf(string node) => IsOurs(node) ? Path.Combine(_directory, $"{node}-engine.sock") : SocketOf(node);

    private string RecorderOf(string node) => Path.Combine(_directory, $"{node}-recorded.sock");

    private async Task UntilAnswersAsync(string node) =>
        await ShellAsync($"for i in $(seq 300); do {_client} -H unix://{SocketOf(node)} version >/dev/null 2>&1 && exit 0; sleep 0.2; done; echo {node} does not answer >&2; exit 1");

    // All of busybox, and the users that the commands name.
    private Task PushImagesAsync() => ShellAsync(
        $"""
        set -e
        cd {_directory}; mkdir -p root/bin root/tmp root/etc; cp /bin/busybox root/bin/
        for applet in $(/bin/busybox --list); do [ $applet = busybox ] || ln -s busybox root/bin/$applet; done
        echo 'root:x:0:0::/:/bin/sh
        nobody:x:65534:65534::/:/bin/sh' > root/etc/passwd
        echo 'root:x:0:
        audio:x:29:
        nogroup:x:65534:' > root/etc/group
        for tag in 1.0 1.1; do
          echo $tag > root/etc/version
          tar -C root -c . | {_client} -H unix://{EngineOf("worker1")} import --change 'CMD ["sh"]' - {Network}.1:5000/busybox:$tag
          {_client} -H unix://{EngineOf("worker1")} push {Network}.1:5000/busybox:$tag
        done
        for engine in {string.Join(' ', Nodes.Select(EngineOf))}; do
          {_client} -H unix://$engine pull {Network}.1:5000/busybox:1.0
          {_client} -H unix://$engine tag {Network}.1:5000/busybox:1.0 busybox:latest
        done
        """);

    private static async Task ShellAsync(string script)
    {
        var result = await Cli.Wrap("bash").WithArguments(["-c", script]).WithValidation(CommandResultValidation.None).ExecuteBufferedAsync();
        if (result.ExitCode != 0)
        {
            throw new InvalidOperationException(result.StandardError.Trim());
        }
    }
}
