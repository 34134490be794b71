using System.Globalization;
using System.Text.Json;
using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Stack files on real managers and containers.</summary>
public sealed class StackTests
{
    private const string Image = "busybox:1";

    // Tasks of our agents are on their machine's bridge; the rest is as it would be anywhere.
    private const string Page = $$$"""
        services:
          web:
            image: {{{Image}}}
            command: /bin/busybox httpd -f -p 80 -h /www
            networks: [here]
            ports: [{target: 80, published: 8085, mode: host}]
            configs: [{source: page, target: /www/index.html}]
            stop_grace_period: 1s
            deploy: {update_config: {monitor: 500ms}}
          other:
            image: {{{Image}}}
            networks: [here]
            deploy: {update_config: {monitor: 500ms}}
        networks: {here: {external: true, name: bridge}}
        configs: {page: {file: ./page.txt}}
        """;

    [Fact]
    public async Task ChangedConfig_ReachesItsContainers_AndEitherClientRollsBack()
    {
        DockerDaemon.RequireDocker(needsNetworkNamespaces: true);
        await using var network = await NetworkSwitch.CreateAsync(hosts: 1);
        await using var engine = await DockerDaemon.StartAsync(network.NameOf(0), hasBridge: true);
        await engine.ImportAsync(Image);
        await using var swarm = new TestSwarm("docker", engine.Socket) { Network = network.NameOf(0) };
        await swarm.StartFirstAsync("m1", $"{NetworkSwitch.AddressOf(0)}:4242");
        var file = Path.Combine(swarm.DirectoryOf("m1"), "stack.yml");
        await File.WriteAllTextAsync(file, Page, TestContext.Current.CancellationToken);

        await DeployAsync(swarm, file, "one");
        Assert.Equal("one", await PageAsync(network));
        var other = await swarm.RunningAsync("s_other");
        await DeployAsync(swarm, file, "two");
        Assert.Equal("two", await PageAsync(network));
        Assert.Equal(other, await swarm.RunningAsync("s_other"));
        Assert.Equal("Nothing has changed.", (await DeployAsync(swarm, file, "two")).Trim());

        await swarm.DoAsync("service", "rollback", "--detach=false", "s_web");
        Assert.Equal("one", await PageAsync(network));
        await swarm.KillAsync("m1");
        var socket = Path.Combine(swarm.DirectoryOf("m1"), "docker.sock");
        swarm.Restart("m1", "--listen-docker-api", $"unix://{socket}");
        await swarm.UntilAsync("docker is answered", async () => (await DockerAsync(socket, "service", "ls")).ExitCode == 0);
        Assert.Equal(0, (await DockerAsync(socket, "service", "rollback", "--quiet", "--detach=false", "s_web")).ExitCode);
        Assert.Equal("two", await PageAsync(network));
        await ListsAreAsDockersAsync(swarm, socket);

        // Its name, port and config are free as soon as the tasks have stopped: the next deployment waits for that.
        await swarm.DoAsync("stack", "rm", "s");
        await DeployAsync(swarm, file, "three");
        Assert.Equal("three", await PageAsync(network));
    }

    [Fact]
    public async Task LeaderKilledDuringADeployment_StackIsWhole()
    {
        const int services = 30;
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 3, workers: 0);
        var file = Path.Combine(swarm.DirectoryOf("m1"), "stack.yml");
        await File.WriteAllTextAsync(file, Many(services, "old"), TestContext.Current.CancellationToken);
        await swarm.DoAsync("stack", "deploy", "--detach", "-c", file, "s");
        await File.WriteAllTextAsync(file, Many(services, "new"), TestContext.Current.CancellationToken);
        var leader = await swarm.LeaderAsync();
        swarm.Contact = swarm.Names.First(name => name != leader);

        // Kill the leader as soon as it has applied any part of the deployment.
        using var connection = ControlConnection.Open(swarm.SocketOf(leader));
        var deployment = swarm.TryAsync("stack", "deploy", "--detach", "-c", file, "s");
        for (var hasBegun = false; !hasBegun && !deployment.IsCompleted;)
        {
            var listed = await connection.Client.ListServicesAsync(new(), cancellationToken: TestContext.Current.CancellationToken);
            hasBegun = listed.Services.Any(s => s.Spec.Annotations.Labels["round"] == "new");
        }

        await swarm.KillAsync(leader);
        var isDone = (await deployment).ExitCode == 0;

