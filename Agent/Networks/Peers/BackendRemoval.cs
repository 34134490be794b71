using System.Collections.Concurrent;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// A task's node confirms with other nodes that their load balancers have dropped the task. The datagrams go from router to router, where only nodes can send,
/// and need no manager.
/// </summary>
internal sealed class BackendRemoval : IDisposable
{
    /// <summary>UDP port in each router.</summary>
    public const int Port = 4790;

    private const byte Query = (byte)'?', Failed = (byte)'!', Removed = (byte)'=';
    private const byte Exited = (byte)'-';
    private const byte Restarted = (byte)'+';
    private const byte Readmitted = (byte)'#';
    private const byte Busy = (byte)'~';

    // It asks whether a dropped task runs.
    private const byte Inquiry = (byte)'*';

    // It carries a node's id.
    private const byte ShuttingDown = (byte)'>';

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(2), RetryInterval = TimeSpan.FromMilliseconds(50);

    // A node with requests in flight gets longer, so that a pause of its agent does not cut them.
    private static readonly TimeSpan BusyTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(5);

    // A manager tells a thousand nodes a second of a change, and may have just begun a round without it (DSP-10).
    private static readonly TimeSpan PropagationPerNode = TimeSpan.FromMilliseconds(2.5);

    // Limits the retries for one task to 10,000 datagrams a second.
    private static readonly TimeSpan RetryIntervalPerNode = TimeSpan.FromMilliseconds(0.1);

    private readonly IPeerSocket _socket;
    private readonly TimeProvider _time;
    private readonly Action<string, string> _withdraw;
    private readonly ConcurrentDictionary<string, Exchange> _exchanges = [];
    private IReadOnlySet<string> _open = new HashSet<string>();
    private IReadOnlySet<string> _lost = new HashSet<string>();

    /// <param name="socket">At <see cref="Port"/>.</param>
    /// <param name="time">Clock.</param>
    /// <param name="withdraw">Called with the id of a failed task and the address of the router that reports it.</param>
    public BackendRemoval(IPeerSocket socket, TimeProvider time, Action<string, string> withdraw)
    {
        (_socket, _time, _withdraw) = (socket, time, withdraw);
        _ = ReceiveAsync();
    }

    /// <summary>Called with the id of a task that runs again, and the address of the router that reports it.</summary>
    public Action<string, string>? Readmit { get; init; }

    /// <summary>
    /// Called with the id of a node that shuts down, and the address of the router that reports it. It completes when
    /// new connections avoid that node.
    /// </summary>
    public Func<string, string, Task>? AvoidNode { get; set; }

    /// <summary>Whether this node's proxy has requests in flight to a task.</summary>
    public Func<string, bool>? HasRequests { get; set; }

    /// <summary>Whether a task runs on this node, and is not withdrawn.</summary>
    public Func<string, bool>? IsServing { get; set; }

    /// <summary>The tasks that are backends in this node's router.</summary>
    public IReadOnlySet<string> Open
    {
        set => Volatile.Write(ref _open, value);
    }

    /// <inheritdoc cref="OverlayPlan.Lost"/>
    public IReadOnlySet<string> Lost
    {
        set => Volatile.Write(ref _lost, value);
    }

    /// <summary>Asks the nodes to confirm that they have dropped a lost task. Returns those that have not.</summary>
    public Task<List<uint>> AskAsync(string taskId, IEnumerable<uint> nodes, CancellationToken cancellationToken) =>
        RepeatAsync(Query, taskId, nodes, TimeSpan.Zero, cancellationToken);

    /// <summary>Waits until the nodes, given by number, have dropped a task that the managers are stopping, or until the timeout.</summary>
    public Task WaitAsync(string taskId, IEnumerable<uint> nodes, CancellationToken cancellationToken) =>
        WaitAsync(taskId, nodes, TimeSpan.Zero, cancellationToken);

    /// <summary>The same, but nodes that report requests in flight get up to <paramref name="requestLimit"/>.</summary>
    public Task WaitAsync(
        string taskId, IEnumerable<uint> nodes, TimeSpan requestLimit, CancellationToken cancellationToken) =>
        RepeatAsync(Query, taskId, nodes, requestLimit, cancellationToken);

    /// <summary>Tells the nodes to drop a task that has failed, until they confirm or until the timeout.</summary>
    public Task AnnounceAsync(string taskId, IEnumerable<uint> nodes, CancellationToken cancellationToken) =>
        RepeatAsync(Failed, taskId, nodes, TimeSpan.Zero, cancellationToken);

    /// <summary>The same for a task that may restart in place.</summary>
    public Task AnnounceExitAsync(string taskId, IEnumerable<uint> nodes, CancellationToken cancellationToken) =>
        RepeatAsync(Exited, taskId, nodes, TimeSpan.Zero, cancellationToken);

    /// <summary>Tells the nodes that a task which they have dropped runs again.</summary>
    public Task AnnounceRestartAsync(string taskId, IEnumerable<uint> nodes, CancellationToken cancellationToken) =>
        RepeatAsync(Restarted, taskId, nodes, TimeSpan.Zero, cancellationToken);

    /// <summary>Tells the nodes to avoid this one, until they confirm or until the timeout.</summary>
    public Task AnnounceShutdownAsync(string nodeId, IEnumerable<uint> nodes, CancellationToken cancellationToken) =>
        RepeatAsync(ShuttingDown, nodeId, nodes, TimeSpan.Zero, cancellationToken);

