using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using CliWrap;
using CliWrap.Buffered;

namespace SwarmOrleans.Lab.Loopback;

/// <summary>A swarm on this machine's loopback, whose tasks are processes. It needs neither root nor Docker.</summary>
public sealed class TestSwarm : IAsyncDisposable
{
    public const int SigStop = 19;
    public const int SigCont = 18;

    private readonly string _directory = Directory.CreateTempSubdirectory("swarm-test-").FullName;
    private readonly Dictionary<string, (NodeProcess Process, string[] Arguments)> _nodes = [];
    private readonly Watchdog _watchdog;

    public TestSwarm() => _watchdog = Watchdog.ForProcesses(_directory);

    /// <summary>More variables for the environment of a node, or of <c>swarmctl</c>, by its name.</summary>
    public Func<string, Dictionary<string, string>> EnvironmentOf { get; init; } = _ => [];

    /// <summary>The program of the nodes that are started from now on.</summary>
    public string Swarmd { get; set; } = BuiltPrograms.Swarmd;

    /// <summary>More arguments for a node, by its name.</summary>
    public Func<string, string[]> ArgumentsOf { get; init; } = _ => [];

    /// <summary>The manager that <see cref="RunAsync"/> talks to.</summary>
    public string Contact { get; set; } = "";

    public IEnumerable<string> Names => _nodes.Keys;

    public NodeProcess this[string name] => _nodes[name].Process;

    public string DirectoryOf(string name) => Path.Combine(_directory, name);

    public string AddressOf(string name) => _nodes[name].Arguments[Array.IndexOf(_nodes[name].Arguments, "--listen-remote-api") + 1];

    public string SocketOf(string name) => Path.Combine(DirectoryOf(name), "swarmd.sock");

    public static string FreeAddress(IPAddress? address = null) => TestPorts.Next(address ?? IPAddress.Loopback).ToString();

    /// <summary>Starts the first manager.</summary>
    public async Task<string> StartFirstAsync(string name, string? address = null)
    {
        var listen = address ?? FreeAddress();
        Start(name, ["--listen-remote-api", listen]);
        Contact = name;
        await UntilAsync($"{name} ready", async () => (await RunAsync("node", "ls")).Contains(" READY ", StringComparison.Ordinal));
        return listen;
    }

    public async Task<(string Worker, string Manager)> TokensAsync()
    {
        using var cluster = JsonDocument.Parse(await RunAsync("cluster", "inspect", "default", "--output", "json"));
        var tokens = cluster.RootElement.GetProperty("rootCa").GetProperty("joinTokens");
        return (tokens.GetProperty("worker").GetString()!, tokens.GetProperty("manager").GetString()!);
    }

    /// <summary>Starts a node that joins through <paramref name="manager"/>.</summary>
    public void Join(string name, string manager, string token, string? address = null) =>
        Start(name, ["--listen-remote-api", address ?? FreeAddress(), "--join-addr", manager, "--join-token", token]);

    /// <summary>Starts managers m1… and workers w1… and waits until all are READY.</summary>
    public async Task StartAsync(int managers, int workers)
    {
        var address = await StartFirstAsync("m1");
        var (worker, manager) = await TokensAsync();
        for (var i = 2; i <= managers; i++)
        {
            Join($"m{i}", address, manager);
        }

        for (var i = 1; i <= workers; i++)
        {
            Join($"w{i}", address, worker);
        }

        await UntilReadyAsync(managers + workers);

        // On a slow machine, a manager's node is READY before it has joined the Raft group.
        await UntilAsync("all managers have joined", () => Task.FromResult(Enumerable.Range(1, managers).All(i => this[$"m{i}"].Log.Contains(" is ready at ", StringComparison.Ordinal))));
    }

    /// <summary>Starts a node again with the arguments it had, but without joining anew.</summary>
    public void Restart(string name, params string[] more)
    {
        string[] arguments = [.. _nodes[name].Arguments, .. more];
        _nodes[name].Process.Dispose();
        _nodes.Remove(name);
        Start(name, arguments);
    }

    /// <summary>Starts a stopped node at another address, without the flags of its first start.</summary>
    public void RestartAt(string name, string address, params string[] flags)
    {
        _nodes[name].Process.Dispose();
        _nodes.Remove(name);
        Start(name, ["--listen-remote-api", address, .. flags]);
    }

    public Task KillAsync(string name) => _nodes[name].Process.KillAsync();

