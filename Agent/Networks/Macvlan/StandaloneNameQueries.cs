using System.Collections.Concurrent;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Earlier releases do not report the names of their standalone containers to the managers. They query each other from router to router for every unknown
/// single-label name, and a node of this release takes part while there are such nodes.
/// </summary>
internal sealed class StandaloneNameQueries : IDisposable
{
    /// <summary>UDP port in each router.</summary>
    public const int Port = 4791;

    private const char Question = '?', Answer = '=', Space = ' ';
    private const int MaxKey = 200;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(1);

    private readonly IPeerSocket _socket;
    private readonly TimeProvider _time;
    private readonly Func<string, string, string?> _own;
    private readonly ConcurrentDictionary<string, Exchange> _exchanges = [];

    /// <param name="socket">At <see cref="Port"/>.</param>
    /// <param name="time">Clock.</param>
    /// <param name="own">Resolves a network id and a name in this node's records.</param>
    public StandaloneNameQueries(IPeerSocket socket, TimeProvider time, Func<string, string, string?> own)
    {
        (_socket, _time, _own) = (socket, time, own);
        _ = ReceiveAsync();
    }

    /// <summary>True if the task holds addresses for standalone containers that the managers do not know.</summary>
    public static bool NeedsPolling(TaskView view) =>
        view.IsReachable && view.Task is { ServiceId.Length: 0, Addresses.Count: > 0, Standalone: null, IsOpen: true };

    /// <summary>Asks the nodes for the container of that name.</summary>
    /// <param name="networkId">The network that it is to be on.</param>
    /// <param name="name">The name.</param>
    /// <param name="nodes">Addresses of the nodes' routers in that network.</param>
    /// <param name="cancellationToken">Cancels the query.</param>
    /// <returns>Its address; null when none of them has it, or says so in time.</returns>
    public async Task<uint?> FindAsync(string networkId, string name, IReadOnlyCollection<string> nodes, CancellationToken cancellationToken)
    {
        var key = $"{networkId}{Space}{name}";
        if (nodes.Count == 0 || key.Length > MaxKey || name.Contains(Space, StringComparison.Ordinal))
        {
            return null;
        }

        // Results are cached briefly, or an unknown name would be sent to all nodes again and again.
        var made = new Exchange(nodes.Count);
        var exchange = _exchanges.GetOrAdd(key, made);
        if (exchange == made)
        {
            _ = ForgetAsync(key, exchange);
            foreach (var node in nodes)
            {
                await SendAsync($"{Question}{key}", node);
            }
        }

        await exchange.Found.Task.WithinAsync(ResponseTimeout, _time, cancellationToken);
        exchange.Found.TrySetResult(null);
        return await exchange.Found.Task;
    }

    public void Dispose() => _socket.Dispose();

    private async Task ForgetAsync(string key, Exchange exchange)
    {
        await Task.Delay(Lifetime, _time);
        _exchanges.TryRemove(KeyValuePair.Create(key, exchange));
    }

    private async Task ReceiveAsync()
    {
        while (await _socket.ReceiveAsync() is { } received)
        {
            var words = Encoding.UTF8.GetString(received.Message).Split(Space);
            if (words is [[Question, .. var network], var name])
            {
                await SendAsync($"{Answer}{network}{Space}{name}{Space}{_own(network, name) ?? "-"}", received.Node);
            }
            else if (words is [[Answer, .. var of], var found, var address] && _exchanges.TryGetValue($"{of}{Space}{found}", out var exchange))
            {
                exchange.Receive(Subnet.TryParseAddress(address));
            }
        }
    }

    private Task SendAsync(string message, string node) => _socket.SendAsync(Encoding.UTF8.GetBytes(message), node);

    private sealed class Exchange(int nodes)
    {
        private int _waiting = nodes;

        public TaskCompletionSource<uint?> Found { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Receive(uint? address)
        {
            if (address is not null || Interlocked.Decrement(ref _waiting) == 0)
            {
                Found.TrySetResult(address);
            }
        }
    }
}
