using System.Globalization;
using System.Net.NetworkInformation;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Benchmarks.Micro.OverlayFigures;

/// <summary>The mean CPU time for one change with a real router: of agent and daemon, and of programs.</summary>
internal static class KernelFigures
{
    private static readonly TimeSpan ApplyTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Needs root, and a network namespace of its own whose loopback device is up.</summary>
    public static async Task RunAsync(int changes, params int[] sizes)
    {
        RequireOwnNamespace();
        var warmUp = new KnownTasks(100, 4, isShared: true);
        await MeasureAsync(warmUp, warmUp.TaskChange, 2 * changes);
        Console.WriteLine("change                           tasks  agent ms  programs ms");
        foreach (var size in sizes)
        {
            var large = new KnownTasks(size, size, isShared: true);
            var small = new KnownTasks(size, 4, isShared: true);
            Print("task of one service", size, await MeasureAsync(large, large.TaskChange, changes));
            Print("task among services of four", size, await MeasureAsync(small, small.TaskChange, changes));
            Print("node", size, await MeasureAsync(large, large.NodeChange, changes));
        }
    }

    public static void RequireOwnNamespace()
    {
        if (NetworkInterface.GetAllNetworkInterfaces().Any(IsConnected))
        {
            throw new InvalidOperationException("it builds a router: run it in a network namespace of its own");
        }
    }

    private static bool IsConnected(NetworkInterface card) =>
        card.Name != "lo" && card.GetIPProperties().UnicastAddresses.Count > 0;

    private static void Print(string what, int size, string figures) =>
        Console.WriteLine($"{what,-31} {size,6} {figures}");

    private static async Task<string> MeasureAsync(KnownTasks known, Func<int, AssignmentsMessage> change, int changes)
    {
        var directory = Directory.CreateTempSubdirectory();
        using var applied = new SemaphoreSlim(0);
        var options = new OverlayOptions { NodeId = KnownTasks.NodeId, StateDirectory = directory.FullName };
        await using var overlay = new OverlayNetworking(options);
        var daemon = new InProcessDaemon(directory.FullName);
        overlay.Daemon = new DaemonSupervisor(daemon, TimeProvider.System);
        while (!overlay.Daemon.IsOfThisBuild)
        {
            await overlay.Daemon.EnsureAsync();
        }

        overlay.OnBackends = (_, _, _) => Task.FromResult(applied.Release());
        overlay.Join(KnownTasks.LocalTask);
        overlay.Apply(known.Complete());
        if (await overlay.OfferAsync(CancellationToken.None) is null)
        {
            throw new InvalidOperationException($"overlay networking is unavailable: {overlay.Refusal}");
        }

        await AwaitAsync(applied);
        var agent = Environment.CpuUsage.TotalTime.TotalMilliseconds;
        var programs = ProgramMilliseconds();
        for (var step = 0; step < changes; step++)
        {
            overlay.Apply(change(step));
            await AwaitAsync(applied);
        }

        agent = (Environment.CpuUsage.TotalTime.TotalMilliseconds - agent) / changes;
        programs = (ProgramMilliseconds() - programs) / changes;
        await overlay.RemoveAsync();
        await daemon.Running;
        directory.Delete(recursive: true);
        return string.Create(CultureInfo.InvariantCulture, $"{agent,9:F1} {programs,12:F1}");
    }

    private static async Task AwaitAsync(SemaphoreSlim applied)
    {
        if (!await applied.WaitAsync(ApplyTimeout))
        {
            throw new InvalidOperationException("the router was not configured");
        }
    }

    // Of children that have ended: fields 16 and 17, in hundredths of a second.
    private static double ProgramMilliseconds()
    {
        var words = File.ReadAllText("/proc/self/stat").Split(") ")[^1].Split(' ');
        return 10 * words[13..15].Sum(word => double.Parse(word, CultureInfo.InvariantCulture));
    }

    // The real launcher would start a copy of this program.
    private sealed class InProcessDaemon(string stateDirectory) : IDaemonLauncher
    {
        public string Log => "the standard error";

        public Task Running { get; private set; } = Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken)
        {
            Running = NetworkDaemon.RunAsync(stateDirectory, exitsWithState: false, TimeProvider.System);
            return Task.CompletedTask;
        }
    }
}
