using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Addresses;

/// <summary>Hosts without engines and without address flags. The first is a manager.</summary>
public abstract class AddressLabTest : LabTest
{
    private int _services;

    protected static Task ShellAsync(Host host, string script) => host.RunAsync("sh", "-ec", script);

    protected static Task UntilLoggedAsync(Host host, string text) => Wait.UntilAsync(
        $"{host} logs \"{text}\"", () => host.Swarmd.Process.Log.Contains(text, StringComparison.Ordinal));

    protected Task StartHostsAsync(params Uplink[] uplinks) =>
        StartAsync(new LabOptions { Hosts = uplinks.Length, Uplinks = uplinks, Managers = 0, Engines = false }, "ss");

    protected async Task CreateAsync()
    {
        await Hosts[0].Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Hosts[0]);
    }

    protected async Task JoinAsync(Host host, string address, bool asManager = false)
    {
        var result = await Swarm.TryJoinCommandAsync(host, address, asManager);
        Assert.True(result.IsSuccess, result.StandardError);
        await Swarm.UntilReadyAsync(host);
    }

    protected async Task CutPowerAsync()
    {
        await TestLab.PowerOffAsync(Hosts);
        await Task.WhenAll(Hosts.Select(host => host.PowerOnAsync()));
    }

    protected Task UntilAdvertisedAsync(Host host, string address) => Wait.UntilAsync(
        $"{host} advertises {address}", async () => (await Swarm.NodeAsync(host)).ManagerStatus?.Addr == address);

    /// <summary>A new task on each host needs Raft, the silos and its session; exec needs its streams.</summary>
    protected async Task RequireWorkingAsync()
    {
        var hosts = Hosts.Where(host => host.IsOn).ToList();
        var name = $"probe{++_services}";
        await Wait.UntilAsync("a service is created", async () =>
        {
            await Swarm.TryCtlAsync(
                "service", "create", "--name", name, "--mode", "global", "--image", "none", "--no-resolve-image",
                "--command", "sleep", "--args", "9999", "--detach");
            return (await Swarm.ServicesAsync()).Any(service => service.Spec.Annotations.Name == name);
        });
        foreach (var task in await Swarm.UntilRunningAsync(name, hosts.Count))
        {
            await Wait.UntilAsync(
                "exec works", async () => (await Swarm.TryCtlAsync("exec", task.Id, "--", "true")).IsSuccess);
        }

        await Swarm.UntilReadyAsync(hosts);
        foreach (var host in hosts)
        {
            await Wait.UntilAsync(
                $"the silo of {host} runs",
                async () => (await Swarm.NodeAsync(host)).ManagerStatus is null or { Problem: "" });
        }
    }
}
