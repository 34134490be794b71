using System.Text.Json;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Proxy;
using SwarmOrleans.Silo.Ingress;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Control;
using SwarmOrleans.Tests.Unit.Silo;
using static SwarmOrleans.Tests.Unit.AccessLog.TestAccessLog;
using SwarmNode = SwarmOrleans.Contracts.Node;

namespace SwarmOrleans.Tests.Unit.AccessLog;

/// <summary><c>swarmctl route logs</c> on a manager's real API, with the proxy nodes p1 and p2.</summary>
public sealed class RouteLogsTests : IAsyncLifetime
{
    private const int PathField = 5;

    private readonly TestProxyNodes _nodes = new();
    private readonly RemoteApi _api;
    private readonly List<GrpcChannel> _channels = [];
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(2));
    private CallInvoker _admin = null!;

    public RouteLogsTests() => _api = new RemoteApi(services => services.AddSingleton<INodeStreams>(_nodes));

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await _api.StartAsync(Stop);
        await _api.Test.CreateAsync(
            new IngressConfig { Id = IngressConfig.RowId, Spec = new IngressSpec { Enabled = true } },
            NodeOf("p1"),
            NodeOf("p2"),
            ServiceOf("shop"),
            ServiceOf("bank"));
        _admin = Connect(UnixSocketHandler.To(_api.ControlSocket), "http://localhost");
    }

    public async ValueTask DisposeAsync()
    {
        _channels.ForEach(channel => channel.Dispose());
        await _api.DisposeAsync();
        _nodes.Dispose();
        _limit.Dispose();
    }

    [Fact]
    public async Task Line_NamesTheNodeAndTask_AndEndsWithTheCause()
    {
        const string TaskId = "0123456789abcdefghijklmno";
        var task = new SwarmTask { Id = TaskId, ServiceId = "shop", Slot = 2 };
        task.ServiceAnnotations = new Annotations { Name = "shop_web" };
        await _api.Test.CreateAsync(task);
        _nodes["p1"].Add(For("shop", 1) with { Status = 502, TaskId = TaskId, Cause = "connection refused" });
        _nodes["p2"].Add(Entry(2) with { Host = "", Target = "/a b\e[2J?secret" });

        Assert.Equal(
            "2020-01-01T00:00:00.001Z p1 192.0.2.1 GET shop.test /1 502 1.5ms shop_web.2.0123456789ab "
            + "0000000000000001 connection refused\n"
            + "2020-01-01T00:00:00.002Z p2 192.0.2.1 GET - /a\\x20b\\x1b[2J 200 1.5ms - 0000000000000002\n",
            await RunAsync("route logs"));
        Assert.Contains($" {TaskId} ", await RunAsync("route logs -n SHOP.test"), StringComparison.Ordinal);
        Assert.Equal(["/1"], await PathsAsync("route logs --request-id 0000000000000001"));
        Assert.Single(await PathsAsync("route logs --since 2020-01-01T00:00:00.002Z"));

        using var json = JsonDocument.Parse(await RunAsync("route logs --errors --output json"));
        Assert.Equal("shop_web", json.RootElement.GetProperty("serviceName").GetString());
        Assert.Equal(502, json.RootElement.GetProperty("status").GetInt32());
    }

    [Fact]
    public async Task Nodes_AreMergedByTime_AndShareTheTail()
    {
        // As two processes on one node write: their batches overlap in time.
        var busy = Enumerable.Range(0, 4000).Where(i => i % 4 != 0).Chunk(500);
        _nodes["p1"].Add(busy.SelectMany(batch => batch.OrderBy(i => i % 2)).Select(Entry));
        _nodes["p2"].Add(Enumerable.Range(0, 1000).Select(i => Entry(4 * i)));

        Assert.Equal(Paths(0, 4000), await PathsAsync("route logs"));
        Assert.Equal(Paths(1500, 2500), await PathsAsync("route logs --tail 2500"));
        Assert.Empty(await PathsAsync("route logs --tail 0"));
        while (_nodes.OpenStreams > 0)
        {
            await Task.Delay(10, Stop);
        }
    }

    [Fact]
    public async Task WhatIsMissing_IsNamed()
    {
        var down = NodeOf("down");
        down.Status.State = NodeStatus.Types.State.Down;
        await _api.Test.CreateAsync(down, NodeOf("deleted"));
        File.Delete(_nodes["deleted"].Path);
        _nodes.StopAgent("p2");
        _nodes["p1"].AddRange(1, 1);
        _nodes["p1"].File.AddDropped(7);

        var output = await RunAsync("route logs");

        Assert.Matches("Warning: cannot read the log of node down: it is down\n", output);
        Assert.Matches("Warning: cannot read the log of node p2: node p2 is not responding\n", output);
        Assert.Matches(@"Warning: cannot read the log of node deleted: /\S+ does not exist", output);
        Assert.Matches("Warning: node p1 did not log 7 of its requests", output);
        Assert.Matches(" /1 200 ", output);
        Assert.DoesNotMatch("did not log", await RunAsync("route logs --since 2999-01-01"));
    }

    [Fact]
    public async Task FrozenAgent_IsNamedAfterATimeout()
    {
        var time = new FakeTimeProvider();
        var response = new ReadAccessLogResponse();
        _nodes.Frozen = "p2";

        // A node that responds could be too late for the clock that the test advances.
        await CommitAsync(
            new StoreTransaction().Remove<SwarmNode>("p1").Remove<SwarmNode>("n1").Remove<SwarmNode>("n2"));

        var subscription = new AccessLogSubscription(new(), () => Caller.Local, _api.Store, _nodes, time);
        var reading = subscription.RunAsync(CollectAsync, Stop);
        time.Advance(AccessLogLink.OpenTimeout);
        await reading;

        Assert.Equal(["cannot read the log of node p2: its agent is not responding"], response.Warnings);

        Task CollectAsync(ReadAccessLogResponse next)
        {
            response.MergeFrom(next);
            return Task.CompletedTask;
        }
    }

    [Theory]
    [InlineData("https://shop.test", "without a scheme, port or path")]
    [InlineData("shop.test:443", "without a scheme, port or path")]
    [InlineData("--request-id 12", "16 hexadecimal digits")]
    [InlineData("--tail some", "--tail: \"some\" must be")]
    [InlineData("--since soon", "--since: \"soon\" is not a duration")]
    public async Task BadInput_IsRefused(string arguments, string error) =>
        Assert.Contains(error, await RunAsync($"route logs {arguments}", succeeds: false), StringComparison.Ordinal);

    [Fact]
    public async Task Follower_LosesAndRepeatsNothing_WhileNodesComeAndGo_AndEndsWhenTheLogIsOff()
    {
        _nodes["p1"].AddRange(1, 2);
        using var call = Follow(_admin, tail: 1);
        Assert.Equal("/2", await NextAsync(call));

        _nodes.StopAgent("p1");
        Assert.StartsWith("cannot read the log of node p1", await NextAsync(call), StringComparison.Ordinal);
        _nodes["p1"].AddRange(3, 2);
        _nodes["p2"].AddRange(5, 1);
        Assert.Equal("/5", await NextAsync(call));
        _nodes.StartAgent("p1");
        Assert.Equal("the log of node p1 can be read now /3 /4", await NextAsync(call));

        _nodes["p3"].Add(Entry(6), Entry(7) with { Time = TimeProvider.System.GetUtcNow() });
        await _api.Test.CreateAsync(NodeOf("p3"));
        Assert.Equal("/7", await NextAsync(call));

        var config = _api.Store.Current.IngressConfig!.Clone();
        config.Spec.DisableAccessLog = true;
        await CommitAsync(new StoreTransaction().Update(config));
        var error = await Assert.ThrowsAsync<RpcException>(() => NextAsync(call));
        Assert.Matches("the access log is off", error.Message);
    }

    [Fact]
    public async Task Deployer_SeesOnlyItsServices_WhileItOwnsThem_AndItsLoginLasts()
    {
        var directory = Path.GetDirectoryName(_api.ControlSocket)!;
        await RunAsync($"login create ci --stack shop --directory {directory}");
        await RunAsync("grant add shop --logs bank_web");
        var deployer = Connect(new LoginConnector([_api.Address], directory).CreateHandler(), "https://localhost");
        await _api.Test.CreateAsync(new Service(ServiceOf("cart")) { Owner = "shop" });
        _nodes["p1"].Add(For("shop", 1), For("bank", 2), Entry(3), For("removed", 4));

        Assert.Equal(["/1"], PathsIn(await DeployerWorld.RunAsync(deployer, "route logs shop.test")));
        using var call = Follow(deployer, tail: 1);
        Assert.Equal("/1", await NextAsync(call));

        var transferred = new Service(_api.Store.Current.Find<Service>("shop")) { Owner = "other" };
        await CommitAsync(new StoreTransaction().Update(transferred));
        _nodes["p1"].Add(For("shop", 5), For("bank", 6), For("cart", 7));
        Assert.Equal("/7", await NextAsync(call));

        await RunAsync("login revoke ci");
        _nodes["p1"].Add(For("cart", 8));
        await Assert.ThrowsAsync<RpcException>(() => NextAsync(call));
    }

    [Fact]
    public void Readers_AreLimited_AndADeployerCannotTakeAllPlaces()
    {
        var readers = new AccessLogReaders();
        var deployer = new Caller("ci", CallerRole.Deployer);
        var places = Enumerable.Range(0, AccessLogReaders.MaxPerDeployer).Select(_ => readers.Enter(deployer)).ToList();
        Assert.Throws<UseCaseException>(() => readers.Enter(deployer));

        while (places.Count < AccessLogReaders.MaxReaders)
        {
            places.Add(readers.Enter(Caller.Local));
        }

        Assert.Throws<UseCaseException>(() => readers.Enter(Caller.Local));
        places[0].Dispose();
        readers.Enter(deployer).Dispose();
    }

    private static AccessEntry For(string serviceId, int number) =>
        Entry(number) with { Route = RouteOf("shop.test", serviceId) };

    private static SwarmNode NodeOf(string id) => new()
    {
        Id = id,
        Spec = new NodeSpec(),
        Status = new NodeStatus { State = NodeStatus.Types.State.Ready },
        Description = new() { Hostname = id, Capabilities = { FrozenCapabilities.Of(allowsExec: true) } },
    };

    private static Service ServiceOf(string stack) => new()
    {
        Id = stack,
        Owner = stack,
        Spec = new ServiceSpec { Annotations = new() { Name = $"{stack}_web" }, Task = new(), Replicated = new() },
    };

    private static IEnumerable<string> PathsIn(string output) =>
        output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')[PathField]);

    private static async Task<string> NextAsync(AsyncServerStreamingCall<ReadAccessLogResponse> call)
    {
        Assert.True(await call.ResponseStream.MoveNext(Stop));
        var response = call.ResponseStream.Current;
        return string.Join(' ', response.Warnings.Concat(response.Entries.Select(entry => entry.Path)));
    }

    private AsyncServerStreamingCall<ReadAccessLogResponse> Follow(CallInvoker user, uint tail) =>
        new AccessLogs.AccessLogsClient(user)
            .ReadAccessLog(new ReadAccessLogRequest { Follow = true, Tail = tail }, cancellationToken: _limit.Token);

    private Task<string> RunAsync(string line, bool succeeds = true) => DeployerWorld.RunAsync(_admin, line, succeeds);

    private async Task<IEnumerable<string>> PathsAsync(string line) => PathsIn(await RunAsync(line));

    private async Task CommitAsync(StoreTransaction transaction) =>
        Assert.True((await _api.Store.CommitAsync(transaction, Stop)).IsCommitted);

    private CallInvoker Connect(HttpMessageHandler handler, string url)
    {
        var options = new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true };
        var channel = GrpcChannel.ForAddress(url, options);
        _channels.Add(channel);
        return channel.CreateCallInvoker();
    }
}
