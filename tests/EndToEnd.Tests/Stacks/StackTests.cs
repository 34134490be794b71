using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Stack files on real managers and containers.</summary>
public sealed class StackTests : LabTest
{
    private const string Page = """
        services:
          web:
            image: tiny
            networks: [here]
            ports: [{target: 80, published: 8085, mode: host}]
            configs: [{source: page, target: /www/index.html}]
            deploy: {update_config: {monitor: 500ms}}
          other:
            image: tiny
            networks: [here]
            deploy: {update_config: {monitor: 500ms}}
        networks: {here: {external: true, name: bridge}}
        configs: {page: {file: ./page.txt}}
        """;

    private const string Image = $"{Registry.Address}/shop/web:1";

    // All but the ages, which go on between two commands.
    private static readonly string[][] Listings =
    [
        ["services"],
        ["services", "-q"],
        ["services", "--format", "json"],
        ["services", "--filter", "name=s_w", "--format", @"table {{.Name}}\t{{upper .Mode}}"],
        ["ps", "-q", "--no-trunc"],
        ["ps", "--filter", "desired-state=running", "--format", "{{json .Name}} {{.Image}} {{.Ports}}"],
        ["ps", "--format", @"table {{.ID}}\t{{.Name}}\t{{.Node}}\t{{.DesiredState}}\t{{.Error}}"],
    ];

    private Host Manager => Hosts[0];

    [Fact]
    public async Task ChangedConfig_ReachesItsContainers_AndEitherClientRollsBack()
    {
        await StartAsync(new LabOptions { Hosts = 1 });
        await Manager.WriteAsync("stack.yml", Page);

        await DeployAsync("one");
        Assert.Equal("one", await PageAsync());
        var other = await Manager.Engine.ContainersAsync("s_other");
        await DeployAsync("two");
        Assert.Equal("two", await PageAsync());
        Assert.Equal(other, await Manager.Engine.ContainersAsync("s_other"));
        Assert.Equal("Nothing has changed.", (await DeployAsync("two")).Trim());

        await Swarm.CtlAsync("service", "rollback", "--detach=false", "s_web");
        Assert.Equal("one", await PageAsync());
        await Manager.Swarmd.Process.KillAsync();
        await Manager.Swarmd.StartAsync();
        await Wait.UntilAsync("docker is answered", async () => await Swarm.DockerAsync("service", "ls") != "");
        await Swarm.DockerAsync("service", "rollback", "--quiet", "--detach=false", "s_web");
        Assert.Equal("two", await PageAsync());
        foreach (var listing in Listings)
        {
            string[] format = listing.Length == 1 ? ["--format", "table"] : [];
            var expected = await Swarm.DockerAsync(["stack", .. listing, "s"]);
            Assert.Equal(expected, await Swarm.CtlAsync(["stack", .. listing, .. format, "s"]));
        }

        // Its name, port and config are free as soon as the tasks have stopped: the next deployment waits for that.
        await Swarm.CtlAsync("stack", "rm", "s");
        await DeployAsync("three");
        Assert.Equal("three", await PageAsync());
    }

    [Fact]
    public async Task Images_ArePinnedToWhatTheirRegistryHas_WhenAsked()
    {
        await StartAsync(new LabOptions { Hosts = 1 }, Registry.Program);
        await using var registry = await Registry.StartAsync(Manager);
        await Manager.WriteAsync("stack.yml", $"services:\n  web:\n    image: {Image}\n    deploy: {{replicas: 0}}\n");

        var first = await PushAsync(registry, "first");
        Assert.Equal(Image, await ResolveAsync("never"));
        Assert.Equal($"{Image}@{first}", await ResolveAsync("always"));
        var second = await PushAsync(registry, "second");
        Assert.NotEqual(first, second);
        Assert.Equal($"{Image}@{first}", await ResolveAsync("never"));
        Assert.Equal($"{Image}@{first}", await ResolveAsync("changed"));
        Assert.Equal($"{Image}@{second}", await ResolveAsync("always"));

        // What a manager refuses is told with its line.
        await Manager.WriteAsync(
            "stack.yml", $"services:\n  web:\n    image: {Image}\nnetworks:\n  default:\n    driver: OVERLAY\n");
        var refusal = await Manager.ShellFailsAsync("swarmctl stack deploy -c stack.yml t");
        Assert.Contains("stack.yml:6:5: network t_default: ", refusal);
    }

    private async Task<string> DeployAsync(string content)
    {
        await Manager.WriteAsync("page.txt", content);
        return await Swarm.CtlAsync("stack", "deploy", "-c", "stack.yml", "s");
    }

    private Task<string> PageAsync() => Client.GetAsync("http://h0:8085/");

    /// <summary>Pushes new content under the image's tag, and returns its digest.</summary>
    private async Task<string> PushAsync(Registry registry, string content)
    {
        await Manager.Engine.ImportAsync(new LabImage(Image) { Instructions = [$"LABEL content={content}"] });
        await registry.PushAsync(Image);
        return (await Manager.Engine.InspectAsync(Image, "{{index .RepoDigests 0}}")).Split('@')[1];
    }

    private async Task<string> ResolveAsync(string when)
    {
        await Manager.ShellAsync(
            $"DOCKER_CONFIG={Registry.LoginDirectory} swarmctl stack deploy --detach --with-registry-auth " +
            $"--resolve-image {when} -c stack.yml s");
        return (await Swarm.ServiceAsync("s_web")).Spec.Task.Container.Image;
    }
}
