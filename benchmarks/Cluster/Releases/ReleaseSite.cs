using System.Text.Json.Nodes;
using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Releases;

/// <summary>A laptop with a site, a machine with SwarmOrleans, and one with swarm mode and a registry.</summary>
internal sealed class ReleaseSite(TestLab lab, string swarmd) : IDisposable
{
    private readonly HttpClient _browser = new(lab.Client.CreateHttpHandler()) { Timeout = TimeSpan.FromSeconds(1) };
    private readonly HttpClient _engine = new(UnixSocketHandler.To(lab.Hosts[1].PathOf("/run/docker.sock")));
    private readonly string _swarmctl = BuiltPrograms.SwarmctlOf(swarmd);

    private Host Ours => lab.Hosts[0];

    private Host Theirs => lab.Hosts[1];

    public async Task SetUpAsync(bool isContainerd, int baseMebibytes)
    {
        await Ours.StartAsync(
            "manager", swarmd, "--state-dir=/var/lib/swarmd", "--listen-control-api=/run/swarmd.sock",
            "--executor=docker", $"--advertise-remote-api={Ours.Address}:4242");
        if (isContainerd)
        {
            lab.Client.Engine.Flags.Add("--feature=containerd-snapshotter=true");
            await Buildx.InstallAsync(lab.Client);
        }

        await lab.Client.Engine.StartAsync();
        await lab.Client.Engine.ImportAsync(LabImage.Tiny);
        await WriteProjectAsync(baseMebibytes);
        await Wait.UntilAsync(
            "the node is ready",
            async () => (await Ours.RunAsync(_swarmctl, "node", "ls")).Contains(" READY ", StringComparison.Ordinal));
        await ShellAsync(Ours, $"{_swarmctl} ingress enable --acme-directory none");
        await ShellAsync(Ours, $"{_swarmctl} login create dev --directory {lab.Directory}/dev");
        await ShellAsync(lab.Client, $"{_swarmctl} context create prod --use --login {lab.Directory}/dev h0");
        await ShellAsync(Theirs, $"docker swarm init --advertise-addr {Theirs.Address}");

        // Engines allow plain HTTP only on loopback, so both machines serve the same directory there.
        foreach (var host in new[] { lab.Client, Theirs })
        {
            await host.WriteAsync("registry.yml", $$"""
                version: 0.1
                storage: {filesystem: {rootdirectory: {{lab.Directory}}/registry} }
                http: {addr: "{{Registry.Address}}"}
                """);
            await host.StartAsync("registry", Registry.Program, "serve", "registry.yml");
        }
    }

    public Task ChangeAsync(string version) => lab.Client.WriteAsync("shop/index.html", version);

    public async Task ReleaseAsync(bool isOurs, string version)
    {
        if (isOurs)
        {
            await ShellAsync(lab.Client, $"cd shop; {_swarmctl} compose up --build");
            return;
        }

        var image = $"{Registry.Address}/web:{version}";
        await ShellAsync(lab.Client, $"docker build -t {image} shop; docker push {image}");
        await ShellAsync(Theirs, $"IMAGE={image} docker stack deploy --detach=false -c stack.yaml shop");
    }

    public async Task<bool> ServesAsync(bool isOurs, string version)
    {
        if ((isOurs ? Ours.Address : await FindNewestContainerAsync()) is not { } address)
        {
            return false;
        }

        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{address}/");
            request.Headers.Host = "shop.test";
            using var response = await _browser.SendAsync(request);
            return await response.Content.ReadAsStringAsync() == version;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        _browser.Dispose();
        _engine.Dispose();
    }

    // Gigabytes take longer than the lab allows a command.
    private static async Task ShellAsync(Host host, string script)
    {
        var command = host.Command("bash", "-ec", script).WithValidation(CommandResultValidation.ZeroExitCode);
        await command.ExecuteBufferedAsync();
    }

    // Swarm mode's load balancer needs IPVS, so its page is read at the container's own port.
    private async Task<string?> FindNewestContainerAsync()
    {
        var containers = JsonNode.Parse(await _engine.GetStringAsync(new Uri("http://docker/containers/json")));
        var port = containers!.AsArray().FirstOrDefault()?["Ports"]?.AsArray().FirstOrDefault()?["PublicPort"];
        return port is null ? null : $"{Theirs.Address}:{port}";
    }

    private async Task WriteProjectAsync(int baseMebibytes)
    {
        await lab.Client.WriteAsync("base/Dockerfile", "FROM tiny\nCOPY data /data\n");
        await ShellAsync(lab.Client, $"""
            head -c {baseMebibytes}M /dev/urandom > base/data
            docker build -t base base
            rm base/data
            """);
        await lab.Client.WriteAsync("shop/Dockerfile", """
            FROM base
            STOPSIGNAL SIGKILL
            CMD ["httpd", "-f", "-h", "/site"]
            COPY index.html /site/
            """);
        await lab.Client.WriteAsync("shop/compose.yaml", """
            services:
              web:
                build: .
                restart: always
                deploy: {labels: {swarmorleans.route: "shop.test:80,plain-http"}, update_config: {monitor: 1s}}
            """);
        await Theirs.WriteAsync("stack.yaml", """
            version: "3.8"
            services:
              web:
                image: $IMAGE
                ports: [{target: 80, mode: host}]
                deploy: {endpoint_mode: dnsrr, update_config: {order: start-first, monitor: 1s}}
            """);
    }
}
