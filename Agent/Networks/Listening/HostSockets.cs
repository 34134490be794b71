using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Reads this machine's listening sockets from <c>/proc</c> and from systemd.</summary>
internal sealed class HostSockets(TimeProvider time) : IHostSockets
{
    private static readonly TimeSpan SystemdTimeout = TimeSpan.FromSeconds(3);
    private static readonly string[] UdpTables = ["udp", "udp6"];

    public IReadOnlyList<ListeningSocket>? List()
    {
        if (TcpSocket.Read(Environment.ProcessId, listenersOnly: true) is not { } tcp)
        {
            return null;
        }

        // The UDP tables have the format of the TCP tables. Clients' sockets come and go in the ephemeral range.
        var (first, last) = ReadEphemeralRange();
        var udp = UdpTables
            .SelectMany(table => TcpSocket.Parse((ProcFile.Read($"/proc/net/{table}") ?? "").Split('\n')))
            .Where(socket => socket.Remote.Port == 0 && (socket.Local.Port < first || socket.Local.Port > last));
        return
        [
            .. tcp.Select(socket => new ListeningSocket(socket.Local, IsUdp: false, socket.Inode)),
            .. udp.Select(socket => new ListeningSocket(socket.Local, IsUdp: true, socket.Inode)),
        ];
    }

    public ILookup<long, SocketHolder> FindHolders(IReadOnlyList<ListeningSocket> sockets)
    {
        var wanted = sockets.Select(socket => socket.Inode).ToHashSet();
        var processes = sockets.All(socket => socket.IsOnLoopback) ? [Environment.ProcessId] : ListProcesses();
        var found = new List<(long Inode, SocketHolder Holder)>();
        foreach (var process in processes)
        {
            var held = SocketOwners.VisibleInodesOf(process).Where(wanted.Contains).ToList();
            if (held.Count > 0 && Describe(process) is { } holder)
            {
                found.AddRange(held.Select(inode => (inode, holder)));
            }
        }

        return found.ToLookup(pair => pair.Inode, pair => pair.Holder);
    }

    public async Task<IReadOnlyList<SocketUnit>> ListUnitsAsync(CancellationToken cancellationToken)
    {
        string[] arguments = ["list-sockets", "--no-legend", "--no-pager", "--full"];
        using var limit = new CancellationTokenSource(SystemdTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var result = await Process.RunAndCaptureTextAsync("systemctl", arguments, either.Token);
            return SocketUnit.Parse(result.StandardOutput);
        }
        catch (Exception e) when (e is Win32Exception || limit.IsCancellationRequested)
        {
            return [];
        }
    }

    private static (long First, long Last) ReadEphemeralRange()
    {
        var ends = ProcFile.Read("/proc/sys/net/ipv4/ip_local_port_range")?.Split('\t');
        return (ProcFile.Number(ends?[0]) ?? 32768, ProcFile.Number(ends?[^1]) ?? 60999);
    }

    private static List<int> ListProcesses()
    {
        var processes = new List<int>();
        foreach (var directory in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(directory), CultureInfo.InvariantCulture, out var id))
            {
                processes.Add(id);
            }
        }

        return processes;
    }

    // The proxy outlives the swarmd that has started it, and tasks can be children of swarmd: descent tells nothing.
    private static SocketHolder? Describe(int process)
    {
        if (ProcFile.Read($"/proc/{process}/comm")?.TrimEnd('\n') is not { } name)
        {
            return null;
        }

        var isSwarmd = process == Environment.ProcessId || name == ListenerKinds.Swarmd;
        var arguments = isSwarmd ? ProcFile.Read($"/proc/{process}/cmdline")?.Split('\0') : null;
        return new SocketHolder(name, isSwarmd, IsProxy: arguments is [_, ProxyProtocol.Command, ..]);
    }
}
