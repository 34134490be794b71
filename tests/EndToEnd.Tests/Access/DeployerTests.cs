using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A deployer works from its own machine with swarmctl and docker, and the audit log shows it.</summary>
public sealed class DeployerTests : LabTest
{
    private const string Stack = """
        version: "3.8"
        services:
          web:
            image: tiny
            command: [sh, -c, "echo started; exec serve"]
            ports: ["8080:80"]
            secrets: [key]
            volumes: ["data:/data"]
        secrets: {key: {file: ./key}}
        volumes: {data: {}}
        """;

    private string Docker => $"DOCKER_CERT_PATH={Lab.Directory}/ci docker --tlsverify -H tcp://{Hosts[0].Address}:2376";

    [Fact]
    public async Task Deployer_IsLimitedToItsStacksAndGrants_AndIsAudited()
    {
        string[] flags = ["--listen-docker-api", "tcp://0.0.0.0:2376", "--election-timeout", "3000"];
        await StartAsync(new LabOptions { Hosts = 2, Managers = 2, SwarmdFlags = flags });
        await AdminAsync($"login create ci --stack shop --stack blog --directory {Lab.Directory}/ci");
        await Client.ShellAsync($"swarmctl context create ci --use --login {Lab.Directory}/ci {Hosts[1].Address}");
        await AdminAsync(
            "service create --name bank --stop-grace-period 1s tiny sh -c 'while echo tick; do sleep 1; done'");
        await Swarm.UntilRunningAsync("bank");
        await Client.WriteAsync("shop/site/index.html", "shipped");
        await Client.WriteAsync("shop/key", "hunter2");
        await Client.WriteAsync("shop/stack.yaml", Stack);
        await Client.WriteAsync("shop/compose.yaml", Stack.Replace("\"data:/data\"", "data:/data, ./site:/site:ro"));

        await GrantedLogEndsWithItsGrantAsync();
        await DeploysWithComposeAsync();
        await DeploysWithDockerAsync();

        await Hosts[0].Swarmd.Process.KillAsync();
        await Hosts[0].Swarmd.StartAsync();
        await Hosts[0].UntilPrintsAsync("swarmctl audit --user ci", "grpc +Exec +task shop_web.* started +cat");
        Assert.Matches("docker-api.*UpdateService.*denied", await AdminAsync("audit --denied"));
        Assert.DoesNotContain("hunter2", await AdminAsync("audit"));
    }

    private Task<string> AdminAsync(string line) => Hosts[0].ShellAsync($"swarmctl {line}");

    private Task<string> DeployerAsync(string line) => Client.ShellAsync($"cd shop; {line}");

    private async Task GrantedLogEndsWithItsGrantAsync()
    {
        await AdminAsync("grant add shop --logs bank");
        var follower = await Client.StartAsync("follower", "swarmctl", "service", "logs", "-f", "bank");
        await Wait.UntilAsync("the log is followed", () => follower.Log.Contains("tick"));
        await AdminAsync("grant rm shop --logs bank");
        await Wait.UntilAsync("the log is denied", () => follower.Log.Contains("permission denied"), seconds: 30);
    }

    private async Task DeploysWithComposeAsync()
    {
        Assert.Contains("port 8080 is not granted", await Client.ShellFailsAsync("cd shop; swarmctl compose up"));
        await AdminAsync("grant add shop --port 8080");
        await DeployerAsync("swarmctl compose up");
        await Client.UntilReachesAsync("h1:8080");
        Assert.Contains("web", await DeployerAsync("swarmctl compose ps"));
        Assert.Contains("started", await DeployerAsync("swarmctl compose logs"));
        Assert.Contains("shipped", await DeployerAsync("swarmctl exec shop_web -- cat /site/index.html"));
        Assert.Contains("hunter2", await DeployerAsync("swarmctl run shop_web -- cat /run/secrets/key"));
        Assert.Contains("permission denied", await Client.ShellFailsAsync("swarmctl exec bank -- true"));
        Assert.Contains("shop_data", await DeployerAsync("swarmctl compose down -v"));
        Assert.Equal("", await AdminAsync("volume ls --local -q"));
    }

    private async Task DeploysWithDockerAsync()
    {
        await AdminAsync("grant add blog --port 8080");
        await DeployerAsync($"{Docker} stack deploy -c stack.yaml blog");
        await Client.UntilReachesAsync("h1:8080");
        await DeployerAsync($"{Docker} stack deploy -c stack.yaml --prune blog");
        await DeployerAsync("swarmctl stack deploy -c stack.yaml blog");
        Assert.Equal("blog_web\n", await DeployerAsync(Docker + " service ls --format '{{.Name}}'"));
        Assert.Contains("blog_web.1", await DeployerAsync($"{Docker} stack ps blog"));
        Assert.Contains("started", await DeployerAsync($"{Docker} service logs blog_web"));
        var refusal = await Client.ShellFailsAsync($"{Docker} stack deploy -c shop/compose.yaml blog", status: 1);
        Assert.Contains("cannot use bind mounts", refusal);
        await DeployerAsync($"{Docker} stack rm blog");
    }
}
