using System.Text;
using CsCheck;
using SwarmOrleans.Agent.Networks;

namespace SwarmOrleans.Tests.Unit.Agent.Networks;

/// <summary>The network driver without a kernel. With real engines: <c>ContainerNetworkTests</c>.</summary>
public sealed class OverlayDriverTests : IEndpointLinks, IDisposable
{
    private const string First = "aaaaaaaaaaaa01", Second = "bbbbbbbbbbbb02";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();
    private readonly DaemonNetwork _network = new() { Id = "shop", Mtu = 1450, Gateways = { ["10.1.0.0/24"] = "10.1.0.1" } };
    private readonly List<RouterLink> _created = [];
    private readonly List<string> _deleted = [];
    private readonly List<FakeSandbox> _sandboxes = [];
    private OverlayDriver _driver;

    public OverlayDriverTests() => _driver = Start();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Join_NamesNoGateway_AndDnsRunsUntilTheLastLeave()
    {
        Assert.Equal("""{"InterfaceName":{"SrcName":"svaaaaaaaaaaaa","DstPrefix":"eth"}}""", await JoinAsync(First, "10.1.0.5", "box"));
        await JoinAsync(Second, "10.1.0.6", "box");
        await CallAsync("Leave", First);
        Assert.False(Assert.Single(_sandboxes).IsClosed);
        await CallAsync("Leave", Second);
        Assert.True(_sandboxes[0].IsClosed);
    }

    [Fact]
    public async Task LateDelete_DoesNotTouchALaterContainerWithTheAddress()
    {
        await JoinAsync(First, "10.1.0.5", "old");
        await JoinAsync(Second, "10.1.0.5", "new");
        await CallAsync("DeleteEndpoint", First);
        Assert.Equal(["svaaaaaaaaaaaa"], _deleted);
        Assert.Equal([true, false], _sandboxes.Select(s => s.IsClosed));
    }

    [Fact]
    public async Task NextDaemon_TakesOver_FollowsTheMtu_AndCleansUpAfterAnEngineCrash()
    {
        await JoinAsync(First, "10.1.0.5", "box");
        (_driver, _network.Mtu) = (Start(), 1230);
        await _driver.ResumeAsync();
        await _driver.MaintainAsync();
        Assert.Equal(1230, _sandboxes[1].Mtu);
        _sandboxes[1].Exists = false;
        await _driver.MaintainAsync();
        Assert.True(_sandboxes[1].IsClosed && _driver.IsIdle);
    }

    [Theory]
    [InlineData(First, "10.2.0.5")]
    [InlineData(First, "$(id)")]
    [InlineData("; id; aaaaaaaa", "10.1.0.5")]
    [InlineData("", "10.1.0.5")]
    public async Task InvalidEndpoint_IsRefusedBeforeAnyDeviceIsCreated(string id, string address)
    {
        Assert.True(await Record.ExceptionAsync(() => JoinAsync(id, address, "box")) is NetworkException or FormatException);
        Assert.Empty(_created);
    }

    [Fact]
    public Task PluginMessage_IsReadWhole_OrRefused() => Gen.Select(Gen.Byte.Array[0, 20_000], Gen.Double.Unit).Seeded().SampleAsync(
        async (body, part) =>
        {
            using var stream = new MemoryStream();
            await new PluginMessage("POST /X HTTP/1.1", body).WriteAsync(stream, Stop);
            Assert.Equal(body, (await PluginMessage.ReadAsync(new MemoryStream(stream.ToArray()), Stop)).Body);
            await Assert.ThrowsAnyAsync<IOException>(() => PluginMessage.ReadAsync(new MemoryStream(stream.ToArray(), 0, (int)((stream.Length - 1) * part)), Stop));
        });

    [Theory]
    [InlineData("-1")]
    [InlineData("999999999")]
    public Task PluginMessage_WithAnInvalidLength_IsRefused(string length) => Assert.ThrowsAsync<IOException>(
        () => PluginMessage.ReadAsync(new MemoryStream(Encoding.ASCII.GetBytes($"POST /X HTTP/1.1\r\ncontent-length: {length}\r\n\r\n")), Stop));

    [Fact]
    public void DamagedConfig_KeepsThePreviousOne_AndIsLoggedOnce()
    {
        var (current, boot, errors) = (Path.Combine(_directory.FullName, "current"), Path.Combine(_directory.FullName, "boot"), new List<string>());
        var reader = new DaemonConfigReader(current, boot, errors.Add);
        File.WriteAllText(boot, """{"Networks":[{"Id":"1"}],"OfALaterRelease":2}""");
        Assert.Equal("1", reader.Read().Networks[0].Id);
        File.WriteAllText(current, "{");
        Assert.Equal(("1", "1"), (reader.Read().Networks[0].Id, reader.Read().Networks[0].Id));
        Assert.Single(errors);
    }

    public void Dispose() => _directory.Delete(recursive: true);

    Task IEndpointLinks.CreateAsync(RouterLink link)
    {
        _created.Add(link);
        return Task.CompletedTask;
    }

    void IEndpointLinks.Delete(string device) => _deleted.Add(device);

    private OverlayDriver Start() => new(() => new DaemonConfig { Networks = [_network] }, new EndpointTable(Path.Combine(_directory.FullName, "endpoints")), Open, this);

    private FakeSandbox Open(DriverEndpoint endpoint)
    {
        _sandboxes.Add(new FakeSandbox());
        return _sandboxes[^1];
    }

    private Task<string> CallAsync(string method, string id, string address = "", string sandbox = "") => _driver.HandleAsync(
        $"NetworkDriver.{method}", new DriverRequest { EndpointID = id, SandboxKey = sandbox, Interface = new DriverInterface { Address = $"{address}/24" } }, caller: 0);

    private async Task<string> JoinAsync(string id, string address, string sandbox)
    {
        await CallAsync("CreateEndpoint", id, address);
        return await CallAsync("Join", id, sandbox: sandbox);
    }

    private sealed class FakeSandbox : ISandbox
    {
        public Task Ready => Task.CompletedTask;

        public bool Exists { get; set; } = true;

        public bool IsClosed { get; private set; }

        public int Mtu { get; private set; }

        public Task SetMtuAsync(string address, int mtu) => Task.FromResult(Mtu = mtu);

        public Task CloseAsync() => Task.FromResult(IsClosed = true);
    }
}
