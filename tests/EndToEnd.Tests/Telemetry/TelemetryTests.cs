using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Telemetry;

[Collection(typeof(Exclusive))]
public sealed class TelemetryTests
{
    [Fact]
    public async Task ServiceCreate_SentToAFollower_IsOneTraceThroughFourProcesses()
    {
        await using var receiver = await OtlpReceiver.StartAsync();
        await using var swarm = new TestSwarm { EnvironmentOf = receiver.EnvironmentOf };
        await swarm.StartAsync(managers: 3, workers: 1);
        var leader = await LeaderAsync(swarm);
        swarm.Contact = leader == "m2" ? "m3" : "m2";

        await swarm.DoAsync(
            "service", "create", "--name", "demo", "--image", "none", "--replicas", "30", "--constraint", "node.role==worker", "--command", "sleep", "--args", "1000");
        await swarm.UntilAsync("running", async () => (await swarm.RunningAsync("demo")).Count == 30);
        await swarm.UntilAsync("spans of all tasks that are followed", () => Task.FromResult(receiver.Spans.Count(s => s.Name == "start task") == 8));

        var root = Assert.Single(receiver.Spans, s => s is { Process: "swarmctl", Name: "CreateService" });
        var trace = receiver.Spans.Where(s => s.Trace == root.Trace).ToList();
        var start = trace.First(s => s.Name == "start task");
        var path = PathTo(start, trace);
        Assert.Equal(
            ["CreateService", "CreateService", "commit", "reconcile service", "commit", "schedule tasks", "assign tasks", "start task"], path.Select(s => s.Name));
        Assert.Equal(("", "swarmctl", swarm.Contact, swarm.Contact), (root.Parent, path[0].Process, path[1].Process, path[2].Process));
        Assert.Equal((leader, "w1"), (path[5].Process, path[7].Process));
        Assert.True(path.Select(s => s.Process).Distinct().Count() >= 4);
        Assert.All(path.Zip(path.Skip(1)), pair => Assert.True(pair.First.Begin <= pair.Second.Begin, $"{pair.Second} began before {pair.First}"));

        // 30 tasks or 10,000: of each name, a process begins 8 spans at most.
        Assert.All(trace.GroupBy(s => (s.Process, s.Name)), spans => Assert.InRange(spans.Count(), 1, 8));

        // Heartbeats, reports and reads, of which there were many, make no spans.
        Assert.DoesNotContain(receiver.Spans, s => s.Name.Contains("Heartbeat", StringComparison.Ordinal) || s.Name.Contains("List", StringComparison.Ordinal));
    }

    [Fact]
    public async Task LogsAndMetrics_HaveTheirFieldsAndUnits()
    {
        await using var receiver = await OtlpReceiver.StartAsync();
        await using var swarm = new TestSwarm { EnvironmentOf = receiver.EnvironmentOf };
        await swarm.StartFirstAsync("m1");
        var service = (await swarm.DoAsync("service", "create", "--name", "broken", "--image", "none", "--restart-condition", "none", "--command", "false")).Trim();
        await swarm.UntilAsync("the log of its end", () => Task.FromResult(receiver.Logs.Any(l => l.Fields.ContainsKey("TaskId"))));

        var line = receiver.Logs.First(l => l.Fields.ContainsKey("TaskId"));
        var node = receiver.Logs.First(l => l.Text.StartsWith("node ", StringComparison.Ordinal) && l.Text.Contains(" is a ", StringComparison.Ordinal));
        Assert.Equal(("m1", service, node.Fields["NodeId"]), (line.Process, line.Fields["ServiceId"], line.Fields["NodeId"]));
        await swarm.UntilAsync("every metric of docs/reference/telemetry.md", () => Task.FromResult(receiver.Metrics.Keys.Count(m => m.Name.StartsWith("swarm.", StringComparison.Ordinal)) >= 10));
        Assert.Contains(("swarm.store.commit.duration", "s"), receiver.Metrics.Keys);
    }

    private static async Task<string> LeaderAsync(TestSwarm swarm)
    {
        var line = (await swarm.DoAsync("node", "ls")).Split('\n').First(l => l.Contains("REACHABLE *", StringComparison.Ordinal));
        return swarm.Names.First(name => line.Contains($" {name} ", StringComparison.Ordinal));
    }

    private static List<ReceivedSpan> PathTo(ReceivedSpan last, List<ReceivedSpan> trace)
    {
        var path = new List<ReceivedSpan> { last };
        while (path[0].Parent.Length > 0)
        {
            path.Insert(0, Assert.Single(trace, s => s.Id == path[0].Parent));
        }

        return path;
    }
}
