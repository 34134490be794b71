using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The stock docker CLI drives a swarm through a manager that does not lead.</summary>
public sealed class DockerCliTests
{
    [Fact]
    public async Task StockCli_CreatesScalesUpdatesAndRemoves_AndWaitsForEach()
    {
        await using var swarm = new TestSwarm();
        var first = await swarm.StartFirstAsync("m1");
        var (_, manager) = await swarm.TokensAsync();
        var socket = Path.Combine(swarm.DirectoryOf("m2"), "docker.sock");
        swarm.Join("m2", first, manager);
        await swarm.UntilReadyAsync(2);
        await swarm.KillAsync("m2");
        swarm.Restart("m2", "--listen-docker-api", $"unix://{socket}");
        await swarm.UntilAsync("m2 answers docker", async () => (await TryAsync(socket, "node", "ls")).StandardOutput.Split("Ready").Length == 3);

        // Without --detach each command ends when the swarm is as it should be.
        await DoAsync(socket, "service", "create", "--quiet", "--name", "web", "--replicas", "2", "--update-monitor", "1s", "--entrypoint", "sleep", "busybox:1", "1000");
        Assert.Contains("2/2", await DoAsync(socket, "service", "ls"), StringComparison.Ordinal);
        await DoAsync(socket, "service", "scale", "web=3");
        await DoAsync(socket, "service", "update", "--quiet", "--env-add", "A=1", "web");
        Assert.Equal("[A=1]", (await DoAsync(socket, "service", "inspect", "--format", "{{.Spec.TaskTemplate.ContainerSpec.Env}}", "web")).Trim());
        Assert.Equal(3, (await DoAsync(socket, "service", "ps", "--filter", "desired-state=running", "--format", "{{.CurrentState}}", "web")).Split("Running").Length - 1);

        await DoAsync(socket, "service", "rm", "web");
        Assert.Equal("", await DoAsync(socket, "service", "ls", "--quiet"));
        var refused = await TryAsync(socket, "service", "inspect", "web");
        Assert.Equal((1, true), (refused.ExitCode, refused.StandardError.Contains("no such service: web", StringComparison.Ordinal)));
    }

    private static async Task<string> DoAsync(string socket, params string[] arguments)
    {
        var result = await TryAsync(socket, arguments);
        Assert.True(result.ExitCode == 0, $"docker {string.Join(' ', arguments)}: {result.StandardError}");
        return result.StandardOutput;
    }

    private static async Task<BufferedCommandResult> TryAsync(string socket, params string[] arguments) => await Cli.Wrap("docker")
        .WithArguments(arguments)
        .WithEnvironmentVariables(e => e.Set("DOCKER_HOST", $"unix://{socket}"))
        .WithValidation(CommandResultValidation.None)
        .ExecuteBufferedAsync(TestContext.Current.CancellationToken);
}
