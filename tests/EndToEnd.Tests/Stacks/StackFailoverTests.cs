using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A deployment is one change.</summary>
public sealed class StackFailoverTests
{
    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task LeaderKilledDuringADeployment_StackIsWhole()
    {
        const int services = 30;
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 3, workers: 0);
        var file = Path.Combine(swarm.DirectoryOf("m1"), "stack.yml");
        await File.WriteAllTextAsync(file, Many(services, "old"), TestContext.Current.CancellationToken);
        await swarm.DoAsync("stack", "deploy", "--detach", "-c", file, "s");
        await File.WriteAllTextAsync(file, Many(services, "new"), TestContext.Current.CancellationToken);
        var leader = await swarm.LeaderAsync();
        swarm.Contact = swarm.Names.First(name => name != leader);

        // Kill the leader as soon as it has applied any part of the deployment.
        using var connection = ControlConnection.Open(swarm.SocketOf(leader));
        var deployment = swarm.TryAsync("stack", "deploy", "--detach", "-c", file, "s");
        for (var hasBegun = false; !hasBegun && !deployment.IsCompleted;)
        {
            var listed = await connection.Client.ListServicesAsync(
                new(), cancellationToken: TestContext.Current.CancellationToken);
            hasBegun = listed.Services.Any(s => s.Spec.Annotations.Labels["round"] == "new");
        }

        await swarm.KillAsync(leader);
        var isDone = (await deployment).ExitCode == 0;

        // The other two have a leader as soon as one of them writes.
        await swarm.UntilAsync(
            "a new leader", async () => (await swarm.TryAsync("network", "create", "--name", "next")).ExitCode == 0);
        var listing = await swarm.DoAsync("stack", "services", "--output", "json", "s");
        var moved = TestSwarm.Count(listing, "\"round\": \"new\"");
        Assert.True(
            isDone ? moved == services : moved is 0 or services,
            $"{moved} of {services} services have changed, and the command {(isDone ? "succeeded" : "failed")}");
    }

    private static string Many(int services, string round)
    {
        var deploy = $"deploy: {{replicas: 0, labels: {{round: \"{round}\"}}}}";
        var lines = Enumerable.Range(0, services).Select(i => $"  s{i}: {{image: x, command: sleep 1000, {deploy}}}\n");
        return $"services:\n{string.Concat(lines)}";
    }
}
