using System.Net;
using System.Net.Sockets;
using CsCheck;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Agent.Networks;

/// <summary>What a node reports of its machine's listeners.</summary>
public sealed class ListenerMonitorTests : IHostSockets
{
    private readonly Dictionary<ListeningSocket, SocketHolder[]> _open = [];
    private readonly List<(SwarmTask, SwarmTaskStatus)> _tasks = [];
    private readonly List<IPEndPoint> _declared = [];
    private readonly ListenerMonitor _monitor;
    private int _inodes;
    private int _searches;

    public ListenerMonitorTests() => _monitor = new(this, TimeProvider.System) { OwnTcpAddresses = () => _declared };

    [Theory]
    [InlineData("0.0.0.0:22", "httpd", "Ssh httpd :22")]
    [InlineData("[::]:22", "", "Ssh  :22")]
    [InlineData("10.0.0.1:2222", "sshd", "Ssh sshd 10.0.0.1:2222")]
    [InlineData("0.0.0.0:2222", "dropbear", "Ssh dropbear :2222")]
    [InlineData("0.0.0.0:2200", "systemd", "Ssh ssh.socket :2200")]
    [InlineData("0.0.0.0:2200", "systemd sshd", "Ssh ssh.socket :2200")]
    [InlineData("0.0.0.0:9090", "systemd", "Other cockpit.socket :9090")]
    [InlineData("0.0.0.0:9091", "systemd", "Other systemd :9091")]
    [InlineData("0.0.0.0:8080", "ssh", "Other ssh :8080")]
    [InlineData("0.0.0.0:5432", "postgres postgres", "Other postgres :5432")]
    [InlineData("0.0.0.0:5000", "swarmd", "Swarm swarmd :5000")]
    [InlineData("127.0.0.1:22", "sshd", "")]
    [InlineData("[::1]:5432", "postgres", "")]
    [Covers("PRT-6")]
    public async Task Listener_IsReportedWithItsKindAndProcess(string address, string holders, string expected)
    {
        Open(address, holders.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal(expected, await ScanAsync());
    }

    [Fact]
    public async Task ShortLivedSocketsAndRestarts_ChangeNothing_AndKnownSocketsNeedNoSearch()
    {
        Open("0.0.0.0:5432", "postgres");
        Open("[::]:5432", "postgres");
        var steady = await ScanAsync();
        Assert.Equal("Other postgres :5432", steady);
        Assert.Equal(steady, await ScanAsync());
        Assert.Equal(1, _searches);

        _open.Clear();
        Open("0.0.0.0:8000", "python3");
        Assert.Equal(steady, await ScanAsync());
        _open.Clear();
        Open("0.0.0.0:5432", "postgres");
        Assert.Equal(steady, await ScanAsync());
        Assert.Equal(steady, await ScanAsync());

        _open.Clear();
        Open("0.0.0.0:22", "sshd");
        Open("0.0.0.0:25", "exim4");
        Assert.Equal($"Ssh sshd :22, {steady}", await ScanAsync());
        Assert.Equal("Ssh sshd :22, Other exim4 :25", await ScanAsync());
    }

    [Theory]
    [InlineData(TaskState.Running, "", "")]
    [InlineData(TaskState.Starting, "", "")]
    [InlineData(TaskState.Running, "10.0.0.2", "Ssh docker-proxy 10.0.0.1:22")]
    [InlineData(TaskState.Failed, "", "Ssh docker-proxy 10.0.0.1:22")]
    public async Task PortOfATask_IsNotReported(TaskState state, string hostIp, string expected)
    {
        var port = new PortConfig { PublishedPort = 22, TargetPort = 22, HostIp = hostIp };
        port.PublishMode = PortConfig.Types.PublishMode.Host;
        _tasks.Add((new SwarmTask { Endpoint = new() { Ports = { port } } }, new SwarmTaskStatus { State = state }));
        Open("10.0.0.1:22", "docker-proxy");
        Assert.Equal(expected, await ScanAsync());
    }

    [Fact]
    public async Task OwnListeners_CountBeforeTheyAreOpen_AndThoseOnLoopbackOnlyForTheRouter()
    {
        _declared.Add(IPEndPoint.Parse("0.0.0.0:4242"));
        Assert.Equal([4242u], _monitor.ListExempt().Select(listener => listener.Port));

        Open("127.0.0.1:40000", "swarmd");
        Open("127.0.0.1:5432", "postgres");
        Open("0.0.0.0:22", "sshd");
        Assert.Equal("Swarm swarmd :4242, Ssh sshd :22", await ScanAsync());
        Assert.Equal([22u, 4242, 5432, 40000], _monitor.ListExempt().Select(l => l.Port).Order().ToList());
    }

    [Fact]
    public async Task Sshd_KeepsItsTraffic_ExceptOnAnInheritedPort()
    {
        var monitor = new ListenerMonitor(this, TimeProvider.System) { IsInherited = port => port == 22 };
        Open("0.0.0.0:22", "sshd");
        Open("0.0.0.0:2222", "sshd");
        Open("0.0.0.0:5432", "postgres");

        await monitor.ScanAsync([], TestContext.Current.CancellationToken);

        Assert.Equal(2222u, Assert.Single(monitor.ListExempt()).Port);
        Assert.Equal(22u, Assert.Single(monitor.Report.Listeners, listener => listener.IsInherited).Port);
    }

    [Fact]
    public async Task LoopbackListener_KeepsItsTraffic_ExceptOnAnInheritedPort()
    {
        var monitor = new ListenerMonitor(this, TimeProvider.System) { IsInherited = port => port == 5432 };
        Open("127.0.0.1:5432", "postgres");
        Open("127.0.0.1:6379", "redis-server");

        await monitor.ScanAsync([], TestContext.Current.CancellationToken);

        Assert.Equal(6379u, Assert.Single(monitor.ListExempt()).Port);
    }

    [Fact]
    public async Task Report_IsBounded_AndKeepsTheProtectedListeners()
    {
        for (var port = 1000; port < 2000; port++)
        {
            Open($"0.0.0.0:{port}", "turnserver");
        }

        Open("0.0.0.0:60022", "sshd");
        Assert.StartsWith("Ssh sshd :60022, ", await ScanAsync(), StringComparison.Ordinal);
        Assert.Equal(ListenerMonitor.MaxListeners, _monitor.Report.Listeners.Count);
    }

    [Fact]
    public void RealSockets_AreFoundWithTheirProcess_ExceptEphemeralUdp()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var client = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var sockets = new HostSockets(TimeProvider.System);

        var listed = sockets.List()!;

        var found = Assert.Single(listed, socket => !socket.IsUdp && socket.Local.Equals(server.LocalEndpoint));
        Assert.True(Assert.Single(sockets.FindHolders([found])[found.Inode].Distinct()).IsSwarmd);
        Assert.DoesNotContain(listed, socket => socket.IsUdp && socket.Local.Equals(client.Client.LocalEndPoint));
    }

