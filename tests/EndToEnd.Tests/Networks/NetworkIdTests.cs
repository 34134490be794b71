using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Clients see one id for a swarm network, although the engine's local copy has another.</summary>
public sealed class NetworkIdTests
{
    private const string Image = "busybox:1";

    [Fact]
    public async Task SwarmId_WorksForContainers_AndPruneSparesNetworksInUse()
    {
        DockerDaemon.RequireDocker(needsNetworkNamespaces: true);
        await using var host = await NetworkNamespace.CreateAsync();
        await using var docker = await DockerDaemon.StartAsync(host.Name);
        await docker.ImportAsync(Image);
        await using var node = await StandbyNode.StartAsync("first", "--docker-socket", docker.Socket);
        var address = TestSwarm.FreeAddress();
        await node.DoAsync("swarm", "init", "--listen-addr", address, "--advertise-addr", address);
        var (front, back) = (await CreateAsync("front"), await CreateAsync("back"));

        var container = await node.DoAsync("run", "-d", "--network", front, Image);
        await node.DoAsync("network", "connect", back[..12], container);

        Assert.Equal($"{back} {front}", await node.DoAsync("inspect", "--format", "{{range .NetworkSettings.Networks}}{{.NetworkID}} {{end}}", container));
        Assert.Equal(container, await node.DoAsync("ps", "-q", "--no-trunc", "--filter", $"network={back}"));
        Assert.Equal(container, await node.DoAsync("network", "inspect", "--format", "{{range $id, $_ := .Containers}}{{$id}}{{end}}", "back"));
        Assert.Contains($"connect {back}", await node.DoAsync("events", "--since", "1h", "--until=-2s", "--filter", $"network={back}"), StringComparison.Ordinal);
        Assert.Empty(await node.DoAsync("network", "prune", "-f"));

        await node.DoAsync("network", "disconnect", back, container);
        await node.DoAsync("service", "create", "-d", "--no-resolve-image", "--name", "web", "--replicas", "0", "--network", "back", Image);
        Assert.Empty(await node.DoAsync("network", "prune", "-f"));
        await node.DoAsync("run", "--rm", "--network", "back", Image, "true");
        await node.DoAsync("service", "rm", "web");
        Assert.Equal("Deleted Networks:\nback", await node.DoAsync("network", "prune", "-f"));
        Assert.Contains("back", (await node.TryAsync("network", "inspect", "back")).StandardError, StringComparison.Ordinal);

        // A node that is not a manager has only the copy to go by.
        await node.DoAsync("swarm", "leave", "--force");
        Assert.Equal("front swarm", await node.DoAsync("network", "ls", "--filter", $"id={front}", "--format", "{{.Name}} {{.Scope}}"));
        Assert.Equal(front, await node.DoAsync("network", "inspect", "--format", "{{.Id}}", front));

        // The API recognizes a copy by its label, whatever its driver.
        async Task<string> CreateAsync(string name)
        {
            var id = await node.DoAsync("network", "create", "-d", "overlay", "--attachable", name);
            await docker.DoAsync("network", "create", "--label", $"com.docker.swarm.network.id={id}", name);
            return id;
        }
    }
}
