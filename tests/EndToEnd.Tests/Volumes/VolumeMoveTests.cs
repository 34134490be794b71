using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class VolumeMoveTests(SharedLab shared) : SharedLabTest(shared)
{
    private const string Data = "/var/lib/docker/volumes/files/_data";

    private const string Fill =
        "cd /d; seq 99999 > a; ln a b; ln -s /etc/passwd c; mkfifo d; truncate -s 64M e; " +
        "chown 70:71 . a; chmod 2750 . a";

    [Fact]
    public async Task MoveBackupAndRestore_KeepEveryFileAsItIs()
    {
        await StartAsync();
        await Hosts[1].ShellAsync($"docker run --rm --network none -v files:/d tiny sh -c '{Fill}'");
        var before = await FingerprintAsync(Hosts[1]);
        await Wait.UntilAsync("h1 reports the volume", async () => await CopiesAsync() == "h1=UNCLAIMED");
        await CtlAsync(
            "service create --name keeper --mount type=volume,src=files,dst=/d --restart-condition none tiny");
        Assert.Equal(Hosts[1], await Swarm.HostOfAsync((await Swarm.UntilRunningAsync("keeper")).Single()));

        await CtlAsync("volume move files --to h2");
        Assert.Single(await Hosts[2].Engine.ContainersAsync("keeper"));
        Assert.Equal("h1=STALE h2=CLAIMED", await CopiesAsync());
        Assert.Equal(before, await FingerprintAsync(Hosts[2]));
        Assert.StartsWith("0\t", await Hosts[2].ShellAsync($"du -k {Data}/e"));
        Assert.Contains("is not empty", await Client.ShellFailsAsync("swarmctl volume move files --to h1"));

        await CtlAsync("volume backup files files.tgz");
        var truncated = "head -c -4 files.tgz | swarmctl volume restore files - --force";
        Assert.Contains("truncated", await Client.ShellFailsAsync(truncated));
        await CtlAsync("volume restore files files.tgz --node h0");
        Assert.Single(await Hosts[0].Engine.ContainersAsync("keeper"));
        Assert.Equal(before, await FingerprintAsync(Hosts[0]));

        await Hosts[0].ShellAsync($"echo later > {Data}/later");
        var later = await FingerprintAsync(Hosts[0]);
        await CtlAsync("volume restore files files.tgz --force");
        Assert.Equal(before, await FingerprintAsync(Hosts[0]));
        await CtlAsync("backup undo files");
        Assert.Equal(later, await FingerprintAsync(Hosts[0]));
        await CtlAsync("backup discard files");

        Assert.Contains("in use by keeper.1", await Client.ShellFailsAsync("swarmctl volume rm files --node h0"));
        await CtlAsync("volume rm files --node h1");
        await CtlAsync("volume rm files --node h2");
        Assert.Equal("h0=CLAIMED", await CopiesAsync());
        Assert.Empty(await Hosts[1].ShellAsync("docker volume ls -qf name=^files$"));
    }

    // Names, content, owners, modes, times, links and extended attributes.
    private static Task<string> FingerprintAsync(Host host) => host.ShellAsync(
        $"tar -C {Data} -c --sort=name --numeric-owner --xattrs --xattrs-include='*' " +
        "--pax-option=exthdr.name=x,exthdr.mtime=0,delete=atime,delete=ctime . | cksum");

    private async Task<string> CopiesAsync() =>
        (await CtlAsync("""volume ls --local | awk '$1 == "files" { print $2 "=" $3 }' | xargs""")).Trim();
}
