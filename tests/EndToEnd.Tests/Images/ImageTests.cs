using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>What images bring along: their health checks, and new content under an old tag.</summary>
public sealed class ImageTests(SharedLab shared) : SharedLabTest(shared)
{
    private const string Image = $"{Registry.Address}/web:1";

    private Host Worker => Hosts[2];

    [Fact]
    public async Task HealthCheckOfTheImage_Counts_AndAContainerThatBecomesUnhealthyIsReplaced()
    {
        await StartAsync();
        await MakeAsync("checked:1", "HEALTHCHECK --interval=1s --retries=1 CMD test ! -e /ill");
        var container = await RunOnAsync(Worker, "checked", "--restart-delay 1s checked:1");
        var before = await TaskIdsAsync("checked");
        Assert.Equal("healthy", await Worker.Engine.InspectAsync(container, "{{.State.Health.Status}}"));

        await Worker.InsideAsync("checked", "touch /ill");

        await UntilReplacedAsync("checked", before);
        Assert.Contains("unhealthy container", await CtlAsync("service ps -a checked"));
    }

    [Fact]
    public async Task Tag_IsLookedUpAtEachStart_WithTheServicesCredentials_AndServesFromTheNodeWithoutItsRegistry()
    {
        await StartAsync(Registry.Program);
        await using var registry = await Registry.StartAsync(Worker);
        await PublishAsync(registry, "old");

        await CtlAsync($"service create --name guest --constraint node.hostname==h2 --restart-condition none {Image}");
        await Client.UntilPrintsAsync("swarmctl service ps -a guest", "no basic auth credentials");
        var spec = new ServiceSpec
        {
            Annotations = new Annotations { Name = "web" },
            Task = new TaskSpec
            {
                Container = new() { Image = Image, PullOptions = new() { RegistryAuth = Registry.Credentials } },
                Placement = new() { Constraints = { "node.hostname==h2" } },
            },
            Replicated = new ReplicatedService { Replicas = 1 },
        };
        await Swarm.Control.CreateServiceAsync(
            new CreateServiceRequest { Spec = spec }, cancellationToken: TestContext.Current.CancellationToken);
        await Swarm.UntilRunningAsync("web");
        Assert.Equal("old", await ContentAsync());

        await PublishAsync(registry, "new");
        await RestartAsync();
        Assert.Equal("new", await ContentAsync());

        await registry.StopAsync();
        await RestartAsync();
        Assert.Equal("new", await ContentAsync());
        Assert.Contains("using the local copy", Worker.Swarmd.Process.Log);
    }

    // On the node the tag goes on meaning what it meant.
    private async Task PublishAsync(Registry registry, string content)
    {
        var before = (await Worker.Engine.DockerAsync("images", "-q", Image)).Trim();
        await MakeAsync(Image, $"LABEL content={content}");
        await registry.PushAsync(Image);
        await Worker.ShellAsync(before.Length > 0 ? $"docker tag {before} {Image}" : $"docker rmi {Image}");
    }

    private Task<string> MakeAsync(string name, string change) =>
        Worker.ShellAsync($"id=$(docker create tiny); docker commit --change '{change}' $id {name}; docker rm $id");

    private async Task RestartAsync()
    {
        var before = await TaskIdsAsync("web");
        await CtlAsync("service update web --force");
        await UntilReplacedAsync("web", before);
    }

    private Task UntilReplacedAsync(string service, string[] before) => Wait.UntilAsync(
        $"the task of {service} is replaced",
        async () => await TaskIdsAsync(service) is [var next] && !before.Contains(next));

    private async Task<string> ContentAsync() => await Worker.Engine.InspectAsync(
        (await Worker.Engine.ContainersAsync("web")).Single(), "{{.Config.Labels.content}}");
}
