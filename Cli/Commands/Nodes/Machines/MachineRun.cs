using System.Collections.Concurrent;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>One command's output, clock and connections.</summary>
internal sealed class MachineRun(TextWriter output, ContextStore contexts, CancellationToken stopping) : IDisposable
{
    private const int MaxParallel = 8;

    private readonly List<IRootShell> _shells = [];
    private string _progress = "";

    public string Id { get; } = Guid.NewGuid().ToString();

    public LiveScreen Live { get; init; } = new(TextWriter.Null, TimeProvider.System);

    public TextWriter Output { get; } = TextWriter.Synchronized(output);

    public ContextStore Contexts => contexts;

    public CancellationToken Stopping => stopping;

    public bool IsDryRun { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public Func<string, bool, CancellationToken, Task<IRootShell>> OpenShell { get; init; } = RootShell.OpenAsync;

    public Func<string[], CallInvoker> OpenSwarm { get; init; } =
        urls => ControlSocket.Over(new SwarmContext("", urls, "").CreateHandler());

    public Func<string, CancellationToken, Task<OutsideView>> Resolve { get; init; } = OutsideView.OfAsync;

    public Downloads Downloads { get; init; } =
        new(() => new SocketsHttpHandler { ConnectCallback = ParallelConnect.ConnectCallback }, TimeProvider.System);

    /// <summary>Why <see cref="ConnectAsync"/> has failed, by URL.</summary>
    public Dictionary<string, string> Unreachable { get; } = [];

    /// <summary>Whether <see cref="ConnectAsync"/> has logged in on the machine of some manager.</summary>
    public bool HasReachedManager { get; private set; }

    /// <summary>The URLs on the command line.</summary>
    public HashSet<string> GivenUrls { get; } = [];

    /// <summary>The URLs that the swarm has named, and not the user.</summary>
    public HashSet<string> SwarmUrls { get; } = [];

    /// <exception cref="CommandException">There is an obstacle.</exception>
    public static void Refuse(IEnumerable<string> obstacles)
    {
        var text = string.Concat(obstacles.Select(obstacle => $"\n  {obstacle.ReplaceLineEndings("\n    ")}"));
        if (text.Length > 0)
        {
            throw new CommandException($"the checks have failed:{text}");
        }
    }

    /// <exception cref="IOException">ssh or sudo has failed.</exception>
    public async Task<IRootShell> OpenAsync(string url)
    {
        var shell = await OpenShell(url, SwarmUrls.Contains(url), stopping);
        _shells.Add(shell);
        return shell;
    }

    /// <summary>Inspects machines one after the other, since ssh may ask the user about each.</summary>
    public async Task<List<Machine>> ConnectAsync(IEnumerable<string> urls)
    {
        var machines = new List<Machine>();
        foreach (var url in urls)
        {
            try
            {
                var machine = new Machine(url, await OpenAsync(url), this);
                await machine.InspectAsync();
                var facts = machine.Facts;
                var installed = facts.HasPackage ? $", swarmorleans {facts.Installed}" : "";
                machine.Say($"{facts.System} {facts.Architecture}{installed}");
                machines.Add(machine);
                HasReachedManager |= machine.IsManager;
            }
            catch (IOException e)
            {
                var isSudo = e.Message.Contains("sudo", StringComparison.Ordinal);
                var advice = isSudo ? "; log in as root, or as a user with passwordless sudo" : "";
                Unreachable[url] = $"{SshUrl.NameOf(url)}: {e.Message}{advice}";
                await Output.WriteLineAsync($"{SshUrl.NameOf(url)}: cannot log in");
            }
        }

        return machines;
    }

    /// <summary>Prints a line, unless it is the one that this method has printed last.</summary>
    public void ShowProgress(string line)
    {
        if (line != _progress)
        {
            Output.WriteLine(line);
            _progress = line;
        }
    }

    /// <summary>Lets every machine finish, and then reports all failures.</summary>
    public async Task OnAllAsync(IEnumerable<Machine> machines, Func<Machine, Task> step)
    {
        var failures = new ConcurrentBag<string>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxParallel, CancellationToken = stopping };
        await Parallel.ForEachAsync(machines, options, async (machine, _) =>
        {
            try
            {
                await step(machine);
            }
            catch (CommandException e)
            {
                machine.Say("failed");
                failures.Add(e.Message);
            }
        });
        if (!failures.IsEmpty)
        {
            throw new CommandException(string.Join('\n', failures.Order(StringComparer.Ordinal)));
        }
    }

    /// <summary>Repeats a check, of which a failed call is an obstacle too.</summary>
    /// <returns>Null once it finds no obstacle, or the last obstacle after the timeout.</returns>
    public async Task<string?> WaitAsync(TimeSpan timeout, Func<Task<string?>> findObstacle)
    {
        var began = Time.GetTimestamp();
        while (true)
        {
            string? obstacle;
            try
            {
                obstacle = await findObstacle();
            }
            catch (RpcException e) when (!stopping.IsCancellationRequested)
            {
                obstacle = SwarmAccess.Describe(e);
            }

            if (obstacle is null || Time.GetElapsedTime(began) >= timeout)
            {
                return obstacle;
            }

            await Task.Delay(TimeSpan.FromSeconds(2), Time, stopping);
        }
    }

    public void Dispose()
    {
        foreach (var shell in _shells)
        {
            shell.Dispose();
        }

        Downloads.Dispose();
    }
}
