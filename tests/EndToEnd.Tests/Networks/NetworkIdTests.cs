using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Clients see one id for a swarm network, although the engine's local copy has another.</summary>
public sealed class NetworkIdTests : StandbyLabTest
{
    [Fact]
    public async Task SwarmId_WorksForContainers_AndPruneSparesNetworksInUse()
    {
        const string NetworkIds = "'{{range .NetworkSettings.Networks}}{{.NetworkID}} {{end}}'";
        const string ContainerIds = "'{{range $id, $_ := .Containers}}{{$id}}{{end}}'";
        const string NameAndScope = "'{{.Name}} {{.Scope}}'";
        await StartAsync();
        await InitAsync();
        var front = await CreateAsync("front");
        var back = await CreateAsync("back");

        var container = await DockerAsync($"run -d --network {front} tiny");
        await DockerAsync($"network connect {back[..12]} {container}");

        Assert.Equal($"{back} {front}", await DockerAsync($"inspect --format {NetworkIds} {container}"));
        Assert.Equal(container, await DockerAsync($"ps -q --no-trunc --filter network={back}"));
        Assert.Equal(container, await DockerAsync($"network inspect --format {ContainerIds} back"));
        Assert.Contains($"connect {back}", await DockerAsync($"events --since 1h --until=-2s --filter network={back}"));
        Assert.Empty(await DockerAsync("network prune -f"));

        await DockerAsync($"network disconnect {back} {container}");
        await DockerAsync("service create -d --no-resolve-image --name web --replicas 0 --network back tiny");
        Assert.Empty(await DockerAsync("network prune -f"));
        await DockerAsync("run --rm --network back tiny true");
        await DockerAsync("service rm web");
        Assert.Equal("Deleted Networks:\nback", await DockerAsync("network prune -f"));
        Assert.Contains("back", await DockerFailsAsync("network inspect back"));

        // A node that is not a manager has only the copy to go by.
        await DockerAsync("swarm leave --force");
        Assert.Equal("front swarm", await DockerAsync($"network ls --filter id={front} --format {NameAndScope}"));
        Assert.Equal(front, await DockerAsync("network inspect --format '{{.Id}}' " + front));
    }

    // The API recognizes a copy by its label, whatever its driver.
    private async Task<string> CreateAsync(string name)
    {
        var id = await DockerAsync($"network create -d overlay --attachable {name}");
        await Node.Engine.DockerAsync("network", "create", "--label", $"com.docker.swarm.network.id={id}", name);
        return id;
    }
}
