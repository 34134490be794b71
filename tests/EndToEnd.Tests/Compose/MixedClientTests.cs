using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The programs of an earlier release work with today's.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class MixedClientTests : LabTest
{
    private const string Up = "compose up --no-push-local --resolve-image never";

    private const string Project = """
        services:
          db:
            image: tiny
            restart: always
            stop_grace_period: 1s
            healthcheck: {test: "true", interval: 1s}
          agent:
            image: tiny
            restart: always
            stop_grace_period: 1s
            deploy: {mode: global}
          web:
            image: tiny
            restart: always
            stop_grace_period: 1s
            command: sleep $NAP
            depends_on: {db: {condition: service_healthy}}
        """;

    private string _client = "";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Client_DeploysWaitsStartsAndRollsBack(bool isClientOlder)
    {
        var old = Environment.GetEnvironmentVariable("OLD_SWARMD");
        var oldClient = Environment.GetEnvironmentVariable("OLD_SWARMCTL");
        Assert.SkipWhen(old is null || oldClient is null, "needs OLD_SWARMD and OLD_SWARMCTL of that release");
        _client = isClientOlder ? oldClient! : "swarmctl";
        await StartAsync(new LabOptions { Hosts = 1, Swarmd = isClientOlder ? BuiltPrograms.Swarmd : old! });
        await Hosts[0].WriteAsync("shop/compose.yaml", Project);

        Assert.Contains("Release 1 has succeeded", await RunAsync(Up, nap: "1001"));
        await RunAsync("compose stop");
        Assert.Contains("Release 2 has succeeded", await RunAsync(Up, nap: "1002"));
        await AssertServesAsync("1002");

        Assert.Contains("release 3 has failed", await RunAsync($"{Up}; test $? = 255", nap: "invalid"));
        Assert.Contains("Release 4 has succeeded", await RunAsync("compose rollback"));
        await AssertServesAsync("1002");

        await RunAsync("compose stop");
        await RunAsync("compose start --wait");
        await AssertServesAsync("1002");

        await RunAsync("service scale shop_web=2 --detach=false");
        Assert.Equal(2, (await Swarm.TasksAsync("shop_web")).Count(task => task.IsServing()));
        Assert.Contains("2/2", await RunAsync("service ls"));

        await RunAsync("service update shop_db --detach=false --force");
        Assert.Contains("the service was rolled back", await RunAsync("service rollback shop_db --detach=false"));
    }

    private async Task<string> RunAsync(string line, string nap = "1")
    {
        var output = await Hosts[0].ShellAsync($"cd shop; set +e; NAP={nap} {_client} {line}");
        TestContext.Current.TestOutputHelper?.WriteLine(output);
        return output;
    }

    // It does not wait: the command has said that all is well.
    private async Task AssertServesAsync(string nap)
    {
        Assert.Single(await Swarm.TasksAsync("shop_db"), task => task.IsServing());
        Assert.Single(await Swarm.TasksAsync("shop_agent"), task => task.IsServing());
        var web = Assert.Single(await Swarm.TasksAsync("shop_web"), task => task.IsServing());
        Assert.Contains(nap, web.Spec.Container.Args);
    }
}
