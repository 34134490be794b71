using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Tasks that mount <c>docker.sock</c>, and the node's other Docker API sockets.</summary>
public sealed class DockerSocketTests : LabTest
{
    private const string Listener = "/run/api.sock";
    private const string WorkersAnswer = "Worker nodes can't be used";

    [Fact]
    public async Task MountedSocket_ServesTheApiOfTheNodesRole_AlsoAfterARestart()
    {
        var image = LabImage.Tiny with { Programs = ["busybox", "curl"] };
        await StartAsync(new LabOptions { Hosts = 2, Images = [image], SwarmdFlags = ["--election-timeout", "3000"] });
        var manager = Hosts[0];
        var worker = Hosts[1];
        await MountAsync(manager, "proxy", "/var/run/docker.sock");
        var monitor = await MountAsync(worker, "monitor", "/run/docker.sock");

        await ExpectAsync(manager, "proxy", "/services", "\"monitor\"");
        await ExpectAsync(worker, "monitor", "/containers/json", monitor);
        await ExpectAsync(worker, "monitor", "/services", WorkersAnswer);
        await Swarm.CtlAsync("node", "promote", "h1");
        await ExpectAsync(worker, "monitor", "/services", "\"proxy\"");
        await Wait.UntilAsync("h1 is demoted", async () => (await Swarm.TryCtlAsync("node", "demote", "h1")).IsSuccess);
        await ExpectAsync(worker, "monitor", "/services", WorkersAnswer);

        await manager.Swarmd.Process.KillAsync();
        manager.Swarmd.Flags.AddRange(["--listen-docker-api", Listener]);
        await manager.Swarmd.StartAsync();
        await ExpectAsync(manager, "proxy", "/services", "\"monitor\"");
        await MountAsync(manager, "explicit", Listener);

        await manager.Swarmd.RestartAsync();
        await ExpectAsync(manager, "proxy", "/services", "\"explicit\"");
        await ExpectAsync(manager, "explicit", "/services", "\"explicit\"");
        Assert.Equal("1\n", await manager.InsideAsync("proxy", "grep -c 'run/docker.sock ro,' /proc/self/mountinfo"));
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

    private static Task ExpectAsync(Host host, string service, string path, string text)
    {
        var request = $"curl -s -m 10 --unix-socket /var/run/docker.sock http://docker{path}";
        return Wait.UntilAsync(
            $"{path} contains {text}", async () => (await host.InsideAsync(service, request)).Contains(text));
    }

    /// <summary>Starts a task that mounts a socket, and returns its container.</summary>
    private async Task<string> MountAsync(Host host, string service, string source)
    {
        await Swarm.CtlAsync(
            "service", "create", "--name", service, "--constraint", $"node.hostname=={host}", "--read-only",
            "--mount", $"type=bind,src={source},dst=/var/run/docker.sock,ro", "tiny");
        await Swarm.UntilRunningAsync(service);
        var container = (await host.Engine.ContainersAsync(service)).Single();
        var sources = await host.Engine.InspectAsync(container, "{{range .Mounts}}{{.Source}} {{end}}");
        Assert.DoesNotContain("run/docker.sock", sources);
        return container;
    }
}
