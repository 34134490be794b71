using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Addresses;

/// <summary>A manager's address is late, gone or changed at a boot.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class LastingAddressTests : AddressLabTest
{
    [Fact]
    public async Task ManagersThatBootBeforeDhcp_KeepTheirAddresses_AndOneFollowsItsNewOne()
    {
        await StartAsync(new LabOptions { Managers = 3, Engines = false, AddressDelay = TimeSpan.FromSeconds(15) });
        await CutPowerAsync();
        await RequireWorkingAsync();
        Assert.All(Hosts, host => Assert.DoesNotMatch("address changes|127.0.0.1", host.Swarmd.Process.Log));

        var moved = Hosts[2];
        await moved.Swarmd.Process.StopAsync();
        await ShellAsync(moved, "ip addr flush eth0");
        await moved.Swarmd.StartAsync();
        await Wait.UntilAsync("it waits", () => moved.Swarmd.Process.Log.AsSpan().Count("for an interface") > 1);
        await ShellAsync(moved, "ip addr add 10.232.0.77/24 dev eth0");

        await UntilAdvertisedAsync(moved, "10.232.0.77:4242");
        await RequireWorkingAsync();
    }

    [Fact]
    public async Task MachineWithoutNetwork_RunsItsSwarm_AndKeepsItsTasksWhenItGetsOne()
    {
        await StartAsync(new LabOptions { Hosts = 2, Managers = 0 }, "ss");
        var host = Hosts[0];
        await ShellAsync(host, "ip addr flush eth0");
        await host.Swarmd.StartAsync("--autolock");
        await Swarm.UntilReadyAsync(host);
        await Swarm.CtlAsync(
            "service", "create", "--name", "web", "--image", "tiny", "--no-resolve-image", "--publish", "8080:80");
        var task = Assert.Single(await Swarm.UntilRunningAsync("web"));
        Assert.Contains("127.0.0.1:4242", await host.RunAsync("ss", "-Hltn"), StringComparison.Ordinal);

        await ShellAsync(host, $"ip addr add {host.Address}/24 dev eth0");

        await UntilAdvertisedAsync(host, host.Swarmd.Address);
        await Swarm.JoinAsync(Hosts[1]);
        await Wait.UntilAsync(
            "the other node forwards to the task",
            async () => (await Client.GetAsync($"http://{Hosts[1].Address}:8080/cgi-bin/who")).Length > 0);
        Assert.Equal(task.Id, Assert.Single(await Swarm.TasksAsync("web")).Id);
    }

    [Fact]
    public async Task OnlyManagerWithoutItsNetwork_UsesLoopbackMeanwhile_AndItsWorkerReturns()
    {
        await StartAsync(new LabOptions { Hosts = 2, Engines = false });
        var manager = Hosts[0];
        await ShellAsync(manager, "ip addr flush eth0");
        await manager.Swarmd.RestartAsync();
        await UntilAdvertisedAsync(manager, "127.0.0.1:4242");

        await ShellAsync(manager, $"ip addr add {manager.Address}/24 dev eth0");

        await UntilAdvertisedAsync(manager, manager.Swarmd.Address);
        await RequireWorkingAsync();
        Assert.DoesNotContain("127.0.0.1", Hosts[1].Swarmd.Process.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OnlyManagerThatIsRenumberedWhileItRuns_IsFoundByItsWorker()
    {
        await StartAsync(new LabOptions { Hosts = 2 });
        await Swarm.CtlAsync(
            "service", "create", "--name", "web", "--image", "tiny", "--no-resolve-image", "--publish", "8080:80",
            "--mode", "global");
        await Swarm.UntilRunningAsync("web", 2);

        await ShellAsync(Hosts[0], "ip addr flush eth0; ip addr add 10.232.0.51/24 dev eth0");

        await UntilAdvertisedAsync(Hosts[0], "10.232.0.51:4242");
        await UntilLoggedAsync(Hosts[1], "with manager 10.232.0.51:4242 established");
        await Swarm.UntilReadyAsync(Hosts);
        foreach (var task in await Swarm.UntilRunningAsync("web", 2))
        {
            Assert.Contains("reached", await Swarm.CtlAsync("exec", task.Id, "--", "echo", "reached"));
        }
    }

    [Fact]
    public async Task Worker_KeepsAnAddressThatHasWorked_WhenItsManagerAdvertisesAWrongOne()
    {
        await StartAsync(new LabOptions { Hosts = 2, Engines = false });
        Hosts[0].Swarmd.Flags.AddRange(["--advertise-remote-api", "10.232.0.99:4242"]);
        await Hosts[0].Swarmd.RestartAsync();
        await UntilLoggedAsync(Hosts[1], $"dialing manager 10.232.0.99:4242 at {Hosts[0].Swarmd.Address}");

        await CutPowerAsync();

        await RequireWorkingAsync();
    }
}
