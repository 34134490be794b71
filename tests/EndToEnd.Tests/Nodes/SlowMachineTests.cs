using System.Diagnostics;
using SwarmOrleans.Lab.Swarms;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A slow machine is slow, not broken.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class SlowMachineTests : LabTest
{
    [Theory]
    [InlineData(0.1, 2)]
    [InlineData(2, 0.1)]
    public async Task Join_OfAManager_MakesOneNode(double joinerCores, double managerCores)
    {
        await StartAsync(new LabOptions { Hosts = 2, Managers = 0, Engines = false, Cores = 2 });
        await Hosts[0].Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Hosts[0]);
        var token = (await Swarm.TokensAsync()).Manager;
        Hosts[0].Limits!.SetCores(managerCores);
        Hosts[1].Limits!.SetCores(joinerCores);

        var watch = Stopwatch.StartNew();
        await Hosts[1].RunAsync(
            "swarmd", "join", "--state-dir", Swarmd.StateDirectory, "--token", token, Hosts[0].Swarmd.Address);
        Print($"certificate after {watch.Elapsed.TotalSeconds:F1} s");
        await Hosts[1].Swarmd.StartAsync();
        await Wait.UntilAsync("it is ready", () => Hosts[1].Swarmd.Process.Log.Contains("node is ready"), seconds: 300);
        await Swarm.UntilReadyAsync(Hosts);
        Print($"ready after {watch.Elapsed.TotalSeconds:F1} s");

        Assert.Equal(2, (await Swarm.NodesAsync()).Count);
    }

    private static void Print(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);
}
