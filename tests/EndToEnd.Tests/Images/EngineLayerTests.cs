using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A push reads single layers from either image store, and the engine never connects to swarmctl.</summary>
public sealed class EngineLayerTests(SharedLab shared) : SharedLabTest(shared)
{
    private const string Apart = "export DOCKER_HOST=unix:///run/apart.sock;";

    [Fact]
    public async Task BothStores_ShareLayersAndDigests_WithoutAnExport()
    {
        await StartAsync();
        await Client.WriteAsync("layers/Dockerfile", """
            FROM tiny
            COPY assets /assets
            RUN busybox ln /assets /link; busybox rm -f /bin/vi; echo x > "/a b"
            VOLUME /www
            COPY version /version
            """);
        await Client.ShellAsync("cd layers; head -c 3M /dev/urandom > assets");
        var first = await BuildAndPushAsync("", "1");
        Assert.Empty(await Client.ShellAsync("docker ps -aq -f label=swarmorleans.layer-reader"));

        // Like that of Docker Desktop, this engine has a loopback interface of its own.
        var engine = await Client.StartAsync(
            "apart", "unshare", "--net", "dockerd", "--config-file=/run/lab.json", "--host=unix:///run/apart.sock",
            "--pidfile=/run/apart.pid", "--data-root=/var/lib/apart", "--exec-root=/run/apart", "--bridge=none",
            "--iptables=false", "--ip6tables=false", "--feature=containerd-snapshotter=true");
        await Client.UntilPrintsAsync($"{Apart} docker info", "io.containerd.snapshotter");
        await Client.ShellAsync($"docker save layers:1 | ({Apart} docker load)");
        var again = await Client.ShellAsync($"{Apart} swarmctl image push layers:1");
        Assert.Equal(first.Split('@')[^1], again.Split('@')[^1]);

        await Client.WriteAsync("layers/Dockerfile", "FROM layers:1\nCOPY version /version\n");
        Assert.Matches(@"sent [\d.]+ (KiB|bytes) of", await BuildAndPushAsync(Apart, "2"));
        await engine.StopAsync();
        await RunOnAsync(Hosts[2], "layers", "--image layers:2");
        var expected = await Client.ShellAsync("cat layers/assets layers/version | sha256sum");
        Assert.Equal(expected, await Hosts[2].InsideAsync("layers", "cat /link /version | sha256sum"));
    }

    [Fact]
    public async Task DockerCommand_KeepsTheUsersCertificateSettings()
    {
        await StartAsync();
        await Client.WriteAsync(
            "spy/docker", "#!/bin/sh\necho \"$SSL_CERT_FILE,${SSL_CERT_DIR-unset}\" >&2; exit 1", executable: true);

        var output = await Client.ShellFailsAsync(
            "env -u SSL_CERT_DIR SSL_CERT_FILE=/own.pem PATH=$PWD/spy:$PATH swarmctl image push tiny");

        Assert.Contains("/own.pem,unset", output, StringComparison.Ordinal);
    }

    private async Task<string> BuildAndPushAsync(string engine, string version)
    {
        await Client.WriteAsync("layers/version", version);
        await Client.ShellAsync($"{engine} DOCKER_BUILDKIT=0 docker build -t layers:{version} layers");
        var output = await Client.ShellAsync($"{engine} swarmctl image push layers:{version}");
        Assert.DoesNotContain("Exporting", output, StringComparison.Ordinal);
        return output;
    }
}
