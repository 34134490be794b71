using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Tasks that mount <c>docker.sock</c>, and the node's other Docker API sockets.</summary>
public sealed class DockerSocketTests
{
    private const string Image = "busybox:1";

    [Fact]
    public async Task MountedSocket_ServesTheApiOfTheNodesRole_AlsoAfterARestart()
    {
        DockerDaemon.RequireDocker();
        Assert.SkipUnless(File.Exists("/usr/bin/curl"), "curl is not installed");
        await using var docker = await DockerDaemon.StartAsync();
        await docker.ImportAsync(Image);
        await using var swarm = new TestSwarm("docker", docker.Socket);
        await swarm.StartAsync(managers: 1, workers: 1);
        var onManager = await StartAsync("proxy", "m1", "/var/run/docker.sock");
        var onWorker = await StartAsync("monitor", "w1", "/run/docker.sock");

        await ExpectAsync(onManager, "/services", "\"monitor\"");
        await ExpectAsync(onWorker, "/containers/json", onWorker);
        await ExpectAsync(onWorker, "/services", "Worker nodes can't be used");
        await swarm.DoAsync("node", "promote", "w1");
        await ExpectAsync(onWorker, "/services", "\"proxy\"");
        await swarm.UntilAsync("demoted", async () => (await swarm.TryAsync("node", "demote", "w1")).ExitCode == 0);
        await ExpectAsync(onWorker, "/services", "Worker nodes can't be used");

        var listener = Path.Combine(swarm.DirectoryOf("m1"), "api.sock");
        await swarm.KillAsync("m1");
        swarm.Restart("m1", "--listen-docker-api", listener);
        await ExpectAsync(onManager, "/services", "\"monitor\"");
        var onListener = await StartAsync("explicit", "m1", listener);

        await swarm["m1"].StopAsync();
        swarm.Restart("m1");
        await ExpectAsync(onManager, "/services", "\"explicit\"");
        await ExpectAsync(onListener, "/services", "\"explicit\"");
        Assert.Equal(1, TestSwarm.Count(await docker.DoAsync("exec", onManager, "/bin/busybox", "cat", "/proc/self/mountinfo"), " /var/run/docker.sock ro,"));

        // The container borrows this machine's curl.
        async Task<string> StartAsync(string name, string node, string source)
        {
            await swarm.DoAsync(
            [
                "service", "create", "--name", name, "--image", Image, "--constraint", $"node.hostname=={node}", "--read-only",
                "--mount", $"type=bind,src={source},dst=/var/run/docker.sock,ro",
                .. ((string[])["/usr", "/lib", "/lib64"]).Where(Directory.Exists).SelectMany(d => (string[])["--mount", $"type=bind,src={d},dst={d},ro"]),
            ]);
            await swarm.UntilAsync($"{name} is running", async () => (await swarm.RunningAsync(name)).Count == 1);
            var container = (await docker.DoAsync("ps", "-q", "--filter", $"name={name}")).Trim();
            Assert.DoesNotContain("run/docker.sock", await docker.DoAsync("inspect", "--format", "{{range .Mounts}}{{.Source}} {{end}}", container), StringComparison.Ordinal);
            return container;
        }

        Task ExpectAsync(string container, string path, string text) => swarm.UntilAsync($"{path} contains {text}", async () =>
            (await docker.TryAsync(DockerDaemon.Clients[0], "exec", container, "/usr/bin/curl", "-s", "-m", "10", "--unix-socket", "/var/run/docker.sock", $"http://docker{path}"))
            .StandardOutput.Contains(text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("other.sock", "600")]
    [InlineData("link/local.sock", "660")]
    public async Task LocalSocket_IsOwnerOnly_UnlessItIsAlsoAnExplicitListener(string listener, string mode)
    {
        var directory = Directory.CreateTempSubdirectory("local-api-").FullName;
        Directory.CreateSymbolicLink($"{directory}/link", directory);
        await using (var swarm = new TestSwarm { ArgumentsOf = _ => ["--local-docker-api", $"{directory}/local.sock", "--listen-docker-api", $"{directory}/{listener}"] })
        {
            await swarm.StartFirstAsync("m1");

            Assert.Equal(mode, Convert.ToString((int)File.GetUnixFileMode($"{directory}/local.sock"), 8));
            Assert.Equal("660", Convert.ToString((int)File.GetUnixFileMode($"{directory}/{listener}"), 8));
            using var client = new HttpClient(Contracts.UnixSocketHandler.To($"{directory}/local.sock"));
            Assert.Contains("\"m1\"", await client.GetStringAsync(new Uri("http://docker/info"), TestContext.Current.CancellationToken), StringComparison.Ordinal);
        }

        Directory.Delete(directory, recursive: true);
    }
}
