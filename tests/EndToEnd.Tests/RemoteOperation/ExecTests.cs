using System.Net;
using System.Net.Sockets;
using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class ExecTests(SharedSwarms shared)
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task ExecRunAndCp_BehaveAsInDocker()
    {
        var swarm = await shared.WithProcessesAsync();
        await StartAsync(swarm, "sessions");

        var result = await Cli.Wrap(Path.Combine(BuiltPrograms.Repository, "tests", "exec", "session.sh")).WithArguments(["sessions"])
            .WithEnvironmentVariables(e => e.Set("SWARM_SOCKET", swarm.SocketOf("m1")).Set("PATH", $"{Path.GetDirectoryName(BuiltPrograms.Swarmctl)}:{Environment.GetEnvironmentVariable("PATH")}"))
            .WithValidation(CommandResultValidation.None).ExecuteBufferedAsync(Stop);

        Assert.True(result.IsSuccess, result.StandardOutput + result.StandardError);
    }

    [Fact]
    public async Task PortForward_OverAContext_PassesHalfCloses_UntilTheLoginIsRevoked()
    {
        var swarm = await shared.WithProcessesAsync();
        await StartAsync(swarm, "forwarded");
        await swarm.DoAsync("login", "create", "forwarder", "-d", swarm.DirectoryOf("login"));
        var environment = new Dictionary<string, string> { ["SWARM_CONFIG"] = swarm.DirectoryOf("config"), ["SWARM_SOCKET"] = "" };
        using var create = NodeProcess.StartWith(environment, BuiltPrograms.Swarmctl, ["context", "create", "remote", "--login", swarm.DirectoryOf("login"), swarm.AddressOf("m1")]);
        Assert.Equal(0, await create.WaitAsync(TimeSpan.FromMinutes(1)));
        var (local, remote) = (TestPorts.Next(IPAddress.Loopback), TestPorts.Next(IPAddress.Loopback));
        using var server = new TcpListener(remote);
        server.Start();
        using var forwarder = NodeProcess.StartWith(environment, BuiltPrograms.Swarmctl, ["--context", "remote", "port-forward", "forwarded", $"{local.Port}:{remote.Port}"]);
        try
        {
            await swarm.UntilAsync("listening", () => Task.FromResult(forwarder.Log.Contains($"Forwarding {local}", StringComparison.Ordinal)));
            using var probe = await server.AcceptSocketAsync(Stop);
            using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await client.ConnectAsync(local, Stop);
            await client.SendAsync("question"u8.ToArray(), Stop);
            client.Shutdown(SocketShutdown.Send);

            using var accepted = await server.AcceptSocketAsync(Stop);
            Assert.Equal("question", await new StreamReader(new NetworkStream(accepted)).ReadToEndAsync(Stop));
            await accepted.SendAsync(new byte[1], Stop);
            Assert.Equal(1, await client.ReceiveAsync(new byte[1], Stop));

            await swarm.DoAsync("login", "revoke", "forwarder");
            await Assert.ThrowsAsync<SocketException>(() => client.ReceiveAsync(new byte[1], Stop).AsTask().WaitAsync(TimeSpan.FromMinutes(1), Stop));
        }
        finally
        {
            await forwarder.KillAsync();
        }
    }

    private static async Task StartAsync(TestSwarm swarm, string name)
    {
        await swarm.DoAsync(
            "service", "create", "--pull-policy", "never", "--detach", "--name", name, "--env", "GREETING=hello", "--stop-signal", "SIGKILL", "--image", "busybox:1", "--args", "sleep", "--args", "3000");
        await swarm.UntilAsync("running", async () => (await swarm.RunningAsync(name)).Count == 1);
    }
}