    /// <summary>
    /// Asks each node once whether its dropped task runs. The news of a restart may have been lost, or that of the exit
    /// may have come from a clone of the node.
    /// </summary>
    public async Task InquireAsync(IEnumerable<(string TaskId, uint Node)> dropped)
    {
        foreach (var (taskId, node) in dropped)
        {
            await _socket.SendAsync([Inquiry, .. Encoding.ASCII.GetBytes(taskId)], Mesh.Hop(node));
        }
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>How long that many nodes get to hear from their managers that a task is stopping.</summary>
    internal static TimeSpan QueryTimeoutOf(int nodes) => Max(ResponseTimeout, PropagationPerNode * nodes);

    private static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;

    // Returns the nodes that have not replied.
    private async Task<List<uint>> RepeatAsync(
        byte kind, string taskId, IEnumerable<uint> nodes, TimeSpan requestLimit, CancellationToken cancellationToken)
    {
        if (_exchanges.TryGetValue(taskId, out var earlier) && (earlier.Reply == Readmitted || kind == Restarted))
        {
            // It is outdated, and must not arrive after this one.
            earlier.Waiting.Clear();
        }

        var asked = nodes.ToList();
        var exchange = new Exchange(asked.Select(Mesh.Hop)) { Reply = kind == Restarted ? Readmitted : Removed };
        _exchanges[taskId] = exchange;
        try
        {
            byte[] message = [kind, .. Encoding.ASCII.GetBytes(taskId)];
            var begin = _time.GetTimestamp();
            var timeout = kind switch
            {
                Query => QueryTimeoutOf(exchange.Waiting.Count),
                ShuttingDown => ShutdownTimeout,
                _ => ResponseTimeout,
            };
            while (Awaited(exchange, _time.GetElapsedTime(begin), timeout, requestLimit) is { Count: > 0 } awaited)
            {
                foreach (var node in awaited)
                {
                    await _socket.SendAsync(message, node);
                }

                var pause = Max(RetryInterval, RetryIntervalPerNode * awaited.Count);
                await exchange.Done.Task.WithinAsync(pause, _time, cancellationToken);
            }

            return asked.FindAll(
                node => exchange.Waiting.ContainsKey(Mesh.Hop(node)) && !exchange.BusyAt.ContainsKey(Mesh.Hop(node)));
        }
        finally
        {
            _exchanges.TryRemove(KeyValuePair.Create(taskId, exchange));
        }
    }

    private List<string> Awaited(Exchange exchange, TimeSpan waited, TimeSpan timeout, TimeSpan requestLimit)
    {
        return [.. exchange.Waiting.Keys.Where(IsAwaited)];

        bool IsAwaited(string node) => exchange.BusyAt.TryGetValue(node, out var heard)
            ? waited < requestLimit && _time.GetElapsedTime(heard) < BusyTimeout
            : waited < timeout;
    }

    private async Task ReceiveAsync()
    {
        while (await _socket.ReceiveAsync() is { } received)
        {
            if (received.Message.Length > 1)
            {
                await HandleAsync(received.Message[0], Encoding.ASCII.GetString(received.Message, 1, received.Message.Length - 1), received.Node);
            }
        }
    }

    private async Task HandleAsync(byte kind, string taskId, string from)
    {
        if (kind is Failed or Exited)
        {
            _withdraw(taskId, from);
        }

        var isInUse = Volatile.Read(ref _open).Contains(taskId) || Volatile.Read(ref _lost).Contains(taskId);
        if (kind is Query or Failed or Exited && !isInUse)
        {
            var reply = kind == Query && HasRequests?.Invoke(taskId) == true ? Busy : Removed;
            await _socket.SendAsync([reply, .. Encoding.ASCII.GetBytes(taskId)], from);
        }
        else if (kind == Restarted)
        {
            Readmit?.Invoke(taskId, from);
            await _socket.SendAsync([Readmitted, .. Encoding.ASCII.GetBytes(taskId)], from);
        }
        else if (kind == Inquiry && IsServing?.Invoke(taskId) == true)
        {
            await _socket.SendAsync([Restarted, .. Encoding.ASCII.GetBytes(taskId)], from);
        }
        else if (kind == ShuttingDown)
        {
            _ = ConfirmShutdownAsync(taskId, from);
        }
        else if (kind == Busy)
        {
            _exchanges.GetValueOrDefault(taskId)?.BusyAt[from] = _time.GetTimestamp();
        }
        else if (_exchanges.TryGetValue(taskId, out var exchange) && kind == exchange.Reply)
        {
            exchange.Waiting.TryRemove(from, out _);
            if (exchange.Waiting.IsEmpty)
            {
                exchange.Done.TrySetResult();
            }
        }
    }

    private async Task ConfirmShutdownAsync(string nodeId, string from)
    {
        if (AvoidNode is { } avoid)
        {
            await avoid(nodeId, from);
            await _socket.SendAsync([Removed, .. Encoding.ASCII.GetBytes(nodeId)], from);
        }
    }

    private sealed class Exchange(IEnumerable<string> nodes)
    {
        public required byte Reply { get; init; }

        public ConcurrentDictionary<string, bool> Waiting { get; } = new(nodes.Select(n => KeyValuePair.Create(n, true)));

        /// <summary>When each node last reported requests in flight.</summary>
        public ConcurrentDictionary<string, long> BusyAt { get; } = [];

        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
