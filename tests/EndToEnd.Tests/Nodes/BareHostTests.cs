using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A packaged node on a public address, which gets its recommended packages after it has joined.</summary>
public sealed class BareHostTests : LabTest
{
    private const string Stack = """
        services:
          web: {image: tiny, deploy: {mode: global}}
        """;

    private Host Bare => Hosts[1];

    [Fact]
    public async Task Node_SaysWhatItLacks_AndUsesItOnceItIsInstalled()
    {
        await StartAsync(new LabOptions { Hosts = 2, Managers = 0, Subnet = "203.0.113" }, "wg", "wireguard-go");
        await Hosts[0].Swarmd.StartAsync();
        await Bare.Engine.Process.StopAsync();
        await HideNftAsync();
        await Swarm.UntilReadyAsync(Hosts[0]);

        var warnings = await JoinAsync();
        Assert.Contains("no Docker engine", warnings);
        Assert.Contains($"crosses the public address {Bare.Address} unencrypted", warnings);
        Assert.Contains("Nodes without Docker: 1 of 2", await Swarm.CtlAsync("node", "ls"));
        Assert.Contains("has no Docker engine", (await Swarm.TryCtlAsync("doctor")).StandardOutput);
        Assert.Contains(BuildVersion.Text, await Swarm.CtlAsync("node", "inspect", Bare.Name));

        await Bare.Engine.StartAsync();
        await Wait.UntilAsync(
            "the node uses the engine, and lacks nft",
            async () => (await Swarm.CtlAsync("node", "ls")).Contains("these programs are missing: nft"));
        await Bare.RunAsync("umount", "--lazy", "/usr/sbin");

        await Swarm.CtlAsync("network", "create", "--name", "earlier");
        var update = await Swarm.TryCtlAsync("cluster", "update", "default", "--encrypt-networks");
        Assert.Contains("stay unencrypted: earlier", update.StandardError);
        await Hosts[0].WriteAsync("stack.yml", Stack);
        await DeployAsync();
        var tasks = await Swarm.UntilRunningAsync("shop_web", 2);
        Assert.All(tasks, task => Assert.Contains("encrypted", task.Networks[0].Network.DriverState.Options.Keys));
        Assert.DoesNotContain("cannot change", await DeployAsync());
        Assert.DoesNotContain("Nodes without", await Swarm.CtlAsync("node", "ls"));

        await HideNftAsync();
        await Bare.Swarmd.RestartAsync();
        await Wait.UntilAsync(
            "the task that is cut off is a problem",
            async () => (await Swarm.TryCtlAsync("status")).StandardOutput.Contains("its tasks are unreachable"));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task RestartWithDocker_ReplacesProcessTasksByContainers()
    {
        await StartAsync(new LabOptions { Hosts = 1, Managers = 0 });
        await Hosts[0].Engine.Process.StopAsync();
        await Hosts[0].Swarmd.StartAsync("--expect-docker");
        await Swarm.UntilReadyAsync(Hosts[0]);
        await Swarm.CtlAsync(
            "service", "create", "--name", "nap", "--image", "tiny", "--command", "sleep", "--args", "600");
        var process = Assert.Single(await Swarm.UntilRunningAsync("nap", 1));
        var entry = $"/proc/{process.Status.Container.Pid}";
        await Hosts[0].Engine.StartAsync();
        await Hosts[0].RunAsync("test", "-d", entry);

        await Hosts[0].Swarmd.RestartAsync();

        await Wait.UntilAsync(
            "another task runs", async () => (await Swarm.UntilRunningAsync("nap", 1))[0].Id != process.Id);
        await Hosts[0].RunAsync("test", "!", "-d", entry);
    }

    // Character device 0:0 is a whiteout of overlayfs.
    private Task<string> HideNftAsync() => Bare.RunAsync("sh", "-ec", """
        hidden=$(mktemp -d -p /run)
        mknod $hidden/nft c 0 0
        mount -t overlay -o lowerdir=$hidden:/usr/sbin overlay /usr/sbin
        """);

    /// <summary>Runs swarmd join, and starts the service in place of systemd. Returns the warnings.</summary>
    private async Task<string> JoinAsync()
    {
        await Bare.WriteAsync("token", $"{(await Swarm.TokensAsync()).Worker}\r\n");
        await Bare.WriteAsync("systemctl", "#!/bin/sh\ntouch /run/enabled\n", executable: true);
        const string Join = """PATH=$PWD:$PATH "$0" join --token - "$1" < token""";
        var joining = Bare.TryAsync("sh", "-c", Join, Bare.Swarmd.Program, Hosts[0].Swarmd.Address);
        await Wait.UntilAsync("the service is enabled", () => File.Exists(Bare.PathOf("/run/enabled")));
        await Bare.Swarmd.StartAsync("--expect-docker");

        var joined = await joining;
        Assert.True(joined.IsSuccess, joined.StandardError);
        return joined.StandardError;
    }

    private async Task<string> DeployAsync()
    {
        var result = await Swarm.TryCtlAsync(
            "stack", "deploy", "--detach", "--resolve-image", "never", "-c", "stack.yml", "shop");
        Assert.True(result.IsSuccess, result.StandardError);
        return result.StandardOutput + result.StandardError;
    }
}
