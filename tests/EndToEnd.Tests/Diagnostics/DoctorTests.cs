using System.Formats.Tar;
using System.IO.Compression;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class DoctorTests : LabTest
{
    private Host Leader => Hosts[0];

    private Host Follower => Hosts[1];

    private Host Worker => Hosts[2];

    [Fact]
    public async Task Doctor_FindsAnotherMtu_ASlowDisk_AndAClosedPort()
    {
        await StartAsync(
            new LabOptions { Managers = 2, Engines = false, SwarmdFlags = ["--election-timeout", "5000"] },
            "pgrep",
            "strace");
        var archive = await SupportAsync();
        Assert.Contains("h1", archive["cluster-status.txt"]);
        Assert.Contains("web", archive["service-ls.txt"]);
        Assert.Contains("Certificate expiry", archive["doctor.txt"]);
        Assert.All(archive, file => Assert.DoesNotMatch("hunter2|SWMTKN|PRIVATE", file.Value));

        // Times depend on this machine; nothing else does.
        var healthy = await Swarm.TryCtlAsync("doctor");
        Assert.DoesNotContain("MTU 1", healthy.StandardOutput);
        Assert.DoesNotMatch("unreachable from|cannot reach", healthy.StandardOutput);

        await Follower.ShellAsync("ip link set eth0 mtu 1400");
        var tracers = await Task.WhenAll(SlowDownAsync(Follower), SlowDownAsync(Worker));
        await UntilFoundAsync(
            "h1: slow disk: fsync takes",
            "h2: slow disk: fsync takes",
            "h1: network interface has MTU 1400, but h0 has 1500");
        await Task.WhenAll(tracers.Select(tracer => tracer.StopAsync()));

        await Worker.ShellAsync($"ip route add blackhole {Follower.Address}/32");
        await UntilFoundAsync("h2: cannot reach manager h1 at");
        await Leader.ShellAsync($"ip route add blackhole {Follower.Address}/32");
        await UntilFoundAsync("h1: unreachable from h0 at");
    }

    private static Task<HostProcess> SlowDownAsync(Host host) => host.StartAsync(
        "strace",
        "bash",
        "-c",
        "exec strace -f -qq -o /dev/null -e trace=fsync -e inject=fsync:delay_exit=400000 -p $(pgrep -ox swarmd)");

    private Task UntilFoundAsync(params string[] findings) => Wait.UntilAsync(string.Join(", ", findings), async () =>
    {
        var result = await Swarm.TryCtlAsync("doctor");
        return result.ExitCode == 1 && findings.All(result.StandardOutput.Contains);
    });

    // The files of the archive that users send to others, with a service that knows a password in three ways.
    private async Task<Dictionary<string, string>> SupportAsync()
    {
        await Leader.ShellAsync("printf hunter2 | swarmctl secret create password");
        await Leader.ShellAsync(
            "swarmctl service create --name web --env PASSWORD=hunter2 --secret password --label password=hunter2 " +
            "--image none --command sleep --args 1000");
        await Swarm.CtlAsync("support", "support.tar.gz");
        var file = File.OpenRead(Leader.PathOf("support.tar.gz"));
        await using var archive = new TarReader(new GZipStream(file, CompressionMode.Decompress));
        var files = new Dictionary<string, string>();
        while (await archive.GetNextEntryAsync(copyData: true) is { } entry)
        {
            files.Add(Path.GetFileName(entry.Name), await new StreamReader(entry.DataStream!).ReadToEndAsync());
        }

        return files;
    }
}
