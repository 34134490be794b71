using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Campaign.Managers;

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

    private readonly string _directory = Directory.CreateTempSubdirectory("recordings-").FullName;
    private readonly Dictionary<string, Machine> _machines = [];
    private readonly Dictionary<string, ApiRecorder> _recorders = [];
    private readonly VirtualNetwork _network;
    private readonly string _client;

    private readonly IReadOnlyCollection<string> _engines;

    private Lab(VirtualNetwork network, string client, IReadOnlyCollection<string> engines) => (_network, _client, _engines) = (network, client, engines);

    /// <summary>What the programs wrote.</summary>
    public string Logs => _directory;

    /// <summary>False deletes the logs and all data at the end.</summary>
    public bool KeepsFiles { get; set; } = true;

    /// <summary>Starts everything; no node belongs to a swarm.</summary>
    /// <param name="client">The docker command.</param>
    /// <param name="engines">The nodes that are engines alone.</param>
    public static async Task<Lab> StartAsync(string client, params IReadOnlyCollection<string> engines)
    {
        var lab = new Lab(await VirtualNetwork.CreateAsync(Nodes.Count + 1), client, engines);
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
        await _machines[node].StopAsync();
        _machines[node].Start();
        await UntilAnswersAsync(node);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var recorder in _recorders.Values)
        {
            await recorder.DisposeAsync();
        }

        // The nodes first: they end their tasks with their engines.
        foreach (var machine in _machines.Reverse())
        {
            await machine.Value.DisposeAsync();
        }

        await ShellAsync($"umount {_directory}/*/exec/netns/* 2>/dev/null; true");
        await _network.DisposeAsync();
        await (KeepsFiles ? Task.CompletedTask : ShellAsync($"rm -rf --one-file-system {_directory}"));
    }

    private async Task StartMachinesAsync()
    {
        Directory.CreateDirectory(Path.Combine(_directory, "bin"));
        File.CreateSymbolicLink(Path.Combine(_directory, "bin", "docker"), _client);
        var settings = Path.Combine(_directory, "registry.yml");
        await File.WriteAllTextAsync(
            settings, $"version: 0.1\nstorage: {{ filesystem: {{ rootdirectory: {_directory}/images }} }}\nhttp: {{ addr: '{Network}.1:5000' }}\n");
        Add("registry", 0, "docker-registry", "serve", settings);
        for (var i = 0; i < Nodes.Count; i++)
        {
            var (name, data) = (Nodes[i], Path.Combine(_directory, Nodes[i]));
            var (isOurs, engine) = (IsOurs(name), EngineOf(name));
            Add(
                isOurs ? $"{name}-engine" : name, i + 1, "dockerd", "--data-root", $"{data}/data", "--exec-root", $"{data}/exec", "--pidfile", $"{data}/pid",
                "-H", $"unix://{engine}", "--iptables=false", "--bip", "172.31.253.1/24", "--insecure-registry", $"{Network}.1:5000",
                "--node-generic-resource", "GPU=UUID1", "--node-generic-resource", "GPU=UUID2", "--node-generic-resource", "SSD=2",
                "--label", $"rack=r{i + 1}");
            if (isOurs)
            {
                Add(
                    name, i + 1, Swarmd, "--state-dir", $"{data}/state", "--hostname", name, "--standby", "--stop-tasks-on-exit", "--listen-docker-api", $"unix://{SocketOf(name)}",
                    "--engine-addr", $"unix://{engine}", "--executor", "docker", "--election-timeout", "2000", "--docker-socket", $"unix://{engine}", "--insecure-registry", $"{Network}.1:5000");
            }
        }

        foreach (var node in Nodes)
        {
            await UntilAnswersAsync(node);
            _recorders[node] = await ApiRecorder.StartAsync(RecorderOf(node), SocketOf(node));
        }
    }

    // The daemon, built beside this program.
    private static string Swarmd { get; } = Path.Combine(
        AppContext.BaseDirectory, "..", "..", "Node", Path.GetFileName(AppContext.BaseDirectory.TrimEnd(Path.DirectorySeparatorChar)), "swarmd");

    private void Add(string name, int machine, string program, params IReadOnlyList<string> arguments) =>
        _machines[name] = new Machine(name, _network.PathOf(machine), Path.Combine(_directory, $"{name}.log"), program, arguments).Start();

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
