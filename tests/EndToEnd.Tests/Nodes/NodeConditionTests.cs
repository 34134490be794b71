using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Engines that hang or go away, and a full state disk. h0 is the manager.</summary>
public sealed class NodeConditionTests : LabTest
{
    private const string Idle = "--stop-grace-period 1s --image tiny --command sleep --args 9999";

    private Host Manager => Hosts[0];

    private Host Worker => Hosts[1];

    [Fact]
    public async Task FrozenEngine_KeepsItsTasks_AndGetsNoNewOnes()
    {
        await StartAsync(new LabOptions { Hosts = 2 });
        await CreateAsync("old", "--replicas 2");
        var old = await Swarm.UntilRunningAsync("old", 2);

        await Worker.Engine.Process.FreezeAsync();
        await CreateAsync("early", "--replicas 2");
        await Manager.UntilPrintsAsync("swarmctl node ls", "h1 .*READY.*EngineUnresponsive");
        await CreateAsync("late", "--replicas 2");
        await Swarm.UntilRunningAsync("early", 2);
        await Swarm.UntilRunningAsync("late", 2);
        var message = await Swarm.DockerAsync("node", "inspect", "h1", "--format", "{{.Status.Message}}");
        Assert.StartsWith("the engine is unresponsive", message, StringComparison.Ordinal);

        await Worker.Engine.Process.ThawAsync();
        await UntilEngineRespondsAsync();
        await Wait.UntilAsync("no task has an error", async () =>
            (await Swarm.RunningAsync("old")).All(task => task.Status.Err.Length == 0));
        Assert.Equivalent(old.Select(t => t.Id), (await Swarm.RunningAsync("old")).Select(t => t.Id));
        Assert.Single(await Worker.Engine.ContainersAsync());
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task EngineWithLiveRestore_CanBeAway_EvenWhenSwarmdStarts()
    {
        await StartAsync(new LabOptions { Hosts = 2, EngineFlags = ["--live-restore"] });
        await CreateAsync("db", "--constraint node.hostname==h1");
        var task = (await Swarm.UntilRunningAsync("db")).Single();

        await Worker.Engine.Process.StopAsync();
        await Worker.Swarmd.RestartAsync();
        await Manager.UntilPrintsAsync("swarmctl node ls", "h1 .*READY.*EngineUnresponsive");
        Assert.Contains("engine", await Manager.ShellFailsAsync("swarmctl doctor", status: 1));

        await Worker.Engine.StartAsync();
        await UntilEngineRespondsAsync();
        await CreateAsync("next", "--constraint node.hostname==h1");
        await Swarm.UntilRunningAsync("next");
        Assert.Equal(task.Id, Assert.Single(await Swarm.TasksAsync("db")).Id);
        var container = Assert.Single(await Worker.Engine.ContainersAsync("db"));
        Assert.StartsWith(container, task.Status.Container.ContainerId, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task EngineThatStopsItsContainers_LosesThemToAnotherNode_AndRecoversTheRest()
    {
        await StartAsync(new LabOptions { Hosts = 2 });
        await CreateAsync("web", "--replicas 2");
        await Swarm.UntilRunningAsync("web", 2);
        await CreateAsync("pinned", "--constraint node.hostname==h1");
        await Swarm.UntilRunningAsync("pinned");

        await Worker.Engine.Process.StopAsync();
        await Wait.UntilAsync("h0 runs both", async () => (await Manager.Engine.ContainersAsync("web")).Length == 2);
        Assert.Equal(NodeStatus.Types.State.Ready, (await Swarm.NodeAsync(Worker)).Status.State);

        await Worker.Engine.StartAsync();
        await Wait.UntilAsync("it is back", async () => (await Worker.Engine.ContainersAsync("pinned")).Length == 1);
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task FullStateDisk_StopsNeitherSwarmdNorItsTasks()
    {
        const string State = "/var/lib/swarmd/worker";
        await StartAsync(new LabOptions { Hosts = 2 });
        await Worker.Swarmd.Process.StopAsync();
        await Worker.ShellAsync(
            $"cp -a {State} kept && mount -t tmpfs -o size=8m none {State} && cp -a kept/. {State}");
        await Worker.Swarmd.StartAsync();
        await CreateAsync("web", "--constraint node.hostname==h1 --restart-delay 1s");
        await Swarm.UntilRunningAsync("web");

        await Worker.ShellAsync($"cat /dev/zero >{State}/filler || true");
        await KillAndAwaitReplacementAsync("web");
        Assert.Contains("cannot write the task database", Worker.Swarmd.Process.Log);
        await Worker.Swarmd.Process.KillAsync();
        await Worker.ShellAsync($"rm {State}/*-shm; cat /dev/zero >>{State}/filler || true");
        await Worker.Swarmd.StartAsync();
        await KillAndAwaitReplacementAsync("web");

        await Worker.ShellAsync($"rm {State}/filler");
        await Wait.UntilAsync(
            "it catches up", () => Worker.Swarmd.Process.Log.Contains("database is up to date again"));
        Assert.True(Worker.Swarmd.Process.IsRunning);
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Logs_AreLimited_UnlessTheClusterOrTheEngineSaysOtherwise()
    {
        await StartAsync(new LabOptions { Hosts = 1 });
        Assert.Equal("json-file map[max-file:5 max-size:20m]", await LogConfigOfAsync("limited"));

        // 30,000 lines of a kilobyte fill more than one file.
        await Manager.WriteAsync("talk", "yes $(printf %01000d 0) | head -30000 >/proc/1/fd/1");
        var container = (await Manager.Engine.ContainersAsync("limited")).Single();
        await Manager.ShellAsync($"docker exec -i {container} sh <talk");
        await Manager.ShellAsync($"test -e $(docker inspect -f '{{{{.LogPath}}}}' {container}).1");
        await Manager.UntilPrintsAsync("swarmctl service logs limited | wc -l", "^30000$");

        await Manager.ShellAsync("swarmctl cluster update default --log-limit=false");
        Assert.Equal("json-file map[]", await LogConfigOfAsync("unlimited"));
        Assert.Equal([container], await Manager.Engine.ContainersAsync("limited"));

        await Manager.ShellAsync("swarmctl cluster update default --log-limit; swarmctl service rm limited unlimited");
        Manager.Engine.Flags.Add("--log-opt=max-size=1g");
        await Manager.Engine.RestartAsync();
        Assert.Equal("json-file map[max-size:1g]", await LogConfigOfAsync("own"));
        Assert.DoesNotContain("log-defaults", await Manager.Engine.DockerAsync("ps", "-a"));
    }

    private Task<string> CreateAsync(string name, string flags) =>
        Manager.ShellAsync($"swarmctl service create -d --name {name} {flags} {Idle}");

    private Task UntilEngineRespondsAsync() => Wait.UntilAsync(
        "the engine responds", async () => NodeConditions.OfEngine(await Swarm.NodeAsync(Worker)) is null);

    private async Task KillAndAwaitReplacementAsync(string service)
    {
        var container = (await Worker.Engine.ContainersAsync(service)).Single();
        await Worker.Engine.DockerAsync("kill", container);
        await Wait.UntilAsync("it is replaced", async () => (await Worker.Engine.ContainersAsync(service)).Length == 1);
        await Swarm.UntilRunningAsync(service);
    }

    private async Task<string> LogConfigOfAsync(string service)
    {
        await CreateAsync(service, "");
        await Swarm.UntilRunningAsync(service);
        var container = (await Manager.Engine.ContainersAsync(service)).Single();
        return await Manager.Engine.InspectAsync(
            container, "{{.HostConfig.LogConfig.Type}} {{.HostConfig.LogConfig.Config}}");
    }
}
