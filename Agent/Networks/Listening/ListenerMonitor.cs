using System.Net;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using Kind = SwarmOrleans.Contracts.HostListener.Types.Kind;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Keeps the machine's listeners current, for the node's heartbeats and its router (PRT-6).</summary>
public sealed class ListenerMonitor
{
    internal const int MaxListeners = 128;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly IHostSockets _sockets;
    private readonly TimeProvider _time;
    private readonly TaskCompletionSource _scanned = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Dictionary<ListeningSocket, HostListener> _described = [];
    private HashSet<HostListener>? _lastScan;
    private volatile HashSet<HostListener> _steady = [];
    private volatile HostListenerReport _report = new();

    /// <summary>Watches this machine.</summary>
    public ListenerMonitor(TimeProvider time)
        : this(new HostSockets(time), time)
    {
    }

    internal ListenerMonitor(IHostSockets sockets, TimeProvider time)
    {
        _sockets = sockets;
        _time = time;
    }

    /// <summary>Where swarmd listens in its present role. These count even before they are open.</summary>
    public Func<IEnumerable<IPEndPoint>> OwnTcpAddresses { get; init; } = () => [];

    /// <summary>The ports of the data path, which no process holds.</summary>
    public Func<IEnumerable<uint>> OwnUdpPorts { get; init; } = () => [];

    /// <summary>Whether a service keeps a port of sshd, since it had it under an earlier release.</summary>
    public Func<uint, bool> IsInherited { get; init; } = _ => false;

    /// <summary>Of the last scan. It must not be changed.</summary>
    internal HostListenerReport Report => _report;

    /// <summary>Completes with the first scan.</summary>
    internal Task Scanned => _scanned.Task;

    /// <summary>The listeners that keep their traffic: the swarm's own, sshd's, and those on loopback.</summary>
    public IReadOnlyList<HostListener> ListExempt() => [.. ListDeclared().Union(_steady.Where(IsExempt))];

    /// <summary>Runs until cancelled.</summary>
    internal async Task RunAsync(
        Func<IReadOnlyList<(SwarmTask Task, SwarmTaskStatus Status)>> tasks, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Run(() => ScanAsync(tasks(), cancellationToken), cancellationToken);
            _scanned.TrySetResult();
            await Task.Delay(Interval, _time, cancellationToken);
        }
    }

    internal async Task ScanAsync(
        IReadOnlyList<(SwarmTask Task, SwarmTaskStatus Status)> tasks, CancellationToken cancellationToken)
    {
        if (_sockets.List() is { } sockets)
        {
            await DescribeAsync(sockets, cancellationToken);
            var ofTasks = tasks.SelectMany(task => HeldPorts(task.Task, task.Status)).ToLookup(p => p.PublishedPort);
            Settle([.. _described.Values.Where(l => !ofTasks[l.Port].Any(port => ListenerKinds.IsOfTask(l, port)))]);
        }

        // If there are too many, those that nothing protects are left out.
        var reported = ListDeclared().Concat(_steady)
            .Where(listener => !ListenerKinds.IsOnLoopback(listener))
            .OrderByDescending(listener => listener.Kind)
            .ThenBy(listener => (listener.Port, listener.IsUdp))
            .ThenBy(listener => listener.Address, StringComparer.Ordinal)
            .ThenBy(listener => listener.Process, StringComparer.Ordinal)
            .DistinctBy(listener => (listener.Port, listener.IsUdp, listener.Address));
        var marked = reported.Select(listener => new HostListener(listener) { IsInherited = HasLost(listener) });
        _report = new HostListenerReport { Listeners = { marked.Take(MaxListeners) } };
    }

    // A task that has not started may be failing because another process has its port.
    private static IEnumerable<PortConfig> HeldPorts(SwarmTask task, SwarmTaskStatus status) =>
        status.State is TaskState.Starting or TaskState.Running
            ? HostPorts.Of(task).Concat(status.PortStatus?.Ports ?? [])
            : [];

    private bool HasLost(HostListener listener) => listener.Kind == Kind.Ssh && IsInherited(listener.Port);

    private bool IsExempt(HostListener listener)
    {
        var isProtected = listener.Kind != Kind.Other && !HasLost(listener);
        var wasTakenBefore = !listener.IsUdp && IsInherited(listener.Port);
        return isProtected || (ListenerKinds.IsOnLoopback(listener) && !wasTakenBefore);
    }

    private IEnumerable<HostListener> ListDeclared()
    {
        var tcp = OwnTcpAddresses().Select(address => ListenerKinds.OfSwarm(address, isUdp: false));
        var udp = OwnUdpPorts().Select(port => ListenerKinds.OfSwarm(new(IPAddress.Any, (int)port), isUdp: true));
        return tcp.Concat(udp).Where(listener => listener.Port > 0);
    }

    // The processes are searched only when there is a new socket.
    private async Task DescribeAsync(IReadOnlyList<ListeningSocket> sockets, CancellationToken cancellationToken)
    {
        var described = _described.IntersectBy(sockets, known => known.Key).ToDictionary();
        var added = sockets.Where(socket => !described.ContainsKey(socket)).ToList();
        if (added.Count > 0)
        {
            var holders = _sockets.FindHolders(added);
            var needsUnits = added.Exists(socket => ListenerKinds.IsActivated(holders[socket.Inode]));
            var units = needsUnits ? await _sockets.ListUnitsAsync(cancellationToken) : [];
            foreach (var socket in added)
            {
                described[socket] = ListenerKinds.Describe(socket, holders[socket.Inode], units);
            }
        }

        _described = described;
    }

    // A change counts when two scans in a row show it, so that a restart of a daemon or a short-lived socket costs no
    // write. Protection starts at once.
    private void Settle(HashSet<HostListener> scan)
    {
        var before = _lastScan ?? scan;
        var confirmed = scan.Where(listener => listener.Kind != Kind.Other || before.Contains(listener));
        _steady = [.. confirmed, .. _steady.Where(listener => scan.Contains(listener) || before.Contains(listener))];
        _lastScan = scan;
    }
}
