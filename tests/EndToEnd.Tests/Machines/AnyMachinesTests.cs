using System.Diagnostics;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Lab.Traffic;
using SwarmOrleans.Tests.EndToEnd.Harness;
using static SwarmOrleans.Lab.Hosts.Uplink;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Swarms that are formed as in the tutorial, without address flags, on each topology of the lab.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class AnyMachinesTests : LabTest
{
    private static readonly Dictionary<string, LabOptions> Topologies = new()
    {
        ["two-interfaces"] = new() { Managers = 3, Uplinks = [TwoInterfaces, TwoInterfaces, TwoInterfaces] },
        ["nat"] = new() { Managers = 3, Uplinks = [SharedNat, Nat, SharedNat] },
        ["home"] = new() { Managers = 1, Uplinks = [TwoInterfaces, Home, Home] },
        ["late-addresses"] = new() { Managers = 3, AddressDelay = TimeSpan.FromSeconds(20) },
        ["small-mtu"] = new() { Managers = 1, Uplinks = [Flat, Flat, Nat], Mtu = 1400, RouterMtu = 1340 },
        ["ipv6"] = new() { Managers = 3, Uplinks = [IPv6Only, IPv6Only, IPv6Only] },
        ["dual-stack"] = new() { Managers = 1, Uplinks = [DualStack, DualStack, IPv6Only] },
    };

    private readonly Stopwatch _watch = Stopwatch.StartNew();

    public static TheoryData<string> Names =>
        [.. Environment.GetEnvironmentVariable("TOPOLOGIES")?.Split(' ') ?? [.. Topologies.Keys]];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task TutorialProject_IsServedEncrypted_AndReturnsAfterRebootsAndAPowerCut(string topology)
    {
        var options = Topologies[topology];
        await CreateAsync(options, "curl", "node", "tcpdump");
        foreach (var host in Hosts.Skip(1))
        {
            Assert.DoesNotContain("UDP", await JoinAsync(host, asManager: host.Number < options.Managers));
        }

        var project = new CounterProject(Lab);
        await project.DeployAsync();
        List<PacketCapture> captures = [await PacketCapture.StartAsync(Lab)];
        if (Hosts.All(host => host.Uplink == TwoInterfaces))
        {
            captures.Add(await PacketCapture.StartAsync(Lab, secondNetwork: true));
        }

        await UntilWellAsync(project, "the deployment");
        foreach (var host in Hosts)
        {
            await host.ShutDownAsync();
            await host.PowerOnAsync();
            await UntilWellAsync(project, $"a reboot of {host}");
        }

        await TestLab.PowerOffAsync(Hosts);
        await Task.WhenAll(Hosts.Select(host => host.PowerOnAsync()));
        await UntilWellAsync(project, "a power cut");
        await Hosts[0].UntilPrintsAsync("swarmctl status", "No problems found");

        foreach (var capture in captures)
        {
            await capture.StopAsync();
            Assert.DoesNotContain([CounterProject.Cookie, CounterProject.Password, "GET /large"], capture.Contains);
        }

        Assert.NotEmpty(await captures[^1].PacketsAsync("udp port 4790 and greater 1000"));
    }

    [Fact]
    public async Task WorkersBehindTwoHomeRouters_GetAWarningWithThePairAndThePort()
    {
        await CreateAsync(new LabOptions { Uplinks = [TwoInterfaces, Home, OtherHome] });
        Assert.DoesNotContain("UDP", await JoinAsync(Hosts[1]));

        var warning = Assert.Single((await JoinAsync(Hosts[2])).Lines(), line => line.Contains("UDP"));

        Assert.All(["Warning", "h1", "h2", "4790"], part => Assert.Contains(part, warning));
        Assert.DoesNotContain("h0", warning);
    }

    private async Task CreateAsync(LabOptions options, params string[] tools)
    {
        var packaged = options with { Managers = 0, SwarmdFlags = ["--expect-docker"] };
        await StartAsync(packaged, ["wg", "wireguard-go", .. tools]);
        await Hosts[0].Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Hosts[0]);
        await Swarm.CtlAsync("cluster", "update", "default", "--encrypt-traffic");
    }

    /// <summary>Joins at the address that an operator would choose, and returns the warnings.</summary>
    private async Task<string> JoinAsync(Host host, bool asManager = false)
    {
        var manager = Hosts[0];
        var address = host.Uplink switch
        {
            TwoInterfaces or SharedNat => manager.PrivateAddress,
            IPv6Only => $"[{manager.IPv6Address}]",
            _ => manager.Address,
        };
        var result = await Swarm.TryJoinCommandAsync(host, $"{address}:4242", asManager);
        Log($"{host}: {result.StandardOutput}{result.StandardError}");
        Assert.True(result.IsSuccess, result.StandardError);
        return result.StandardError;
    }

    private async Task UntilWellAsync(CounterProject project, string after)
    {
        Log($"waiting after {after}");
        await project.UntilServedAsync();
        await Swarm.UntilReadyAsync(Hosts);
        Log("served");
    }

    private void Log(string text) =>
        TestContext.Current.TestOutputHelper?.WriteLine($"{_watch.Elapsed.TotalSeconds,4:0} s  {text.Trim()}");
}