    /// <summary>Runs swarmctl and gives its output, or nothing if it fails.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        var result = await TryAsync(arguments);
        return result.ExitCode == 0 ? result.StandardOutput : "";
    }

    /// <summary>Runs swarmctl, which must succeed.</summary>
    public async Task<string> DoAsync(params string[] arguments)
    {
        var result = await TryAsync(arguments);
        if (!result.IsSuccess)
        {
            throw new LabException($"swarmctl {string.Join(' ', arguments)}: {result.StandardError}");
        }

        return result.StandardOutput;
    }

    public Task<BufferedCommandResult> TryAsync(params string[] arguments) => TryWithInputAsync("", arguments);

    /// <summary>Runs swarmctl with a text that it reads from standard input.</summary>
    public async Task<BufferedCommandResult> TryWithInputAsync(string input, params string[] arguments) => await Cli.Wrap(BuiltPrograms.Swarmctl)
        .WithArguments(["--socket", SocketOf(Contact), .. arguments])
        .WithEnvironmentVariables(EnvironmentOf("swarmctl").ToDictionary(e => e.Key, e => (string?)e.Value))
        .WithStandardInputPipe(PipeSource.FromString(input))
        .TryAsync();

    /// <summary>Tasks of a service that should run and do, as slot, task id, image and node name.</summary>
    public async Task<List<(int Slot, string Id, string Image, string Node)>> RunningAsync(string service)
    {
        var tasks = new List<(int, string, string, string)>();
        foreach (var line in (await RunAsync("service", "ps", service)).Split('\n').Skip(2))
        {
            var cells = line.Split("  ", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (cells.Length >= 7 && cells[4] == "RUNNING" && cells[5].StartsWith("RUNNING", StringComparison.Ordinal))
            {
                tasks.Add((int.Parse(cells[2], CultureInfo.InvariantCulture), cells[0], cells[3], cells[6]));
            }
        }

        return tasks;
    }

    /// <summary>Waits until so many nodes are READY. A read without quorum shows them as they were.</summary>
    public Task UntilReadyAsync(int nodes) => UntilAsync($"{nodes} nodes are ready", async () =>
    {
        var result = await TryAsync("node", "ls");
        return result.StandardError.Length == 0 && Count(result.StandardOutput, " READY ") == nodes;
    });

    /// <summary>Waits for a Raft leader and returns its name.</summary>
    public async Task<string> LeaderAsync()
    {
        string? row = null;
        await UntilAsync("a leader", async () => (row = Array.Find((await RunAsync("node", "ls")).Split('\n'), l => l.Contains("REACHABLE *", StringComparison.Ordinal))) is not null);
        return Names.Single(name => row!.Contains($" {name} ", StringComparison.Ordinal));
    }

    public async Task UntilAsync(string what, Func<Task<bool>> condition, int seconds = 120)
    {
        var watch = Stopwatch.StartNew();
        while (!await condition())
        {
            if (watch.Elapsed > TimeSpan.FromSeconds(seconds))
            {
                throw new LabException($"not within {seconds} s: {what}\n{await DescribeAsync()}");
            }

            // Most conditions start swarmctl: back off, to leave the CPU to the swarm.
            await Task.Delay((int)Math.Clamp(watch.ElapsedMilliseconds / 5, 100, 1000));
        }
    }

    public static int Count(string text, string part) => text.Split(part).Length - 1;

    public async ValueTask DisposeAsync()
    {
        // Nobody will look at what they leave; their tasks end below, so that no process outlives the test.
        await Task.WhenAll(_nodes.Values.Select(n => n.Process.KillAsync()));
        foreach (var (process, _) in _nodes.Values)
        {
            process.Dispose();
        }

        await _watchdog.DisposeAsync();
    }

    private void Start(string name, string[] arguments)
    {
        string[] command =
        [
            "-d", DirectoryOf(name), "--hostname", name, "--executor", "process", .. ArgumentsOf(name), .. arguments,
        ];
        if (!command.Contains("--election-timeout"))
        {
            // A busy test machine must not cause elections. The fault campaign covers the default timeout.
            command = [.. command, "--election-timeout", "800"];
        }

        _nodes[name] = (NodeProcess.StartWith(EnvironmentOf(name), Swarmd, command), arguments);
    }

    private async Task<string> DescribeAsync()
    {
        var text = new StringBuilder(await RunAsync("node", "ls"));
        foreach (var service in (await RunAsync("service", "ls", "-q")).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var inspected = await RunAsync("service", "inspect", "-a", service);
            text.AppendLine(inspected.Length > 6000 ? inspected[..6000] : inspected);
        }

        foreach (var (name, node) in _nodes)
        {
            var log = node.Process.Log;
            text.AppendLine(CultureInfo.InvariantCulture, $"--- {name}").AppendLine(log.Length > 4000 ? log[^4000..] : log);
        }

        return text.ToString();
    }
}
