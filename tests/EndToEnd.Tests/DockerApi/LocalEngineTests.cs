using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>One socket for the swarm and for the containers of one machine.</summary>
public sealed class LocalEngineTests
{
    private const string Image = "busybox:1";

    [Fact]
    public async Task Containers_AreUsedThroughTheSwarmsSocket_StreamsIncluded()
    {
        DockerDaemon.RequireDocker();
        await using var docker = await DockerDaemon.StartAsync();
        await docker.ImportAsync(Image);
        await using var node = await StandbyNode.StartAsync("first", "--docker-socket", docker.Socket);
        foreach (var client in DockerDaemon.Clients)
        {
            // Each reads until the client has no more to say, and then answers.
            Assert.Equal("one", await SayAsync(client, "one", "run", "-i", "--rm", "--network", "none", Image, "sh", "-c", "read x; read end; echo $x"));
            await SayAsync(client, "", "run", "-d", "--name", "box", "--network", "none", Image, "sh", "-c", "echo begun; read x; echo got $x; sleep 1000");
            Assert.Equal("two", await SayAsync(client, "two", "exec", "-i", "box", "sh", "-c", "read x; read end; echo $x"));
            Assert.Equal("begun\ngot", (await SayAsync(client, "", "logs", "box")).Trim());
            await SayAsync(client, "", "rm", "-f", "box");
        }

        await docker.StopAsync();
        Assert.Contains("cannot connect to the Docker engine", (await node.TryAsync("ps")).StandardError, StringComparison.Ordinal);
        var address = TestSwarm.FreeAddress();
        await node.DoAsync("swarm", "init", "--listen-addr", address, "--advertise-addr", address);
        await docker.StartAgainAsync();
        await node.DoAsync("ps");

        async Task<string> SayAsync(string client, string input, params string[] arguments)
        {
            var result = await node.RunAsync(client, input.Length > 0 ? input + "\n" : "", [], arguments);
            Assert.True(result.ExitCode == 0, $"{client} {string.Join(' ', arguments)}: {result.StandardError}");
            return result.StandardOutput.Trim();
        }
    }
}
