using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Networks;

namespace SwarmOrleans.Benchmarks.Micro.OverlayFigures;

/// <summary>The CPU that probing takes. This kernel answers for all peers, so that is included.</summary>
internal static class ProbeFigures
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(20);

    /// <summary>Needs root, and a network namespace of its own whose loopback device is up.</summary>
    public static async Task RunAsync()
    {
        KernelFigures.RequireOwnNamespace();
        await new Shell().RunAsync($"ip route replace local {Mesh.Hops} dev lo\n", CancellationToken.None);
        Console.WriteLine(" nodes  in use  probes/s  CPU, of one core");
        await MeasureAsync(nodes: 1, used: 0);
        await MeasureAsync(nodes: 3, used: 0);
        await MeasureAsync(nodes: 1000, used: 0);
        await MeasureAsync(nodes: 1000, used: 32);
        await MeasureAsync(nodes: 1000, used: 999);
    }

    private static async Task MeasureAsync(int nodes, int used)
    {
        await WriteUsedHopsAsync(used);
        var state = new OverlayState(KnownTasks.NodeId, () => { });
        var known = new KnownTasks(nodes - 1, Math.Max(1, nodes - 1), isShared: true) { AnswersProbes = true };
        state.Apply(known.Complete());
        var monitor = new PeerMonitor(state, TimeProvider.System, NullLogger.Instance);
        monitor.Follow(state.Plan(HostLink.Ethernet)!.Router, change: null);
        using var real = new ProbeSocket(NetworkNamespace.Host);
        using var stop = new CancellationTokenSource();
        var socket = new CountingSocket(real);
        var running = monitor.RunAsync(() => socket, stop.Token);

        await Task.Delay(WarmUp);
        var cpuBefore = Environment.CpuUsage.TotalTime;
        var sentBefore = socket.Sent;
        await Task.Delay(Length);
        var share = (Environment.CpuUsage.TotalTime - cpuBefore) / Length;
        var rate = (socket.Sent - sentBefore) / Length.TotalSeconds;
        if (running.IsCompleted || monitor.ListSuspected().Count > 0)
        {
            throw new InvalidOperationException("the probes were not answered", running.Exception);
        }

        await stop.CancelAsync();
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{nodes,6} {used,7} {rate,9:F0} {share,17:P2}"));
    }

    private static Task<string> WriteUsedHopsAsync(int count)
    {
        const string Set = $"ip {RouterTables.Name} used";
        var elements = Enumerable.Range(2, count).Select(n => $"add element {Set} {{ {Mesh.Hop((uint)n)} }}\n");
        var rules = $"add table ip {RouterTables.Name}\nadd set {Set} {{ type ipv4_addr; }}\nflush set {Set}\n";
        return new Shell().RunAsync($"nft -f - <<'E'\n{rules}{string.Concat(elements)}E\n", CancellationToken.None);
    }

    private sealed class CountingSocket(IProbeSocket inner) : IProbeSocket
    {
        public int Sent { get; private set; }

        public bool TrySend(string hop)
        {
            Sent++;
            return inner.TrySend(hop);
        }

        public List<(string Hop, bool IsWithdrawn)> TakeReplies() => inner.TakeReplies();

        public List<string> ReadUsedHops() => inner.ReadUsedHops();
    }
}
