using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;
using Kind = SwarmOrleans.Contracts.FailureCost.Types.Kind;
using Outcome = SwarmOrleans.Contracts.FailureCost.Types.Outcome;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// Compares <c>doctor --failures</c> with a power cut of each machine. DEATH_PROJECTS may name a folder with more
/// projects, one in each subfolder, whose services have the image tiny.
/// </summary>
public sealed class MachineDeathTests : LabTest
{
    private const string Up = "for project in projects/*; do (cd $project; swarmctl compose up --no-push-local); done";

    // The tutorial's project, and services with the other fates.
    private const string Project = """
        services:
          web:
            image: tiny
            restart: unless-stopped
            depends_on: [db]
            deploy: {replicas: 2, labels: {swarmorleans.route: "counter.internal:80,plain-http"}}
          db: {image: tiny, restart: unless-stopped, volumes: ["db:/data"]}
          worker: {image: tiny, restart: always, depends_on: [web]}
          once: {image: tiny}
        volumes: {db: }
        """;

    [Fact]
    public async Task OnlyServer_TakesEverythingAlong()
    {
        await StartAsync(new LabOptions { Hosts = 1 });
        await Hosts[0].WriteAsync("projects/counter/compose.yaml", Project);
        await Swarm.CtlAsync("ingress", "enable");
        await Hosts[0].ShellAsync(Up);

        var report = await Swarm.CtlAsync("doctor", "--failures");

        Assert.Contains("the swarm stops, and has no off-site backup", report);
        Assert.Contains("counter.internal goes down", report);
        Assert.Contains("volume counter_db loses all its data", report);
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Forecast_IsWhatEachPowerCutDoes()
    {
        await StartAsync(new LabOptions { Hosts = 3, Managers = 3 });
        await Hosts[0].WriteAsync("projects/counter/compose.yaml", Project);
        if (Environment.GetEnvironmentVariable("DEATH_PROJECTS") is { } more)
        {
            await Hosts[0].ShellAsync($"cp -r {more}/* projects");
        }

        await Swarm.CtlAsync("ingress", "enable");
        foreach (var host in Hosts)
        {
            await Hosts[0].ShellAsync(Up);
            TestContext.Current.TestOutputHelper!.WriteLine(await Swarm.CtlAsync("doctor", "--failures"));
            var json = await Swarm.CtlAsync("doctor", "--failures", "--output", "json");
            var forecast = JsonParser.Default.Parse<FailureForecast>(json);
            await CompareAsync(host, forecast.Nodes.Single(node => node.NodeName == host.Name).Costs);
            await host.PowerOnAsync();
            await Swarm.UntilReadyAsync(host);
        }
    }

    private static async Task<string[]> ServicesOnAsync(IEnumerable<Host> hosts)
    {
        const string Format = """{{.Label "com.docker.swarm.service.name"}}""";
        var lists = await Task.WhenAll(hosts.Select(host => host.Engine.DockerAsync("ps", "--format", Format)));
        return [.. lists.SelectMany(list => list.Lines()).Distinct().Order(StringComparer.Ordinal)];
    }

    private async Task CompareAsync(Host dead, IReadOnlyList<FailureCost> costs)
    {
        var others = Hosts.Except([dead]).ToList();
        var all = await ServicesOnAsync(Hosts);
        var affected = costs.Where(cost => cost.Kind == Kind.Service).ToList();
        var volumes = await dead.Engine.DockerAsync("ps", "--no-trunc", "--format", "{{.Mounts}}");
        Assert.Equal(all.Except(affected.Select(cost => cost.Name)), await ServicesOnAsync(others));
        Assert.Subset(
            costs.Where(cost => cost.Kind == Kind.Data).Select(cost => cost.Name).ToHashSet(),
            volumes.Lines().SelectMany(line => line.Split(',')).Where(name => name.Contains('_')).ToHashSet());

        Swarm.Contact = others[0];
        await dead.PowerOffAsync();
        await Swarm.UntilNodeAsync(dead, NodeStatus.Types.State.Down);
        var expected = all.Except(affected.Where(cost => cost.Outcome == Outcome.Down).Select(cost => cost.Name));
        await Wait.UntilAsync("the others return", async () => !expected.Except(await ServicesOnAsync(others)).Any());

        // Every replacement begins when the node is DOWN, so a wrong one is under way by now.
        string[] nowhere = ["", (await Swarm.NodeAsync(dead)).Id];
        foreach (var name in all.Except(expected))
        {
            var wanted = (await Swarm.TasksAsync(name)).Where(task => task.DesiredState <= TaskState.Running);
            Assert.All(wanted, task => Assert.Contains(task.NodeId, nowhere));
        }

        Assert.Equal(expected, await ServicesOnAsync(others));
        var site = costs.SingleOrDefault(cost => cost.Name == "counter.internal");
        Assert.Equal(!expected.Contains("counter_db"), site?.Outcome == Outcome.Down);
    }
}
