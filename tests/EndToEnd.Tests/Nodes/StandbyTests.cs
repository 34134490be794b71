using CliWrap;
using CliWrap.Buffered;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The stock docker CLI makes swarms of nodes that stand by, and reaches them over the network.</summary>
public sealed class StandbyTests
{
    public StandbyTests() => Assert.SkipWhen(Tools.Find("docker") is null, "not installed: docker");

    [Fact]
    public async Task Nodes_EnterASwarm_ComeBackAfterARestart_AndLeave()
    {
        await using var first = await StandbyNode.StartAsync("first");
        await using var second = await StandbyNode.StartAsync("second");
        var (own, other) = (TestSwarm.FreeAddress(), TestSwarm.FreeAddress());
        Assert.Contains("docker swarm init", (await first.TryAsync("node", "ls")).StandardError, StringComparison.Ordinal);

        string[] init = ["swarm", "init", "--listen-addr", own, "--advertise-addr", own];
        Assert.Contains("1024-49151", (await first.TryAsync([.. init, "--data-path-port", "80"])).StandardError, StringComparison.Ordinal);
        Assert.Contains("--data-path-addr", (await first.TryAsync([.. init, "--data-path-addr", "nosuch0"])).StandardError, StringComparison.Ordinal);
        await first.DoAsync([.. init, "--task-history-limit", "3", "--data-path-addr", "lo", "--data-path-port", "7789"]);
        Assert.Equal("3", await first.DoAsync("info", "--format", "{{.Swarm.Cluster.Spec.Orchestration.TaskHistoryRetentionLimit}}"));
        await second.DoAsync("swarm", "join", "--listen-addr", other, "--token", await first.DoAsync("swarm", "join-token", "-q", "worker"), own);
        Assert.Equal(["first Ready Leader", "second Ready"], (await first.DoAsync("node", "ls", "--format", "{{.Hostname}} {{.Status}} {{.ManagerStatus}}")).Split('\n').Select(l => l.Trim()).Order());

        await first.RestartAsync();
        await first.UntilAsync("the swarm is there again", "first", "node", "ls");
        await first.UntilAsync("the data path port is kept", "Data Path Port: 7789", "info");
        await second.DoAsync("swarm", "leave");
        Assert.Contains("last manager", (await first.TryAsync("swarm", "leave")).StandardError, StringComparison.Ordinal);
        await first.DoAsync("swarm", "leave", "--force");
        Assert.Equal("inactive", await first.DoAsync("info", "--format", "{{.Swarm.LocalNodeState}}"));
    }

    [Fact]
    public async Task Login_OpensTheApiOverTheNetwork_ForAsMuchAsItAllows()
    {
        var (swarm, api) = (TestSwarm.FreeAddress(), TestSwarm.FreeAddress());
        await using var node = await StandbyNode.StartAsync("first", "--listen-docker-api", $"tcp://{api}");
        await node.DoAsync("swarm", "init", "--listen-addr", swarm, "--advertise-addr", swarm);
        await SwarmctlAsync("login", "create", "alice", "--directory", $"{node.Directory}/alice");
        await SwarmctlAsync("login", "create", "bob", "--read-only", "--directory", $"{node.Directory}/bob");

        await node.DoAsync("swarm", "ca", "--rotate", "--quiet");
        Assert.Equal((0, ""), await AsAsync("alice", "config", "create", "conf", "-"));
        Assert.Equal((0, ""), await AsAsync("bob", "config", "ls"));
        Assert.Contains("login bob is read-only", (await AsAsync("bob", "config", "rm", "conf")).Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("SWMTKN", (await node.RunAsync("", Login("bob"), "swarm", "join-token", "-q", "worker")).StandardOutput, StringComparison.Ordinal);

        // Every worker has a certificate of its own: it is no login.
        Directory.CreateDirectory($"{node.Directory}/node");
        File.Copy($"{node.Directory}/bob/ca.pem", $"{node.Directory}/node/ca.pem");
        File.Copy($"{node.Directory}/state/certificates/swarm-node.crt", $"{node.Directory}/node/cert.pem");
        File.Copy($"{node.Directory}/state/certificates/swarm-node.key", $"{node.Directory}/node/key.pem");
        Assert.NotEqual(0, (await AsAsync("node", "config", "ls")).Exit);

        await node.DoAsync("service", "create", "-d", "--no-resolve-image", "--name", "web", "--entrypoint", "sh", "none", "-c", "for i in $(seq 120); do echo tick; sleep 1; done");
        Task[] streams = [await FollowAsync("events", "--since", "1h"), await FollowAsync("service", "logs", "-f", "web")];
        Assert.DoesNotContain(streams, s => s.IsCompleted);
        await SwarmctlAsync("login", "revoke", "alice");
        await Task.WhenAll(streams).WaitAsync(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);
        await Wait.UntilAsync(
            "the revoked login is refused",
            async () => (await AsAsync("alice", "config", "ls")).Errors.Contains("revoked", StringComparison.Ordinal));

        await node.DoAsync("swarm", "leave", "--force");

        // Returns the running command once it has printed a line.
        async Task<Task> FollowAsync(params string[] arguments)
        {
            var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var command = Cli.Wrap("docker").WithArguments(arguments).WithEnvironmentVariables(Login("alice")).WithValidation(CommandResultValidation.None)
                .WithStandardOutputPipe(PipeTarget.ToDelegate(_ => { started.TrySetResult(); })).ExecuteAsync(TestContext.Current.CancellationToken);
            await started.Task.WaitAsync(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);
            return command.Task;
        }

        Dictionary<string, string?> Login(string name) => new()
        {
            ["DOCKER_HOST"] = $"tcp://{api}",
            ["DOCKER_TLS_VERIFY"] = "1",
            ["DOCKER_CERT_PATH"] = $"{node.Directory}/{name}",
        };

        async Task<(int Exit, string Errors)> AsAsync(string name, params string[] arguments)
        {
            var result = await node.RunAsync("content", Login(name), arguments);
            return (result.ExitCode, result.StandardError);
        }

        async Task SwarmctlAsync(params string[] arguments) =>
            await Cli.Wrap(BuiltPrograms.Swarmctl).WithArguments(["--socket", $"{node.Directory}/state/swarmd.sock", .. arguments]).ExecuteBufferedAsync();
    }
}
