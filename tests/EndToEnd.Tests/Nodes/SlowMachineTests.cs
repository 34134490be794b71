using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Lab.Swarms;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A slow machine is slow, not broken.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed partial class SlowMachineTests : LabTest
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

    [Theory]
    [InlineData(true, 0.1, 0.2)]
    [InlineData(true, 0.2, 0.1)]
    [InlineData(false, 0.1, 0.2)]
    [InlineData(false, 0.2, 0.1)]
    public async Task Failover_TakesOneElection(bool isPowerCut, double firstCores, double secondCores)
    {
        await StartAsync(new LabOptions { Managers = 3, Engines = false, Cores = 2 });
        await Wait.UntilAsync(
            "all silos run", () => Hosts.All(host => host.Swarmd.Process.Log.Contains("silo active")));
        var leader = await Swarm.LeaderAsync();
        var survivors = Hosts.Where(host => host != leader).ToList();
        survivors[0].Limits!.SetCores(firstCores);
        survivors[1].Limits!.SetCores(secondCores);
        await Task.Delay(TimeSpan.FromSeconds(3), TestContext.Current.CancellationToken);
        var term = LastTerm();

        var watch = Stopwatch.StartNew();
        await (isPowerCut ? leader.PowerOffAsync() : leader.Swarmd.Process.KillAsync());
        await Wait.UntilAsync("there is a new leader", () => LastTerm() > term);
        var elected = watch.Elapsed;
        await Wait.UntilAsync("a write is accepted", () => WriteAsync(survivors[1]));
        Print($"elected after {elected.TotalSeconds:F1} s, a write after {watch.Elapsed.TotalSeconds:F1} s");

        // The agents' reconnections must not cost the new leader its term.
        await Task.Delay(TimeSpan.FromSeconds(10), TestContext.Current.CancellationToken);
        Assert.Equal(term + 1, LastTerm());
    }

    private static async Task<bool> WriteAsync(Host host)
    {
        var spec = new ConfigSpec
        {
            Annotations = new Annotations { Name = $"at-{Stopwatch.GetTimestamp()}" },
            Data = ByteString.CopyFromUtf8("x"),
        };
        await host.Swarmd.Control.CreateConfigAsync(new CreateConfigRequest { Spec = spec }, Swarm.Deadline);
        return true;
    }

    [GeneratedRegex(@"became the Raft leader in term (\d+)")]
    private static partial Regex NewLeader();

    private int LastTerm() => Hosts.SelectMany(host => NewLeader().Matches(host.Swarmd.Process.Log))
        .Max(match => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture));

    private static void Print(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);
}
