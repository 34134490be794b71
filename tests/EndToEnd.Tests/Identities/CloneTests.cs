using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Identities;

/// <summary>A copy of a node's state directory runs on another host.</summary>
public sealed class CloneTests : LabTest
{
    private const string Refusal = "this machine is refused as a clone";

    [Fact]
    public async Task CloneOfAWorker_IsRefused_AlsoAfterARestartOfTheManager()
    {
        await StartAsync(new LabOptions { Hosts = 2, Engines = false });
        var worker = Hosts[1];
        var task = await RunTaskOnAsync(worker);

        await StartCloneAsync(worker);
        await Hosts[0].Swarmd.RestartAsync();
        await UntilSessionsAsync(worker, 2);

        await RequireOriginalAsync(worker, task);
        Assert.Equal(0, Sessions(Client));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task CloneOfAManager_IsRefusedByTheOthers_AlsoAfterTheLeaderFails()
    {
        await StartAsync(new LabOptions { Managers = 3, Engines = false });
        var leader = await Swarm.LeaderAsync();
        var original = Hosts.First(host => host != leader);
        Swarm.Contact = original;
        var task = await RunTaskOnAsync(original);

        await StartCloneAsync(original);
        await UntilLoggedAsync(Client, "this machine is a clone: manager");
        await leader.PowerOffAsync();
        await Swarm.UntilNodeAsync(leader, NodeStatus.Types.State.Down);

        await RequireOriginalAsync(original, task);
        Assert.Equal(original.Swarmd.Address, (await Swarm.NodeAsync(original)).ManagerStatus.Addr);
        Assert.Equal(0, Sessions(Client));

        // What its log says makes it a node of its own.
        await Client.Swarmd.Process.StopAsync();
        await Client.RunAsync("swarmd", "leave", "--force", "--state-dir", "/var/lib/swarmd", "--executor", "process");
        await Swarm.JoinAsync(Client);
        await Wait.UntilAsync(
            "the mark is removed", async () => (await Swarm.NodeAsync(original)).Status.DuplicateIdentity is null);
        await RequireRunningAsync(task);
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task AfterAPowerCut_TheNodeReturnsAtItsAddressOrAnother_AndIsNoClone()
    {
        await StartAsync(new LabOptions { Hosts = 2, Engines = false });
        var worker = Hosts[1];
        await Client.Swarmd.CopyStateAsync(worker);

        await worker.PowerOffAsync();
        await worker.PowerOnAsync();
        await UntilSessionsAsync(worker, 2);

        await worker.PowerOffAsync();
        await Client.Swarmd.StartAsync();
        await UntilSessionsAsync(Client, 1);

        var node = await Swarm.NodeAsync(Client);
        Assert.Equal(Client.Address, node.Status.Addr);
        Assert.Null(node.Status.DuplicateIdentity);
        Assert.DoesNotContain("clone", worker.Swarmd.Process.Log + Client.Swarmd.Process.Log, StringComparison.Ordinal);
    }

    private static int Sessions(Host host) => TestSwarm.Count(host.Swarmd.Process.Log, " established");

    private static Task UntilSessionsAsync(Host host, int count) =>
        Wait.UntilAsync($"{host} has had {count} sessions", () => Sessions(host) >= count);

    private static Task UntilLoggedAsync(Host host, string text) =>
        Wait.UntilAsync(
            $"{host} logs '{text}'", () => host.Swarmd.Process.Log.Contains(text, StringComparison.Ordinal));

    private async Task<SwarmTask> RunTaskOnAsync(Host host)
    {
        await Swarm.CtlAsync(
            "service", "create", "--name", "web", "--image", "x", "--constraint", $"node.hostname=={host.Name}",
            "--command", "sleep", "--args", "1000");
        return Assert.Single(await Swarm.UntilRunningAsync("web"));
    }

    private async Task StartCloneAsync(Host original)
    {
        await Client.Swarmd.CopyStateAsync(original);
        await Client.Swarmd.StartAsync();
        await UntilLoggedAsync(Client, Refusal);
    }

    private async Task RequireOriginalAsync(Host original, SwarmTask task)
    {
        await Wait.UntilAsync("the clone is marked", async () =>
            (await Swarm.NodeAsync(original)).Status.DuplicateIdentity?.Addr == Client.Address);
        Assert.Equal(original.Address, (await Swarm.NodeAsync(original)).Status.Addr);
        await RequireRunningAsync(task);
    }

    private async Task RequireRunningAsync(SwarmTask task)
    {
        var only = Assert.Single(await Swarm.TasksAsync("web"));
        Assert.Equal(task.Id, only.Id);
        Assert.Equal(TaskState.Running, only.Status.State);
    }
}
