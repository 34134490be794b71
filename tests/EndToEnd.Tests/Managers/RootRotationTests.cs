using System.Text.Json;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The root CA is replaced in a swarm of real processes (CA-7).</summary>
public sealed class RootRotationTests
{
    [Fact]
    [Covers("TestSuccessfulRootRotation", "TestRepeatedRootRotation")]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Rotation_WaitsForNodesThatAreDown_AndTheLastOneWins()
    {
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 3, workers: 2);
        var before = await RootAsync(swarm);

        // One manager and one worker are down: the others renew, the old root stays.
        await Task.WhenAll(swarm.KillAsync("m3"), swarm.KillAsync("w2"));
        await swarm.DoAsync("cluster", "update", "default", "--rotate-ca");
        await swarm.UntilAsync("the others have renewed", async () => await IssuersAsync(swarm) == 2);
        await swarm.DoAsync("cluster", "update", "default", "--rotate-ca");
        await swarm.UntilAsync("the others have renewed again", async () => await IssuersAsync(swarm) == 2);
        Assert.Equal(before.Root, (await RootAsync(swarm)).Root);

        swarm.Restart("m3");
        swarm.Restart("w2");
        await swarm.UntilAsync("one root", async () => !(await RootAsync(swarm)).IsRotating);
        var after = await RootAsync(swarm);
        Assert.NotEqual(before.Root, after.Root);
        Assert.Equal(1, await IssuersAsync(swarm));

        // Everybody trusts the new root by now, and new nodes join by the new token alone.
        await swarm.UntilAsync("the new root on every node", () => Task.FromResult(swarm.Names.All(n =>
            File.ReadAllText(Path.Combine(swarm.DirectoryOf(n), "certificates", "swarm-root-ca.crt")) == after.Root)));
        swarm.Join("w3", swarm.AddressOf("m2"), (await swarm.TokensAsync()).Worker);
        await swarm.UntilAsync("six nodes", async () => (await swarm.RunAsync("node", "ls")).Split(" READY ").Length == 7);
    }

    [Fact]
    [Covers("TestNodeJoinWithWrongCerts")]
    public async Task JoinWithTheTokenOfAnotherRoot_IsRefusedAtOnce()
    {
        await using var mine = new TestSwarm();
        await using var other = new TestSwarm();
        var address = await mine.StartFirstAsync("m1");
        await other.StartFirstAsync("m1");
        mine.Join("w1", address, (await other.TokensAsync()).Worker);
        Assert.NotEqual(0, await mine["w1"].WaitAsync(TimeSpan.FromSeconds(60)));
        Assert.Contains("remote CA does not match fingerprint", mine["w1"].Log, StringComparison.Ordinal);
    }

    private static async Task<(string Root, bool IsRotating)> RootAsync(TestSwarm swarm)
    {
        using var cluster = JsonDocument.Parse(await swarm.DoAsync("cluster", "inspect", "default", "--output", "json"));
        var root = cluster.RootElement.GetProperty("rootCa");
        return (System.Text.Encoding.ASCII.GetString(root.GetProperty("caCert").GetBytesFromBase64()), root.TryGetProperty("rootRotation", out _));
    }

    // How many authorities have issued the nodes' certificates, as the nodes say.
    private static async Task<int> IssuersAsync(TestSwarm swarm)
    {
        var issuers = new HashSet<string?>();
        foreach (var line in (await swarm.DoAsync("node", "ls", "--output", "json")).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            using var node = JsonDocument.Parse(line);
            issuers.Add(node.RootElement.GetProperty("description").GetProperty("tlsInfo").GetProperty("certIssuerPublicKey").GetString());
        }

        return issuers.Count;
    }
}
