using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using CliWrap.Buffered;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

[Collection(typeof(Exclusive))]
public sealed class DoctorTests
{
    [Fact]
    public async Task Doctor_FindsAnotherMtu_ASlowDisk_AndAClosedPort()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root makes network namespaces");
        await using var network = await NetworkSwitch.CreateAsync(3);
        await using var swarm = new TestSwarm { Network = network.NameOf(0), ArgumentsOf = _ => ["--election-timeout", "3000"] };
        var first = await swarm.StartFirstAsync("m1", $"{NetworkSwitch.AddressOf(0)}:4242");
        var (worker, token) = await swarm.TokensAsync();
        swarm.Network = network.NameOf(1);
        swarm.Join("m2", first, token, $"{NetworkSwitch.AddressOf(1)}:4242");
        swarm.Network = network.NameOf(2);
        swarm.Join("w1", first, worker, $"{NetworkSwitch.AddressOf(2)}:4242");
        await swarm.UntilAsync("all nodes", async () => TestSwarm.Count(await swarm.RunAsync("node", "ls"), " READY ") == 3);

        var archive = await SupportAsync(swarm);
        Assert.Contains("m2", archive["cluster-status.txt"], StringComparison.Ordinal);
        Assert.Contains("web", archive["service-ls.txt"], StringComparison.Ordinal);
        Assert.Contains("Certificate expiry", archive["doctor.txt"], StringComparison.Ordinal);
        Assert.All(archive, file => Assert.DoesNotMatch("hunter2|SWMTKN|PRIVATE", file.Value));

        // Times depend on this machine; nothing else does.
        var healthy = await swarm.TryAsync("doctor");
        Assert.DoesNotContain("MTU 1", healthy.StandardOutput, StringComparison.Ordinal);
        Assert.DoesNotMatch("unreachable from|cannot reach", healthy.StandardOutput);

        await NetworkNamespace.IpAsync($"-n {network.NameOf(1)} link set eth0 mtu 1400");
        using var slowness = NodeProcess.Start(
            "strace", "-f", "-qq", "-o", "/dev/null", "-e", "trace=fsync", "-e", "inject=fsync:delay_exit=400000", "-p", IdOf(swarm["m2"]), "-p", IdOf(swarm["w1"]));
        var sick = await UntilFoundAsync(swarm, "m2: slow disk: fsync takes", "w1: slow disk: fsync takes");
        slowness.Signal(2);
        await slowness.WaitAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(1, sick.ExitCode);
        Assert.Contains("m2: network interface has MTU 1400, but m1 has 1500", sick.StandardOutput, StringComparison.Ordinal);

        await NetworkNamespace.IpAsync($"-n {network.NameOf(2)} route add blackhole {NetworkSwitch.AddressOf(1)}/32");
        await UntilFoundAsync(swarm, "w1: cannot reach manager m2 at");
        await NetworkNamespace.IpAsync($"-n {network.NameOf(0)} route add blackhole {NetworkSwitch.AddressOf(1)}/32");
        await UntilFoundAsync(swarm, "m2: unreachable from m1 at");
    }

    private static string IdOf(NodeProcess process) => process.Id.ToString(CultureInfo.InvariantCulture);

    private static async Task<BufferedCommandResult> UntilFoundAsync(TestSwarm swarm, params string[] findings)
    {
        BufferedCommandResult? found = null;
        await swarm.UntilAsync(string.Join(", ", findings), async () =>
        {
            found = await swarm.TryAsync("doctor");
            return findings.All(f => found.StandardOutput.Contains(f, StringComparison.Ordinal));
        });
        return found!;
    }

    // The files of the archive that users send to others, with a service that knows a password in three ways.
    private static async Task<Dictionary<string, string>> SupportAsync(TestSwarm swarm)
    {
        await swarm.TryWithInputAsync("hunter2", "secret", "create", "password");
        await swarm.DoAsync(
            "service", "create", "--name", "web", "--image", "none", "--env", "PASSWORD=hunter2", "--secret", "password", "--command", "sleep", "--args", "1000",
            "--label", "password=hunter2");
        var path = Path.Combine(swarm.DirectoryOf("m1"), "support.tar.gz");
        await swarm.DoAsync("support", path);
        await using var archive = new TarReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        var files = new Dictionary<string, string>();
        while (await archive.GetNextEntryAsync(copyData: true) is { } entry)
        {
            files.Add(Path.GetFileName(entry.Name), await new StreamReader(entry.DataStream!).ReadToEndAsync());
        }

        return files;
    }
}
