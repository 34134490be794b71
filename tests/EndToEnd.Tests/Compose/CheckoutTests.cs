using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A server and a deployer's machine deploy from one checkout, each with an engine of its own.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class CheckoutTests : LabTest
{
    private const string Up = "swarmctl compose up --pull never";

    private const string Migrated = """
        services:
          web:
            image: tiny
            init: true
            restart: always
            volumes: ["data:/data:ro"]
            depends_on: {migrate: {condition: service_completed_successfully}}
          migrate:
            image: tiny
            command: sh -c 'cat /sql/* | xargs > /data/schema'
            volumes: ["data:/data", "./sql:/sql"]
        volumes:
          data:
        """;

    private Host Server => Hosts[0];

    [Fact]
    public async Task PlainUp_RebuildsALeftover_AndTheHistorySaysWhereAnImageIsFrom()
    {
        await StartAsync("services: {web: {build: ., init: true, restart: always}}");
        var first = await CommitAsync(@"printf 'FROM tiny\nCOPY version /\n' > Dockerfile; echo 1 > version");
        await RunAsync(Server, $"{Up} -d; swarmctl grant adopt shop");
        var second = await CommitAsync("echo 2 > version");
        await RunAsync(Client, $"{Up} -d --build");

        await RunAsync(Server, $"{Up} -d --no-build");
        Assert.Equal("1\n", await ReadAsync("/version"));
        Assert.Contains($"{second} (web built from {first})", await RunAsync(Server, "swarmctl compose history"));

        Assert.Contains("Building web", await RunAsync(Server, $"{Up} -d"));
        Assert.DoesNotContain("Building", await RunAsync(Client, $"{Up} -d"));
        Assert.Equal("2\n", await ReadAsync("/version"));

        await CommitAsync("echo text > README");
        var output = await RunAsync(Server, $"{Up} -d");
        Assert.Contains("Building web", output);
        Assert.Contains("Nothing has changed", output);
        Assert.Contains("Nothing has changed", await RunAsync(Server, $"{Up} -d --build"));

        // Of an image that another tool has built, the inputs are unknown.
        await RunAsync(Client, "echo 3 > version; docker build -qt shop-web .; git checkout -q version");
        Assert.Contains("--no-build deploys it", await RunAsync(Client, $"{Up} -d"));
        Assert.Equal("2\n", await ReadAsync("/version"));
        await RunAsync(Client, $"{Up} -d --no-build");
        Assert.Equal("3\n", await ReadAsync("/version"));
        await RunAsync(Server, $"{Up} -d");
        Assert.Contains("Using the deployed image", await RunAsync(Client, $"{Up} -d"));
        Assert.Equal("2\n", await ReadAsync("/version"));

        // An image that was set by hand is not the build of the release's commit.
        await RunAsync(Server, "swarmctl image push tiny");
        await RunAsync(Server, "swarmctl service update shop_web --image tiny --detach=false");
        await RunAsync(Server, $"{Up} -d");
        Assert.Equal("2\n", await ReadAsync("/version"));
    }

    [Fact]
    public async Task Deployer_DeliversNewScripts_WithTheCommandInTheWarning_AndWithAReadOnlyMount()
    {
        await StartAsync(Migrated);
        await RunAsync(Client, $"mkdir sql; echo orders > sql/1; {Up}");

        var warning = await RunAsync(Client, $"echo prices > sql/2; {Up}");
        await RunAsync(Client, warning.Split("lacks: 2; to copy the changes, run \"")[1].Split('"')[0]);
        Assert.Equal("orders prices\n", await ReadAsync("/data/schema"));

        await RunAsync(Client, $"echo taxes > sql/3; sed -i 's|:/sql|:/sql:ro|' compose.yaml; {Up}");
        Assert.Equal("orders prices taxes\n", await ReadAsync("/data/schema"));
    }

    [Fact]
    public async Task RunWithAVolume_FollowsTheDeployerRulesAndTheVolumeGuard()
    {
        await StartAsync("{services: {tool: {image: tiny}}, volumes: {data: }}");
        const string Run = "swarmctl compose run -T --pull never";
        await RunAsync(Client, $"{Run} -v data:/data tool touch /data/made");
        await RunAsync(Server, $"{Run} -v data:/data -v ./out:/out tool cp /data/made /out; test -e out/made");

        Assert.Contains("grant", await RunAsync(Client, $"! {Run} -v foreign:/data tool true"));
        Assert.Contains("use bind mounts", await RunAsync(Client, $"! {Run} -v {Lab.Directory}/other:/data tool true"));

        const string Labels = "-l com.docker.compose.project=shop -l com.docker.compose.service=tool";
        await RunAsync(Server, $"docker run -d --name rival {Labels} -v shop_data:/data tiny sleep 999");
        var run = RunAsync(Client, $"{Run} -v data:/data tool echo ran");
        await Server.UntilPrintsAsync("swarmctl task ls --output json", "container rival has it in use");
        Assert.False(run.IsCompleted);
        await Server.Engine.DockerAsync("kill", "rival");
        Assert.Matches("(?s)waiting for volume shop_data.*ran", await run);
    }

    private async Task StartAsync(string file)
    {
        await StartAsync(new LabOptions { Hosts = 1, ClientEngine = true }, "git");
        await Server.WriteAsync($"{Lab.Directory}/shop/compose.yaml", file);
        await RunAsync(Server, "git init -q; swarmctl login create ci --stack shop --directory ../ci");
        await RunAsync(Client, $"swarmctl context create ci --use --login ../ci {Server.Address}");
    }

    private Task<string> RunAsync(Host host, string script) =>
        host.ShellAsync($"cd {Lab.Directory}/shop; {script} </dev/null");

    private Task<string> ReadAsync(string path) => RunAsync(Server, $"swarmctl compose exec -T web cat {path}");

    private async Task<string> CommitAsync(string change)
    {
        const string Commit = "git add .; git -c user.name=dev -c user.email=dev@example.test commit -qm change";
        return (await RunAsync(Server, $"{change}; {Commit}; git rev-parse --short=12 HEAD")).Trim();
    }
}
