using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class ImageCleanupTests(SharedLab shared) : SharedLabTest(shared)
{
    private Host Worker => Hosts[2];

    [Fact]
    public async Task NodeUnderDiskPressure_RemovesOnlyPulledImagesThatNoServiceNames()
    {
        await StartAsync();
        foreach (var name in (string[])["unused", "wanted"])
        {
            await Client.ShellAsync($"printf 'FROM tiny\\nLABEL name={name}' | docker build -t cleanup/{name} -");
            await CtlAsync($"image push cleanup/{name}");
            await RunOnAsync(Worker, name, $"swarm.localhost/cleanup/{name}");
        }

        await CtlAsync("service rm unused; swarmctl service scale wanted=0");
        await Worker.UntilPrintsAsync("docker ps -aq", "^$");
        Assert.Equal(["unused", "wanted"], await ImagesAsync());

        await Worker.Swarmd.Process.StopAsync();
        await Worker.Swarmd.StartAsync("--image-cleanup-threshold", "0");
        await Wait.UntilAsync("an image is removed", async () => (await ImagesAsync()).Length < 2, seconds: 240);

        Assert.Equal(["wanted"], await ImagesAsync());
        Assert.NotEmpty(await Worker.Engine.DockerAsync("images", "-q", "postgres"));
    }

    private async Task<string[]> ImagesAsync()
    {
        var names = await Worker.ShellAsync(
            "docker images -q --filter label=name | xargs -r docker inspect --format '{{.Config.Labels.name}}'");
        return [.. names.Lines().Order(StringComparer.Ordinal)];
    }
}