    [Fact]
    public void Units_AreReadAmongNoise() => Gen.Select(Gen.Int[1, 65535], Gen.Bool, Gen.String).Seeded().Sample(
        (port, isIPv6, noise) =>
        {
            var text = $"""
                /run/dbus/system_bus_socket dbus.socket dbus.service
                kobject-uevent 1            systemd-udevd-kernel.socket systemd-udevd.service
                {noise}
                {(isIPv6 ? "[::]" : "0.0.0.0")}:{port}    ssh.socket    ssh.service
                """;
            Assert.Equal([new SocketUnit(port, "ssh.socket")], SocketUnit.Parse(text));
        });

    IReadOnlyList<ListeningSocket> IHostSockets.List() => [.. _open.Keys];

    ILookup<long, SocketHolder> IHostSockets.FindHolders(IReadOnlyList<ListeningSocket> sockets)
    {
        _searches++;
        return sockets.SelectMany(socket => _open[socket], (socket, holder) => (socket.Inode, holder))
            .ToLookup(pair => pair.Inode, pair => pair.holder);
    }

    Task<IReadOnlyList<SocketUnit>> IHostSockets.ListUnitsAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<SocketUnit>>([new(2200, "ssh.socket"), new(9090, "cockpit.socket")]);

    private void Open(string address, params string[] holders) => _open.Add(
        new ListeningSocket(IPEndPoint.Parse(address), IsUdp: false, ++_inodes),
        [.. holders.Select(name => new SocketHolder(name, IsSwarmd: name == "swarmd"))]);

    private async Task<string> ScanAsync()
    {
        await _monitor.ScanAsync(_tasks, TestContext.Current.CancellationToken);
        return string.Join(", ", _monitor.Report.Listeners.Select(l => $"{l.Kind} {l.Process} {l.Address}:{l.Port}"));
    }
}
