using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Several machines deploy one project, each with an engine and a clone of its own.</summary>
public sealed class TeamBuildTests : LabTest
{
    private const string Commit = "git add -A; git -c user.name=dev -c user.email=dev@example.test commit -qm change";

    private const string Project = """
        x-quick: &quick {restart: always, stop_signal: SIGKILL, deploy: {update_config: {monitor: 1s}}}
        services:
          db: {build: db, <<: *quick}
          web: {build: {context: web, args: {COLOR: "${COLOR:-red}"}}, depends_on: [db], <<: *quick}
        """;

    private const string Dockerfile = """
        FROM scratch
        COPY busybox version /
        ARG COLOR
        ENV COLOR=$COLOR
        CMD ["/busybox", "sleep", "9999"]
        """;

    private const string Show = "/busybox sh -c 'echo $(/busybox cat /version) $COLOR'";

    private readonly Dictionary<Host, string> _databases = [];

    private string Origin => $"{Lab.Directory}/shop";

    [Fact]
    public async Task SelectedBuilder_BuildsOnAnotherService_AndAnotherMachineKeepsThatImage()
    {
        await StartAsync(new LabOptions { Hosts = 1, ClientEngine = true }, "git", Buildx.Program);
        var server = Hosts[0];
        await Buildx.InstallAsync(Client);
        await Buildx.SelectOutsideBuilderAsync(Client);
        await CreateAsync([server], [Client]);
        const string More = "additional_contexts: [localhost/db=service:db], cache_to: [\"type=local,dest=/run/c\"]";
        await ChangeAsync($"sed -i 's|args:|{More}, &|' compose.yaml; echo 2 > db/version");
        await ChangeAsync("echo 'COPY --from=localhost/db /version /' >> web/Dockerfile");
        await ChangeAsync("echo \"COLOR='\\${x}'\" > .env");

        await StepAsync(Client, server, "up; test -e /run/c/index.json", "2 ${x}");

        Assert.Contains("Nothing has changed", await server.ShellAsync($"cd {Origin}; swarmctl compose up 2>&1"));
    }

