using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Real managers and a real receiver.</summary>
public sealed class NotificationTests
{
    [Fact]
    public async Task Channel_GetsATestMessage_AndItsUrlIsNotListed()
    {
        using var receiver = new WebhookReceiver();
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 1, workers: 0);
        await swarm.DoAsync("notify", "add", "ops", $"{receiver.Url}ops");

        await swarm.DoAsync("notify", "test", "ops");

        Assert.Contains("\"event\":\"test\"", receiver.Log, StringComparison.Ordinal);
        Assert.DoesNotContain(receiver.Url, await swarm.DoAsync("notify", "ls"), StringComparison.Ordinal);
        await swarm.DoAsync("notify", "rm", "ops");
        var removed = await swarm.TryAsync("notify", "test", "ops");
        Assert.Contains("not found", removed.StandardError, StringComparison.Ordinal);
    }

    // A problem must last a minute, so this takes minutes.
    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Outage_IsOpenedAndClosed_AlthoughTheLeaderIsKilled_AndLostQuorumIsReported()
    {
        using var receiver = new WebhookReceiver();
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 3, workers: 0);
        await swarm.DoAsync("notify", "add", "ops", $"{receiver.Url}ops", "--label", "shop");
        await swarm.DoAsync("notify", "add", "slow", $"{receiver.Url}hang");
        Assert.Equal("ops: delivered", (await swarm.DoAsync("notify", "test", "ops")).Trim());

        await swarm.DoAsync("service", "create", "--name", "web", "--image", "x", "--command", "/bin/false");
        await swarm.UntilAsync("web is listed", async () => (await swarm.TryAsync("status")).ExitCode == 1);
        var first = await KillLeaderAsync(swarm);
        await UntilToldAsync(swarm, receiver, "opened", "service/");
        swarm.Restart(first);
        await swarm.UntilReadyAsync(3);

        var second = await KillLeaderAsync(swarm);
        await swarm.DoAsync("service", "update", "web", "--command", "sleep", "--args", "1000");
        await UntilToldAsync(swarm, receiver, "resolved", "service/");

        var third = swarm.Names.First(name => name != second && name != swarm.Contact);
        await swarm.KillAsync(third);
        await UntilToldAsync(swarm, receiver, "opened", "quorum-lost");
        var status = await swarm.TryAsync("status");
        Assert.Contains("quorum is lost", status.StandardOutput, StringComparison.Ordinal);
        swarm.Restart(second);
        swarm.Restart(third);
        await UntilToldAsync(swarm, receiver, "resolved", "quorum-lost");

        var channels = await swarm.DoAsync("notify", "ls");
        TestContext.Current.TestOutputHelper?.WriteLine($"{receiver.Log}\n{status.StandardOutput}\n{channels}");
        Assert.Single(receiver.EventIds("opened", "service/"));
        Assert.Single(receiver.EventIds("resolved", "service/"));
        Assert.Contains("did not answer within 10 s", channels, StringComparison.Ordinal);
        Assert.InRange(receiver.Hanging, 1, 30);
        Assert.All(swarm.Names, name => Assert.DoesNotContain(receiver.Url, swarm[name].Log, StringComparison.Ordinal));
    }

    private static async Task<string> KillLeaderAsync(TestSwarm swarm)
    {
        var leader = await swarm.LeaderAsync();
        await swarm.KillAsync(leader);
        swarm.Contact = swarm.Names.First(name => name != leader);
        return leader;
    }

    private static Task UntilToldAsync(TestSwarm swarm, WebhookReceiver receiver, string kind, string problemId) =>
        swarm.UntilAsync($"{problemId} is {kind}", () => Task.FromResult(receiver.EventIds(kind, problemId).Count > 0));
}
