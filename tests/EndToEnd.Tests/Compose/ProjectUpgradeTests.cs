using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A project that the last release has deployed, whose data is in anonymous volumes, is upgraded.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class ProjectUpgradeTests : LabTest
{
    private const string Project = """
        services:
          db:
            image: with-volume
            restart: always
            scale: 2
            environment: [RELEASE]
            volumes: [/scratch]
        """;

    private const string Check = "test $(hostname) = $(cat /db/name) -a $(hostname) = $(cat /scratch/name)";

    [Fact]
    public async Task Upgrade_RestartsNothing_AndTheNextChangeKeepsHostNamesAndAnonymousVolumes()
    {
        var old = Environment.GetEnvironmentVariable("OLD_SWARMD");
        var oldClient = Environment.GetEnvironmentVariable("OLD_SWARMCTL");
        Assert.SkipWhen(old is null || oldClient is null, "needs OLD_SWARMD and OLD_SWARMCTL of that release");
        await StartAsync(new LabOptions { Hosts = 2, Swarmd = old! });
        foreach (var host in Hosts)
        {
            await host.ShellAsync("printf 'FROM tiny\\nVOLUME /db\\n' | docker build -q -t with-volume -");
        }

        await Hosts[0].WriteAsync("shop/compose.yaml", Project);
        await UpAsync(oldClient!, release: 1);
        await InEachAsync("hostname | tee /db/name >/scratch/name");
        var tasks = await TaskIdsAsync();
        Assert.Contains("upgrade swarmd", await UpAsync("swarmctl", release: 1));

        foreach (var host in Hosts)
        {
            host.Swarmd.Program = BuiltPrograms.Swarmd;
            await host.Swarmd.RestartAsync();
            await Wait.UntilAsync(
                $"{host} is upgraded",
                async () => NodeCapabilities.Lifecycle.IsSupportedBy(await Swarm.NodeAsync(host)));
        }

        await Swarm.UntilReadyAsync(Hosts);
        Assert.Contains("Nothing has changed.", await UpAsync("swarmctl", release: 1));
        Assert.Equal(tasks, await TaskIdsAsync());

        foreach (var release in new[] { 2, 3 })
        {
            await UpAsync("swarmctl", release);
            await InEachAsync($"{Check} -a $RELEASE = {release}");
        }

        Assert.All(await Swarm.RunningAsync("shop_db"), task => Assert.NotNull(task.Lifecycle()));
    }

    private async Task<string> UpAsync(string program, int release)
    {
        var line = $"cd shop; RELEASE={release} {program} compose up --resolve-image never";
        var output = await Hosts[0].ShellAsync(line);
        TestContext.Current.TestOutputHelper?.WriteLine(output);
        return output;
    }

    private async Task<List<string>> TaskIdsAsync() =>
        [.. (await Swarm.UntilRunningAsync("shop_db", 2)).Select(task => task.Id).Order(StringComparer.Ordinal)];

    private async Task InEachAsync(string line)
    {
        foreach (var task in await Swarm.UntilRunningAsync("shop_db", 2))
        {
            var host = await Swarm.HostOfAsync(task);
            await host.Engine.DockerAsync("exec", task.Status.Container.ContainerId, "sh", "-ec", line);
        }
    }
}
