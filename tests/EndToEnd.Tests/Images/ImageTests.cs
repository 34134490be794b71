using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>What images bring along: their health checks, and new content under an old tag.</summary>
public sealed class ImageTests(SharedSwarms shared)
{
    [Fact]
    public async Task HealthCheckOfTheImage_Counts_AndAContainerThatBecomesUnhealthyIsReplaced()
    {
        var (swarm, docker) = await shared.WithDockerAsync();
        await MakeAsync(docker, "checked:1", "HEALTHCHECK --interval=1s --retries=1 CMD test ! -e /ill");
        await swarm.DoAsync("service", "create", "--name", "checked", "--image", "checked:1");
        await swarm.UntilAsync("healthy and running", async () => (await swarm.RunningAsync("checked")).Count == 1);
        var task = (await swarm.RunningAsync("checked"))[0].Id;
        Assert.Equal("healthy", (await docker.DoAsync("inspect", "--format", "{{.State.Health.Status}}", $"checked.1.{task}")).Trim());
        await docker.DoAsync("exec", $"checked.1.{task}", "/bin/sh", "-c", "echo > /ill");
        await swarm.UntilAsync("replaced", async () => (await swarm.RunningAsync("checked")) is [var next] && next.Id != task);
        Assert.Contains("unhealthy container", await swarm.DoAsync("service", "ps", "-a", "checked"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tag_IsLookedUpAtEachStart_WithTheServicesCredentials_AndServesFromTheNodeWithoutItsRegistry()
    {
        var (swarm, docker) = await shared.WithDockerAsync();
        ImageRegistry.Require();
        await using var registry = await ImageRegistry.StartAsync();
        var image = $"{registry.Address}/web:1";
        await PublishAsync("old");

        await swarm.DoAsync("service", "create", "--name", "stranger", "--image", image, "--restart-condition", "none");
        await swarm.UntilAsync("rejected", async () => (await swarm.RunAsync("service", "ps", "-a", "stranger")).Contains("no basic auth credentials", StringComparison.Ordinal));
        using var connection = ControlConnection.Open(swarm.SocketOf("m1"));
        var spec = new ServiceSpec
        {
            Annotations = new Annotations { Name = "web" },
            Task = new TaskSpec { Container = new ContainerSpec { Image = image, PullOptions = new() { RegistryAuth = registry.Credentials } } },
            Replicated = new ReplicatedService { Replicas = 1 },
        };
        await connection.Client.CreateServiceAsync(new CreateServiceRequest { Spec = spec }, cancellationToken: TestContext.Current.CancellationToken);
        await RunsAsync("old");

        await PublishAsync("new");
        await swarm.DoAsync("service", "update", "web", "--force");
        await RunsAsync("new");

        await registry.StopAsync();
        var before = (await swarm.RunningAsync("web"))[0].Id;
        await swarm.DoAsync("service", "update", "web", "--force");
        await swarm.UntilAsync("another task", async () => (await swarm.RunningAsync("web")) is [var next] && next.Id != before);
        await RunsAsync("new");
        Assert.Contains("using the local copy", swarm["m1"].Log, StringComparison.Ordinal);

        // On the node the tag goes on meaning what it meant.
        async Task PublishAsync(string content)
        {
            var before = (await docker.DoAsync("images", "-q", image)).Trim();
            await MakeAsync(docker, image, $"LABEL content={content}");
            await registry.TakeAsync(docker, image);
            await docker.DoAsync(before.Length > 0 ? ["tag", before, image] : ["rmi", image]);
        }

        Task RunsAsync(string content) => swarm.UntilAsync($"{content} runs", async () =>
            (await swarm.RunningAsync("web")) is [var task]
            && (await docker.TryAsync(DockerDaemon.Clients[0], "inspect", "--format", "{{.Config.Labels.content}}", $"web.1.{task.Id}")).StandardOutput.Trim() == content);
    }

    // As busybox:1, changed.
    private static async Task MakeAsync(DockerDaemon docker, string name, string change)
    {
        var container = (await docker.DoAsync("create", "busybox:1")).Trim();
        await docker.DoAsync("commit", "--change", change, container, name);
        await docker.DoAsync("rm", container);
    }
}