        // The other two have a leader as soon as one of them writes.
        await swarm.UntilAsync("a new leader", async () => (await swarm.TryAsync("network", "create", "--name", "next")).ExitCode == 0);
        var moved = TestSwarm.Count(await swarm.DoAsync("stack", "services", "--output", "json", "s"), "\"round\": \"new\"");
        Assert.True(isDone ? moved == services : moved is 0 or services, $"{moved} of {services} services have changed, and the command {(isDone ? "succeeded" : "failed")}");
    }

    [Fact]
    public async Task Images_ArePinnedToWhatTheirRegistryHas_WhenAsked()
    {
        DockerDaemon.RequireDocker();
        ImageRegistry.Require();
        await using var registry = await ImageRegistry.StartAsync();
        await using var engine = await DockerDaemon.StartAsync();
        var image = $"{registry.Address}/shop/web:1";
        await using var swarm = new TestSwarm { EnvironmentOf = _ => new() { ["DOCKER_CONFIG"] = registry.LoginDirectory } };
        await swarm.StartFirstAsync("m1");
        var file = Path.Combine(swarm.DirectoryOf("m1"), "stack.yml");
        await File.WriteAllTextAsync(file, $"services: {{web: {{image: \"{image}\", deploy: {{replicas: 0}}}}}}", TestContext.Current.CancellationToken);

        var first = await PushAsync("true");
        Assert.Equal(image, await ResolveAsync("never"));
        Assert.Equal($"{image}@{first}", await ResolveAsync("always"));
        var second = await PushAsync("false");
        Assert.NotEqual(first, second);
        Assert.Equal($"{image}@{first}", await ResolveAsync("never"));
        Assert.Equal($"{image}@{first}", await ResolveAsync("changed"));
        Assert.Equal($"{image}@{second}", await ResolveAsync("always"));

        // What a manager refuses is told with its line.
        await File.WriteAllTextAsync(file, $"services:\n  web:\n    image: {image}\nnetworks:\n  default:\n    driver: OVERLAY\n", TestContext.Current.CancellationToken);
        Assert.Contains("stack.yml:6:5: network t_default: ", (await swarm.TryAsync("stack", "deploy", "-c", file, "t")).StandardError, StringComparison.Ordinal);

        async Task<string> PushAsync(string work)
        {
            await engine.ImportAsync(image, "CMD", work);
            await registry.TakeAsync(engine, image);
            return (await engine.DoAsync("inspect", "--format", "{{index .RepoDigests 0}}", image)).Trim().Split('@')[1];
        }

        async Task<string> ResolveAsync(string when)
        {
            await swarm.DoAsync("stack", "deploy", "--detach", "--with-registry-auth", "--resolve-image", when, "-c", file, "s");
            using var service = JsonDocument.Parse(await swarm.DoAsync("service", "inspect", "s_web", "--output", "json"));
            return service.RootElement.GetProperty("spec").GetProperty("task").GetProperty("container").GetProperty("image").GetString()!;
        }
    }

    // All but the ages, which go on between two commands.
    private static async Task ListsAreAsDockersAsync(TestSwarm swarm, string socket)
    {
        foreach (var command in new string[][]
        {
            ["services"], ["services", "-q"], ["services", "--format", "json"], ["services", "--filter", "name=s_w", "--format", "table {{.Name}}\\t{{upper .Mode}}"],
            ["ps", "-q", "--no-trunc"], ["ps", "--filter", "desired-state=running", "--format", "{{json .Name}} {{.Image}} {{.Ports}}"],
            ["ps", "--format", "table {{.ID}}\\t{{.Name}}\\t{{.Node}}\\t{{.DesiredState}}\\t{{.Error}}"],
        })
        {
            string[] format = command.Length == 1 ? ["--format", "table"] : [];
            var expected = (await DockerAsync(socket, ["stack", .. command, "s"])).StandardOutput;
            Assert.Equal(expected, await swarm.DoAsync(["stack", .. command, .. format, "s"]));
        }
    }

    private static string Many(int services, string round) =>
        $"services:\n{string.Concat(Enumerable.Range(0, services).Select(i => string.Create(CultureInfo.InvariantCulture, $"  s{i}: {{image: x, command: sleep 1000, deploy: {{replicas: 0, labels: {{round: \"{round}\"}}}}}}\n")))}";

    private static async Task<string> DeployAsync(TestSwarm swarm, string file, string content)
    {
        await File.WriteAllTextAsync(Path.Combine(Path.GetDirectoryName(file)!, "page.txt"), content, TestContext.Current.CancellationToken);
        return await swarm.DoAsync("stack", "deploy", "-c", file, "s");
    }

    private static async Task<string> PageAsync(NetworkSwitch network) => (await Cli.Wrap("nsenter")
        .WithArguments([$"--net=/run/netns/{network.NameOf(0)}", "/bin/busybox", "wget", "-q", "-O-", $"http://{NetworkSwitch.AddressOf(0)}:8085/"])
        .WithValidation(CommandResultValidation.None)
        .ExecuteBufferedAsync(TestContext.Current.CancellationToken)).StandardOutput;

    private static async Task<BufferedCommandResult> DockerAsync(string socket, params string[] arguments) => await Cli.Wrap("docker")
        .WithArguments(["-H", $"unix://{socket}", .. arguments])
        .WithValidation(CommandResultValidation.None)
        .ExecuteBufferedAsync(TestContext.Current.CancellationToken);
}
