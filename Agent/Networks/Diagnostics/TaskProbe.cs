using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Checks one overlay network from inside a task's network namespace: resolves a name as the task would, and pings other tasks.</summary>
/// <param name="TaskId">The task.</param>
/// <param name="ProcessId">Its container's process.</param>
/// <param name="Network">The network's name.</param>
/// <param name="Name">A name that must resolve.</param>
/// <param name="Peers">Addresses of which one must reply.</param>
internal sealed record TaskProbe(string TaskId, long ProcessId, string Network, string Name, IReadOnlyList<string> Peers)
{
    private const int MaxNetworks = 16, MaxPeers = 3, Tries = 3;

    private static readonly TimeSpan TryTimeout = TimeSpan.FromSeconds(1);

    // Type, code, checksum, identifier, sequence number.
    private static readonly byte[] EchoRequest = [8, 0, 0xa4, 0xaf, 0x53, 0x4f, 0, 1];

    /// <summary>One probe per network, from the running task with the most networks, to tasks of other nodes where there are any. Pure.</summary>
    public static List<TaskProbe> Choose(NetworkState state, IEnumerable<LocalTask> tasks, IReadOnlyDictionary<string, long> processes, ulong seed)
    {
        var sources = tasks.Where(t => processes.ContainsKey(t.Id) && state.Tasks.GetValueOrDefault(t.Id) is { IsOpen: true }).OrderByDescending(t => t.Attachments.Count)
            .SelectMany(t => t.Attachments.Where(a => !a.Network.IsIngress).Select(a => (Task: t.Source, a.Network))).DistinctBy(s => s.Network.Id).ToList();
        var members = state.Tasks.Values.Where(t => t.IsOpen && t.ServiceId.Length > 0 && state.IsReachable(t))
            .SelectMany(t => t.Addresses.Select(a => (Task: t, a.NetworkId, a.Address))).ToLookup(m => m.NetworkId);
        return
        [
            .. sources.Concat(sources).Skip((int)(seed % (ulong)Math.Max(1, sources.Count))).Take(Math.Min(sources.Count, MaxNetworks)).Select(source =>
            {
                var (task, network) = source;
                var peers = members[network.Id].Where(m => m.Task.Id != task.Id).GroupBy(m => m.Task.NodeId == task.NodeId, m => m.Address).MinBy(g => g.Key);
                var name = state.Services.GetValueOrDefault(task.ServiceId)?.Name ?? task.ServiceAnnotations?.Name;
                return new TaskProbe(task.Id, processes[task.Id], network.Name, $"tasks.{name}", [.. peers?.Take(MaxPeers) ?? [network.Gateways.Split('/')[0]]]);
            }),
        ];
    }

    public async Task<TaskNetworkCheck> RunAsync(TimeProvider time)
    {
        var check = new TaskNetworkCheck { TaskId = TaskId, Network = Network };
        try
        {
            using var space = NetworkNamespace.Open($"/proc/{ProcessId}/ns/net");
            var results = await Task.WhenAll(Peers.Select(peer => RetryAsync(() => PingAsync(space, peer, time))).Prepend(RetryAsync(() => ResolveAsync(space, time))));
            check.DnsProblem = results[0] ? "" : $"{Name} does not resolve";
            check.PeerProblem = results.Skip(1).Contains(true) ? "" : $"no ping reply from {string.Join(", ", Peers)}";
        }
        catch (NetworkException e)
        {
            check.DnsProblem = check.PeerProblem = e.Message;
        }

        return check;
    }

    private static async Task<bool> RetryAsync(Func<Task<bool>> attempt, int tries = Tries) => await attempt() || (tries > 1 && await RetryAsync(attempt, tries - 1));

    private async Task<bool> ResolveAsync(NetworkNamespace space, TimeProvider time) => DnsQuestion.CountAnswers(await DnsTransport.QueryAsync(
        space.Bind(SocketType.Dgram, new IPEndPoint(IPAddress.Any, 0)), DnsTransport.EngineResolver, DnsQuestion.Query(Name, DnsQuestion.A), TryTimeout, time)) > 0;

    // The connected socket receives ICMP from the peer only.
    private static async Task<bool> PingAsync(NetworkNamespace space, string peer, TimeProvider time)
    {
        using var socket = space.Bind(SocketType.Raw, new IPEndPoint(IPAddress.Any, 0), ProtocolType.Icmp);
        using var timeout = new CancellationTokenSource(TryTimeout, time);
        try
        {
            await socket.ConnectAsync(IPAddress.Parse(peer), 0, timeout.Token);
            await socket.SendAsync(EchoRequest, timeout.Token);
            var packet = new byte[128];
            do
            {
                await socket.ReceiveAsync(packet, timeout.Token);
            }
            while (packet[(packet[0] & 0xf) * 4] != 0);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
