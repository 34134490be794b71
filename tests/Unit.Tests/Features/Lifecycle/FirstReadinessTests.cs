using System.Net;
using System.Net.Sockets;
using CsCheck;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Lifecycle;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Tests.Unit.Releases;

public sealed class FirstReadinessTests
{
    [Theory]
    [InlineData(80, 200, false, "", "")]
    [InlineData(81, 503, false, "", "")]
    [InlineData(80, 307, false, "", "answers 307")]
    [InlineData(80, 404, false, "", "answers 404")]
    [InlineData(80, 503, false, "answers 503", "")]
    [InlineData(90, 200, false, "80 and 81 is closed", "")]
    [InlineData(90, 200, true, "", "without its readiness check")]
    public async Task AfterAMinute(uint open, int code, bool isOptional, string obstacle, string warning)
    {
        var time = new FakeTimeProvider();
        var check = new ReadinessCheck(ReadinessLabel.Parse("80/health 81")) { IsOptional = isOptional };
        var readiness = new FirstReadiness(new Scanner(open), () => check, () => new(), () => { }, time)
        {
            Get = (_, _, _, _) => Task.FromResult<int?>(code),
        };

        await readiness.CheckAsync(TestContext.Current.CancellationToken);
        time.Advance(TimeSpan.FromMinutes(1));
        await readiness.CheckAsync(TestContext.Current.CancellationToken);

        Assert.Equal(obstacle.Length == 0 && !isOptional, readiness.HasPassed);
        Assert.Matches(obstacle.Length == 0 ? "^$" : obstacle, readiness.Obstacle?.Describe() ?? "");
        Assert.Matches(warning.Length == 0 ? "^$" : warning, readiness.Warning ?? "");
    }

    [Theory]
    [InlineData("9000", "[::]", false, 0, true)]
    [InlineData("9000", "127.0.0.1", true, 30, false)]
    [InlineData("9000 80", "0.0.0.0", false, 29, false)]
    [InlineData("9000 80", "0.0.0.0", false, 30, true)]
    [InlineData("80", "0.0.0.0", false, 30, false)]
    [InlineData("80", "0.0.0.0", true, 30, true)]
    public async Task Backend_WaitsForItsOldPorts(string ports, string address, bool anyPort, int seconds, bool isReady)
    {
        var time = new FakeTimeProvider();
        var scanner = new Scanner(9000) { Address = address };
        var check = new ReadinessCheck(ReadinessLabel.Parse(ports)) { IsOfBackend = true, AnyPort = anyPort };
        var readiness = new FirstReadiness(scanner, () => check, () => new(), () => { }, time);
        await readiness.CheckAsync(TestContext.Current.CancellationToken);
        time.Advance(TimeSpan.FromSeconds(seconds));
        await readiness.CheckAsync(TestContext.Current.CancellationToken);
        Assert.Equal(isReady, readiness.HasPassed);
    }

    [Fact]
    public async Task OpenPort_ThatAcceptsNothing_IsNeverReady()
    {
        var stop = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = (uint)((IPEndPoint)listener.LocalEndpoint).Port;
        var time = new FakeTimeProvider();
        var check = new ReadinessCheck(ReadinessLabel.Parse($"accepts={port}")) { IsOptional = true };
        var scanner = new Scanner(port, Environment.ProcessId);
        var readiness = new FirstReadiness(scanner, () => check, () => new(), () => { }, time);

        await readiness.CheckAsync(stop);
        time.Advance(TimeSpan.FromMinutes(2));
        await readiness.CheckAsync(stop);
        Assert.Contains("accepts no connection", readiness.Obstacle?.Describe());

        using var accepted = await listener.AcceptSocketAsync(stop);
        Assert.False(listener.Pending());
        await readiness.CheckAsync(stop);
        Assert.True(readiness.HasPassed);

        await readiness.CheckAsync(stop);
        Assert.False(listener.Pending());
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(4, true)]
    public async Task ServerWithoutAnyListener_GetsFourMinutes(int minutes, bool isGivenUp)
    {
        var time = new FakeTimeProvider();
        var check = new ReadinessCheck(ReadinessLabel.Parse("accepts=3306")) { IsOptional = true };
        var readiness = new FirstReadiness(new Scanner(open: 0), () => check, () => new(), () => { }, time);

        await readiness.CheckAsync(TestContext.Current.CancellationToken);
        time.Advance(TimeSpan.FromMinutes(minutes));
        await readiness.CheckAsync(TestContext.Current.CancellationToken);

        Assert.Equal(isGivenUp, readiness.Warning is not null);
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(5, true)]
    public async Task TaskWhoseSocketsVanish_CountsAsReadyOnlyIfItStillRunsLater(int seconds, bool isReady)
    {
        var stop = TestContext.Current.CancellationToken;
        var time = new FakeTimeProvider();
        var check = new ReadinessCheck(ReadinessLabel.Parse("8081"));
        var scanner = new Scanner(open: 0);
        var readiness = new FirstReadiness(scanner, () => check, () => new(), () => { }, time);
        await readiness.CheckAsync(stop);
        time.Advance(TimeSpan.FromSeconds(10));

        scanner.Obstacle = ListenerScanner.NoAccess;
        await readiness.CheckAsync(stop);
        time.Advance(TimeSpan.FromSeconds(seconds));
        await readiness.CheckAsync(stop);

        Assert.Equal(isReady, readiness.IsReady(new ContainerObservation("c", RunState.Running)));
        Assert.Equal(isReady, readiness.Warning is not null);
    }

    [Theory]
    [InlineData("accepts=0")]
    [InlineData("accepts=1/health")]
    [InlineData("accepts=1 accepts=2")]
    public void WrongAcceptPort_IsRefused(string label) => Assert.Null(ReadinessLabel.Parse(label));

    [Fact]
    public void AnyLabel_IsRefused_OrLeadsOnlyToTheTask() =>
        Gen.String[Gen.Char["8800/ @:%\\\né"], 0, 9].Seeded().Sample(
            text => (ReadinessLabel.Parse(text)?.Endpoints ?? []).All(
                endpoint => new Uri($"http://localhost:{endpoint.Port}{endpoint.Path}").IsLoopback),
            iter: 5000);

    private sealed class Scanner(uint open, int processId = 7) : IPortScanner
    {
        public string? Obstacle { get; set; }

        public string Address { get; init; } = "127.0.0.1";

        public Task<PortScan?> ScanAsync(IReadOnlyCollection<uint> ports, CancellationToken cancellationToken) =>
            Task.FromResult<PortScan?>(new PortScan(processId)
            {
                Obstacle = Obstacle,
                OpenPorts = [open],
                Listeners = open == 0 ? [] : [$"{Address}:{open}"],
            });
    }
}
