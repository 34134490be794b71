using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The jobs of a CI runner share an engine, and each has a new home directory.</summary>
public sealed class CiBuildTests : LabTest
{
    private const string Commit = "git add -A; git -c user.name=dev -c user.email=dev@example.test commit -qm change";
    private const string Up = "swarmctl compose up -d";
    private const string Image = $"{Registry.Address}/web:1";
    private const string Records = "docker images -aq --filter label=swarmorleans.build-origin | wc -l";

    private const string Dockerfile = """
        FROM scratch
        COPY busybox version /
        STOPSIGNAL SIGKILL
        HEALTHCHECK --interval=1s CMD ["/busybox", "true"]
        CMD ["/busybox", "sleep", "9999"]
        """;

    private const string Podman = """
        #!/bin/sh
        exec podman --storage-driver=vfs --cgroup-manager=cgroupfs --events-backend=none "$@"
        """;

    private Host Server => Hosts[0];

    [Fact]
    public async Task BuildOfAnotherJob_IsKnown_AndAForeignImageIsRebuiltOnRequest()
    {
        await CreateAsync("web: {build: ., restart: always}");
        await JobAsync($"git checkout -qb pr; echo pr > version; {Commit}; swarmctl compose build; git checkout -q -");

        Assert.Contains("Building web", await JobAsync(Up));
        Assert.Equal("1\n", await ServedAsync());
        Assert.DoesNotContain("Building", await JobAsync($"{Up} --build-changed"));

        await JobAsync($"echo foreign > version; docker build -t shop-web .; echo 2 > version; {Up} --build-changed");
        Assert.Equal("2\n", await ServedAsync());
        Assert.Equal("1\n", await JobAsync(Records));

        await JobAsync("echo 3 > version; swarmctl compose build --build-arg DEBUG=1");
        Assert.Contains("Building web", await JobAsync($"{Up} --build-changed"));
    }

    [Theory]
    [Trait(Tier.Trait, Tier.Extended)]
    [InlineData("false")]
    [InlineData("true")]
    public async Task PublishedImage_HasNoCommit_AndGivesWayToTheCheckout(string containerd)
    {
        await CreateAsync(
            $"web: {{build: ., image: '{Image}', restart: always}}",
            [$"--feature=containerd-snapshotter={containerd}"],
            Registry.Program);
        await using var registry = await Registry.StartAsync(Client);
        await JobAsync($"docker build -t {Image} .; docker push {Image}; docker rmi {Image}");
        var commit = (await JobAsync($"echo 2 > version; {Commit}; git rev-parse --short HEAD")).Trim();
        Assert.Contains("may not match", await JobAsync(Up));
        Assert.DoesNotContain(commit, await JobAsync("swarmctl compose history"));

        await JobAsync($"docker rmi {Image}; {Up} --build-changed");
        Assert.Equal("2\n", await ServedAsync());
        Assert.Contains(commit, await JobAsync("swarmctl compose history"));

        await JobAsync($"git clone -q . manual; echo 3 > version; {Commit}; rm -rf manual; mkdir manual");
        Assert.Contains("the submodule manual", await JobAsync("swarmctl compose build"));
        Assert.Matches("the submodule manual.*\nUsing the local image", await JobAsync($"{Up} --build-changed"));
        Assert.Contains("-dirty", await JobAsync("swarmctl compose history"));

        await JobAsync($"docker rmi {Image}; echo 4 > version; sed -i s/web:1/new/ *.yaml; swarmctl compose build");
        Assert.Equal("1\n", await JobAsync(Records));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Podman_GivesItsLocalImage_BuildsAParent_AndKeepsTheHealthCheck()
    {
        await CreateAsync($"web: {{image: '{Image}', restart: always}}", [], "podman", Registry.Program);
        await using var registry = await Registry.StartAsync(Server);
        await Server.ShellAsync($"docker build -t {Image} {Lab.Directory}/shop");
        await registry.PushAsync(Image);
        await Client.WriteAsync("registry/login/config.json", await Server.ShellAsync("cat registry/login/*.json"));
        await Client.WriteAsync("bin/docker", Podman);
        await Client.ShellAsync("chmod +x bin/docker");

        var output = await JobAsync($"echo 2 > version; docker build -t {Image} .; {Up} --with-registry-auth");
        Assert.Contains("it is newer than the registry's", output);
        Assert.Equal("2\n", await ServedAsync());

        await WriteProjectAsync("base: {build: .}, web: {build: {dockerfile: Web}, restart: always}");
        await JobAsync($"echo 3 > version; printf 'FROM shop-base\\nENV A=b' > Web; {Commit}");
        Assert.Contains("Building base", await JobAsync("swarmctl compose build web"));
        Assert.Contains("Using the local image", await JobAsync($"{Up} --build-changed web"));
        Assert.Equal("3\n", await ServedAsync());
        await Server.UntilPrintsAsync("docker ps", @"\(healthy");
    }

    private async Task CreateAsync(string services, string[]? engineFlags = null, params string[] tools)
    {
        var options = new LabOptions { Hosts = 1, ClientEngine = true, Images = [], EngineFlags = engineFlags ?? [] };
        await StartAsync(options, ["git", .. tools]);
        await WriteProjectAsync(services);
        await Client.WriteAsync($"{Lab.Directory}/shop/Dockerfile", Dockerfile);
        await Server.ShellAsync($"swarmctl login create ci --stack shop --directory {Lab.Directory}/login");
        await JobAsync($"swarmctl context create ci --use --login ../login {Server.Address}");
        await JobAsync($"git init -q; cp /bin/busybox .; echo 1 > version; {Commit}");
    }

    private Task WriteProjectAsync(string services) =>
        Client.WriteAsync($"{Lab.Directory}/shop/compose.yaml", $"services: {{{services}}}");

    private Task<string> JobAsync(string script) => Client.ShellAsync($"""
        export SWARM_CONFIG=$HOME/swarm DOCKER_CONFIG={Registry.LoginDirectory} PATH=$HOME/bin:$PATH
        HOME=$(mktemp -d -p "$HOME")
        cd {Lab.Directory}/shop; exec 2>&1 < /dev/null
        {script}
        """);

    private async Task<string> ServedAsync()
    {
        var web = Assert.Single(await Server.Engine.ContainersAsync("shop_web"));
        return await Server.ShellAsync($"docker exec {web} /busybox cat /version");
    }
}
