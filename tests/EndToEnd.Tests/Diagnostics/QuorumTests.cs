using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A manager without a leader says only what it knows.</summary>
public sealed class QuorumTests : LabTest
{
    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task RebootWithoutQuorum_ClaimsNoRunningTask_AndTheConsoleListens()
    {
        await StartAsync(new LabOptions { Hosts = 2, Managers = 2, SwarmdFlags = ["--listen-web", "127.0.0.1:8000"] });
        await Swarm.CtlAsync("service", "create", "--name", "web", "--image", "tiny", "--mode", "global");
        await Swarm.UntilRunningAsync("web", 2);

        await Hosts[1].PowerOffAsync();
        await UntilStatusAsync(Hosts[0], "1 task runs on h0");
        await Hosts[0].PowerOffAsync();
        await Hosts[0].PowerOnAsync();

        var status = await UntilStatusAsync(Hosts[0], "No task runs on h0");
        Assert.Contains("how many replicas are ready is unknown", status);
        Assert.DoesNotContain("2 of 2", status);
        Assert.Contains("logging in needs quorum", await Hosts[0].GetAsync("http://127.0.0.1:8000/login"));

        await Hosts[1].PowerOnAsync();
        await UntilStatusAsync(Hosts[0], "No problems found.");
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task OneCutLink_IsNoLostQuorum()
    {
        await StartAsync(new LabOptions { Managers = 3, Engines = false });
        var before = await UntilStatusAsync(Hosts[0], "the leader is");
        var leader = Hosts.Single(host => before.Contains($"the leader is {host.Name}"));
        var follower = Hosts.First(host => host != leader);

        await Lab.Network.CutAsync(leader, follower);
        await Lab.Network.CutAsync(follower, leader);

        // If the third manager takes over, nobody is cut off from the leader.
        var status = await UntilStatusAsync(follower, $"unreachable from {follower.Name}");
        Assert.Matches("is cut off from the leader|the leader is", status);
        Assert.DoesNotMatch("quorum is lost|force-new-cluster", status);

        await Lab.Network.HealAsync();
        await UntilStatusAsync(follower, "No problems found.");
    }

    private static async Task<string> UntilStatusAsync(Host host, string text)
    {
        var status = "";
        await Wait.UntilAsync($"status on {host} says: {text}", async () =>
        {
            status = (await host.TryAsync("swarmctl", "status", "--all")).StandardOutput;
            return status.Contains(text);
        });
        TestContext.Current.TestOutputHelper?.WriteLine(status);
        return status;
    }
}