    [Theory]
    [Trait(Tier.Trait, Tier.Extended)]
    [InlineData("false")]
    [InlineData("true")]
    public async Task TwoLaptopsAndCi_TakeTurnsOnTwoSwarms(string containerd)
    {
        string[] flags = [$"--feature=containerd-snapshotter={containerd}"];
        var options = new LabOptions { Hosts = 4, Managers = 0, ClientEngine = true, EngineFlags = flags };
        await StartAsync(options, "git", Buildx.Program);
        var staging = Hosts[0];
        var production = Hosts[1];
        var ana = Hosts[2];
        var ben = Hosts[3];
        await staging.Swarmd.StartAsync();
        await production.Swarmd.StartAsync();
        await Buildx.InstallAsync(ben);
        await Buildx.InstallAsync(Client);
        await Buildx.SelectOutsideBuilderAsync(Client);
        await CreateAsync([staging, production], [ana, ben, Client]);

        await StepAsync(ana, staging, "up", "1 red");
        await StepAsync(Client, production, "up", "1 red");
        Assert.DoesNotContain("Building", await StepAsync(ben, production, $"run -T web {Show}", "1 red"));
        Assert.Contains("Nothing has changed", await StepAsync(ana, production, "up", "1 red"));

        await ChangeAsync("echo 2 > web/version");
        Assert.Contains("2 red", await StepAsync(ben, staging, $"run -T web {Show}", "1 red"));
        await StepAsync(Client, staging, "up", "2 red");
        await StepAsync(ana, production, "up", "2 red");
        await StepAsync(ben, production, "rollback", "1 red");
        await StepAsync(ben, production, "build --build-arg COLOR=gold web", "1 red");
        await StepAsync(ben, staging, "up", "2 gold");
        await StepAsync(ben, production, "up", "2 gold");
        await StepAsync(ana, production, "up --build --no-deps web", "2 red");
        Assert.Contains("Nothing has changed", await StepAsync(ben, production, "up", "2 red"));

        await ana.ShellAsync("echo 3 > shop/web/version");
        Assert.Contains("uncommitted files", await StepAsync(ana, staging, "up", "2 gold"));
        await ana.ShellAsync("echo COLOR=blue > shop/.env");
        await StepAsync(ana, staging, "up", "3 blue");
        await StepAsync(Client, staging, "up", "2 red");
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task FirstUpAfterAnUpgrade_RestartsNothing()
    {
        var old = Environment.GetEnvironmentVariable("OLD_SWARMD");
        var oldClient = Environment.GetEnvironmentVariable("OLD_SWARMCTL");
        Assert.SkipWhen(old is null || oldClient is null, "needs OLD_SWARMD and OLD_SWARMCTL of that release");
        await StartAsync(new LabOptions { Hosts = 1, ClientEngine = true, Swarmd = old! }, "git");
        var server = Hosts[0];
        await CreateAsync([server], [Client]);
        await server.ShellAsync($"cd {Origin}; {oldClient} compose up");
        Assert.Contains("Nothing has changed", await StepAsync(Client, server, "up", "1 red"));

        server.Swarmd.Program = BuiltPrograms.Swarmd;
        await server.Swarmd.RestartAsync();
        await Swarm.UntilReadyAsync(server);

        Assert.Contains("Nothing has changed", await StepAsync(Client, server, "up", "1 red"));
        await ChangeAsync("echo COLOR=blue > .env");
        await StepAsync(Client, server, "up", "1 blue");
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task BuildCacheThatFillsADisk_IsNamedInTheRemedy()
    {
        await StartAsync(new LabOptions { Hosts = 1, DiskMegabytes = 1024 }, Buildx.Program);
        var server = Hosts[0];
        await Buildx.InstallAsync(server);
        await server.WriteAsync($"{Origin}/Dockerfile", "FROM scratch\nCOPY large /");
        await server.ShellAsync($"cd {Origin}; head -c 150M /dev/zero > large");
        await server.ShellAsync($"docker buildx build -o type=cacheonly {Origin}");
        await server.ShellAsync("fallocate -l $(($(df -m --output=avail . | tail -n 1) - 40))M filler");

        await server.UntilPrintsAsync("swarmctl status || true", "docker builder prune --all");
        await server.ShellAsync("docker builder prune --all --force");

        await server.UntilPrintsAsync("swarmctl status || true", "No problems found");
    }

    private async Task CreateAsync(Host[] swarms, Host[] machines)
    {
        await Client.WriteAsync($"{Origin}/compose.yaml", Project);
        await Client.WriteAsync($"{Origin}/web/Dockerfile", $"{Dockerfile}\n");
        await ChangeAsync("git init -q; cp /bin/busybox web; echo 1 > web/version; cp -r web db");
        foreach (var swarm in swarms)
        {
            var login = $"{Lab.Directory}/login-{swarm}";
            await swarm.UntilPrintsAsync("swarmctl node ls || true", "READY");
            await swarm.ShellAsync($"swarmctl login create dev --directory {login}");
            foreach (var machine in machines)
            {
                await machine.ShellAsync($"swarmctl context create {swarm} --login {login} {swarm.Address}");
            }
        }
    }

    private Task<string> ChangeAsync(string script) => Client.ShellAsync($"cd {Origin}; {script}; {Commit}");

    // The client is a CI runner, which starts each job with nothing.
    private async Task<string> StepAsync(Host machine, Host swarm, string command, string served)
    {
        await machine.ShellAsync(machine == Client
            ? $"rm -rf shop .local; docker image prune -af; git clone -q --depth 1 file://{Origin}"
            : $"git -C shop pull -q || git clone -q {Origin}");
        var output = await machine.ShellAsync(
            $"cd shop; exec 2>&1 < /dev/null; swarmctl --context {swarm} compose {command}");

        var web = Assert.Single(await swarm.Engine.ContainersAsync("shop_web"));
        Assert.Equal(served, (await swarm.ShellAsync($"docker exec {web} {Show}")).Trim());
        var database = Assert.Single(await swarm.Engine.ContainersAsync("shop_db"));
        Assert.True(_databases.GetValueOrDefault(swarm, database) == database, output);
        _databases[swarm] = database;
        return output;
    }
}
