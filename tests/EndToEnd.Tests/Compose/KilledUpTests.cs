using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class KilledUpTests : LabTest
{
    private const string Up = "cd shop; exec swarmctl compose up --no-push-local --resolve-image never";

    private const string Project = """
        services:
          db:
            image: tiny
            restart: always
            stop_grace_period: 1s
            healthcheck: {test: "test ! -e /slow", interval: 1s, retries: 300}
          web:
            image: tiny
            restart: always
            stop_grace_period: 1s
            depends_on: {db: {condition: service_healthy}}
        """;

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task UpThatIsKilled_StillStartsStoppedServicesInOrder_AndItsReleaseSucceeds()
    {
        await StartAsync(new LabOptions { Hosts = 1 });
        var host = Hosts[0];
        await host.WriteAsync("shop/compose.yaml", Project);
        await host.ShellAsync(Up);
        var db = Assert.Single(await Swarm.TasksAsync("shop_db")).Status.Container.ContainerId;
        await host.Engine.DockerAsync("exec", db, "touch", "/slow");
        await host.ShellAsync("cd shop; swarmctl compose stop");

        var up = await host.StartAsync("up", "sh", "-c", $"{Up} --scale web=2");
        await Wait.UntilAsync(
            "db runs again", async () => (await Swarm.TasksAsync("shop_db")).Any(task => task.HasLiveContainer()));
        await up.KillAsync();
        Assert.True(Assert.Single(await Swarm.TasksAsync("shop_web")).IsStopped());
        await host.Engine.DockerAsync("exec", db, "rm", "/slow");

        var releases = new ReleaseControl.ReleaseControlClient(host.Swarmd.Channel);
        await Wait.UntilAsync("release 2 has succeeded", async () =>
        {
            var options = new Grpc.Core.CallOptions(cancellationToken: TestContext.Current.CancellationToken);
            var history = await releases.ListReleasesAsync(new() { Stack = "shop" }, options);
            return history.Releases[^1] is { Number: 2, Outcome: Release.Types.Outcome.Succeeded };
        });
        Assert.Equal(2, (await Swarm.TasksAsync("shop_web")).Count(task => task.IsServing()));
    }
}
