using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class ContainerSecretTests(SharedLab shared) : SharedLabTest(shared)
{
    private const string Hidden = "a-very-hidden-word";

    [Fact]
    public async Task SecretsAndConfigs_AreMountedReadOnly()
    {
        await StartAsync();
        var worker = Hosts[2];
        await Client.ShellAsync($"printf {Hidden} | swarmctl secret create key");
        await Client.ShellAsync("printf shown | swarmctl config create text");

        var container = await RunOnAsync(
            worker, "reader", "--user 1000:1000 --init --secret key --config text:/etc/app/text tiny sleep 1000");

        Assert.Equal($"{Hidden}shown", await worker.InsideAsync("reader", "cat /run/secrets/key /etc/app/text"));
        var write = $"docker exec --user root {container} tee /run/secrets/key < /dev/null";
        Assert.Contains("Read-only file system", await worker.ShellFailsAsync(write, 1));
        Assert.DoesNotContain(Hidden, await worker.Engine.DockerAsync("inspect", container));
    }
}
