using System.Diagnostics;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary><c>status</c> says something true within ten seconds, in every state of its manager.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class StatusDeadlineTests : LabTest
{
    [Fact]
    public async Task FrozenPeers_AFrozenManager_AndAStartWithoutPeersOrAnAddress()
    {
        await StartAsync(new LabOptions { Managers = 3, Engines = false });
        var host = Hosts[0];
        await Hosts[2].Swarmd.Process.FreezeAsync();
        await UntilAsync(host, "status", 1, "node h2");
        await Hosts[1].Swarmd.Process.FreezeAsync();
        await UntilAsync(host, "status", 1, "quorum is lost");
        await UntilAsync(host, "status --stack shop", 1, "quorum is lost");
        await host.Swarmd.Process.FreezeAsync();
        await UntilAsync(host, "status", 255, "this manager has not answered");

        await host.PowerOffAsync();
        await host.PowerOnAsync();
        await UntilAsync(host, "status", 1, "quorum is lost");

        await host.Swarmd.Process.KillAsync();
        await host.Swarmd.StartAsync("--advertise-remote-api", $"{Lab.Options.Subnet}.99:4242");
        await UntilAsync(host, "status --stack shop", 1, $"has the new address {Lab.Options.Subnet}.99:4242");

        host.AddressDelay = TimeSpan.FromHours(1);
        await host.PowerOffAsync();
        await host.PowerOnAsync();
        await UntilAsync(host, "status", 1, $"no interface of h0 has its address {host.Address}");
    }

    [Fact]
    public async Task LockedManager_AndContextsThatLeadNowhere()
    {
        await StartAsync(new LabOptions { Hosts = 1, Engines = false }, "ssh");
        var host = Hosts[0];
        var login = Path.Combine(Lab.Directory, "login");
        await Swarm.CtlAsync("login", "create", "alice", "--directory", login);
        await Client.ShellAsync($"swarmctl context create tls --login {login} {host.Swarmd.Address}");
        await Client.ShellAsync($"swarmctl context create ssh ssh://{host.Address}");
        await Swarm.CtlAsync("cluster", "update", "default", "--autolock");
        await host.Swarmd.RestartAsync();
        await UntilAsync(host, "status", 255, "locked");

        await Lab.Network.CutAsync(Client, host);

        await Task.WhenAll(
            UntilAsync(Client, "--context tls status", 255, $"({host.Swarmd.Address}) has not answered"),
            UntilAsync(Client, "--context ssh status", 255, $"(ssh://{host.Address}) has not answered"));
    }

    private static Task UntilAsync(Host host, string arguments, int exitCode, string text) =>
        Wait.UntilAsync($"{arguments} says: {text}", async () =>
        {
            var watch = Stopwatch.StartNew();
            var result = await host.TryAsync("timeout", ["20", "swarmctl", .. arguments.Split(' ')]);
            var output = result.StandardOutput + result.StandardError;
            Assert.True(watch.Elapsed.TotalSeconds < 10, $"{arguments} took {watch.Elapsed}: {output}");
            if (result.ExitCode != exitCode || !output.Contains(text))
            {
                throw new LabException(output);
            }

            TestContext.Current.TestOutputHelper?.WriteLine($"after {watch.Elapsed.TotalSeconds:0.0} s: {output}");
            return true;
        });
}
