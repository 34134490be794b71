using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;

namespace SwarmOrleans.Tests.Unit.Agent;

/// <summary>No connection of the agent starts an engine that an administrator has stopped (AGT-7).</summary>
public sealed class ActivationGateTests
{
    private const string Socket = "/var/run/docker.sock";

    private readonly FakeHost _host = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("active 9", "active", 1, "Open")]
    [InlineData("active 9 Job=7", "active", 1, "Open")] // The machine shuts down, and swarmd stops first.
    [InlineData("inactive 0", "active", 1, "Open")] // It starts on demand, and has not run since the boot.
    [InlineData("inactive 9", "active", 1, "Stopped")]
    [InlineData("inactive 9", "inactive", 0, "Stopped")]
    [InlineData("inactive 9", "active", 2, "Open")] // dockerd was started by hand.
    [InlineData("inactive 9", "inactive", 1, "Open")]
    [InlineData("inactive 9 Job=7", "active", 1, "Changing")] // In the middle of a restart.
    [InlineData("deactivating 0", "active", 1, "Changing")]
    [InlineData("activating 9", "active", 1, "Changing")] // After a crash.
    [InlineData("failed 9 Restart=always", "active", 1, "Stopped")] // The stop has timed out.
    [InlineData("failed 9 Restart=always", "failed", 0, "Open")] // It has crashed too often.
    [InlineData("failed 9 Restart=no", "active", 1, "Open")]
    public void Units_SayWhatAConnectionWouldDo(string service, string socket, int listeners, string expected) =>
        Assert.Equal(expected, $"{UnitsOf(service, socket).StateWith(listeners)}");

    [Fact]
    public async Task RunningEngine_CostsOneQuestion_AndAStopIsNoticedBeforeTheNextConnection()
    {
        var gate = new ActivationGate(Socket, _host, TimeProvider.System);
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => gate.PassAsync(Stop)));
        Assert.Equal(1, _host.Questions);

        _host.Become("deactivating 0", "inactive 9");

        await Assert.ThrowsAsync<EngineStoppedException>(() => gate.PassAsync(Stop));
    }

    [Fact]
    public async Task Restart_HoldsARequest_AndDoesNotFailIt()
    {
        _host.Become("deactivating 0", "inactive 9 Job=7", "activating 9", "active 9");

        await new ActivationGate(Socket, _host, TimeProvider.System).PassAsync(Stop);

        Assert.Equal(4, _host.Questions);
    }

    [Fact]
    public async Task AnotherSocket_IsNotHeldUp_ByAStoppedDocker()
    {
        _host.Become("inactive 9");

        await new ActivationGate("/run/other.sock", _host, TimeProvider.System).PassAsync(Stop);

        Assert.Equal(1, _host.Questions);
    }

    [Fact]
    public async Task NeitherProbesNorCalls_ConnectToAStoppedEngine()
    {
        var directory = Directory.CreateTempSubdirectory("engine-");
        var path = Path.Combine(directory.FullName, "docker.sock");
        using var listener = Listen(path);
        _host.Become("inactive 9");
        var gate = new ActivationGate(Socket, _host, TimeProvider.System);
        using var engine = new EngineConnection(new($"unix://{path}"), gate, TimeProvider.System, NullLogger.Instance);

        var probe = await Assert.ThrowsAsync<TaskException>(
            () => engine.ProbeAsync(negotiates: true, EngineConnection.ProbeTimeout, Stop));
        var call = await Assert.ThrowsAsync<TaskException>(
            () => Errors.TranslateAsync(() => engine.Client.System.GetSystemInfoAsync(Stop)));

        Assert.IsType<EngineStoppedException>(probe.InnerException);
        Assert.True(call.IsTemporary);
        Assert.False(listener.Poll(0, SelectMode.SelectRead));
        directory.Delete(recursive: true);
    }

    [Fact]
    public void Listener_IsWatched_UntilItsProcessClosesIt()
    {
        var directory = Directory.CreateTempSubdirectory("engine-");
        var path = Path.Combine(directory.FullName, "docker.sock");
        using var listener = Listen(path);
        var host = new SystemdHost("", TimeProvider.System);

        var isListening = host.WatchListener(Environment.ProcessId, [Assert.Single(host.ListenersAt(path))])!;

        Assert.True(isListening());
        listener.Close();
        Assert.False(isListening());
        directory.Delete(recursive: true);
    }

    private static Socket Listen(string path)
    {
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        return listener;
    }

    // The service is its state, the time at which it last became inactive, and further properties.
    private static DockerUnits UnitsOf(string service, string socket)
    {
        var words = service.Split(' ');
        string[] lines =
        [
            $"ActiveState={words[0]}", $"InactiveEnterTimestampMonotonic={words[1]}", .. words[2..], "Job=",
            "", "Listen=/run/docker.sock (Stream)", $"ActiveState={socket}",
        ];
        return new DockerUnits(string.Join('\n', lines));
    }

    private sealed class FakeHost : IActivationHost
    {
        private Queue<string> _next = new();
        private string _service = "active 9";

        public int Questions { get; private set; }

        /// <summary>The first state holds at once, and each question ends one.</summary>
        public void Become(params string[] states)
        {
            _next = new(states);
            _service = states[0];
        }

        public Task<DockerUnits?> ShowUnitsAsync(CancellationToken cancellationToken)
        {
            Questions++;
            _service = _next.TryDequeue(out var next) ? next : _service;
            return Task.FromResult<DockerUnits?>(UnitsOf(_service, "active"));
        }

        public IReadOnlyList<long> ListenersAt(string path) => [1];

        public Func<bool>? WatchListener(int processId, IReadOnlyList<long> inodes) => () => _service == "active 9";
    }
}
