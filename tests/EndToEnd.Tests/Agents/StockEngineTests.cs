using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A stock Docker engine as a worker: what it insists on, what it cannot be, and how it comes back.</summary>
public sealed class StockEngineTests : LabTest
{
    private string _nodeId = "";

    private Host Manager => Hosts[0];

    private Host Worker => Hosts[1];

    [Fact]
    public async Task Engine_IsAWorkerOnly_RunsTasksWithFiles_AndSurvivesRestartsAndARootRotation()
    {
        await StartAsync(new LabOptions { Hosts = 2, Managers = 0, Engines = false });
        await Manager.Swarmd.StartAsync();
        await Worker.Engine.StartAsync();
        await Lab.ImportAsync(Lab.Options.Images[0]);
        await Swarm.UntilReadyAsync(Manager);

        await JoinsAsAWorkerOnlyAsync();
        await RunsATaskWithFilesAsync();
        await SurvivesTheManagersRestartAsync();
        await LeavesTheOverlayNetworkAsync();
        await IsWaitedForByARootRotationAsync();

        await Swarm.CtlAsync("service", "rm", "web");
        await Wait.UntilAsync("no container is left", async () => (await Worker.Engine.ContainersAsync()).Length == 0);
    }

    // It may not be a manager, by token or by promotion, and leaves nothing behind.
    private async Task JoinsAsAWorkerOnlyAsync()
    {
        var tokens = await Swarm.TokensAsync();
        var join = $"docker swarm join --token {tokens.Manager} {Manager.Swarmd.Address}";
        Assert.Contains("join it with the worker token", await Worker.ShellFailsAsync(join, 1));
        Assert.Single(await Swarm.NodesAsync());
        _nodeId = await Worker.Engine.JoinAsync(Manager, tokens.Worker);
        await Swarm.UntilReadyAsync(Worker);
        Assert.Contains("is a Docker engine", await Manager.ShellFailsAsync($"swarmctl node promote {_nodeId}"));
    }

    private async Task RunsATaskWithFilesAsync()
    {
        await Manager.ShellAsync("printf hidden | swarmctl secret create key");
        await Manager.ShellAsync("printf shown | swarmctl config create settings");
        await Manager.ShellAsync("swarmctl network create --name shop --subnet 10.77.0.0/24");
        await Manager.ShellAsync(
            "swarmctl service create --name web --network shop --secret key --config settings:/settings " +
            "tiny sh -c 'echo hello; exec serve'");
        var task = (await Swarm.UntilRunningAsync("web")).Single();
        Assert.Equal("hiddenshown", await Worker.InsideAsync("web", "cat /run/secrets/key /settings"));
        await Manager.UntilPrintsAsync("swarmctl service logs web", "❯ hello\n$");
        Assert.Equal($"web.1.{task.Id}\n", await Worker.Engine.DockerAsync("ps", "--format", "{{.Names}}"));
    }

    private async Task SurvivesTheManagersRestartAsync()
    {
        var before = (await Swarm.RunningAsync("web")).Single();
        await Manager.Swarmd.Process.KillAsync();
        await Manager.Swarmd.StartAsync();
        await Swarm.LeaderAsync();
        await Manager.ShellAsync("swarmctl service update web --replicas 2");
        Assert.Contains(await Swarm.UntilRunningAsync("web", 2), task => task.Id == before.Id);
    }

    // An engine that restarts can leak the network's VXLAN interface, and then rejects every task on it.
    private async Task LeavesTheOverlayNetworkAsync()
    {
        await Manager.ShellAsync("swarmctl service update web --network-rm shop --detach=false");
        await Swarm.UntilRunningAsync("web", 2);
    }

    private async Task IsWaitedForByARootRotationAsync()
    {
        await Worker.Engine.Process.StopAsync();
        await Swarm.UntilNodeAsync(Worker, NodeStatus.Types.State.Down);
        await Swarm.CtlAsync("cluster", "update", "default", "--rotate-ca");
        Assert.Contains($"({_nodeId}), which is DOWN", await Swarm.CtlAsync("cluster", "inspect", "default"));
        await Worker.Engine.StartAsync();

        // Its agent asks at once. Later tries are up to eight seconds apart: a node that needs them would be DOWN for
        // longer than in a swarm of engines.
        await Wait.UntilAsync(
            "its node is READY again",
            async () => (await Swarm.NodeAsync(Worker)).Status.State == NodeStatus.Types.State.Ready,
            seconds: 20);
        await Wait.UntilAsync(
            "there is one root",
            async () => !(await Swarm.CtlAsync("cluster", "inspect", "default")).Contains("rotation in progress"));
        await Swarm.UntilRunningAsync("web", 2);
        Assert.DoesNotContain("REJECTED", await Swarm.CtlAsync("service", "ps", "-a", "web"));
    }
}
