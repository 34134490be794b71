using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The lab's faults are real: a test that survives one has survived something.</summary>
public sealed class LabTests : LabTest
{
    private static readonly LabOptions Bare = new() { Hosts = 2, Managers = 0, Engines = false, DiskMegabytes = 64 };

    [Fact]
    public async Task PowerCut_EndsProcesses_AndKeepsOnlyFlushedData()
    {
        await StartAsync(Bare);
        var host = Hosts[0];
        var process = await host.StartAsync("sleeper", "sleep", "1000");
        await host.RunAsync("sh", "-c", "echo kept > flushed; sync -f flushed; touch /run/marker; echo lost > cached");

        await host.PowerOffAsync();
        await host.PowerOnAsync();

        Assert.False(process.IsRunning);
        Assert.False(File.Exists(host.PathOf("/run/marker")));
        Assert.Equal("kept\n", await host.RunAsync("cat", "flushed"));
        Assert.Equal("", (await host.TryAsync("cat", "cached")).StandardOutput);
    }

    [Fact]
    public async Task FullDisk_RefusesWrites_UntilItIsFreed()
    {
        await StartAsync(Bare);
        string[] write = ["if=/dev/zero", "of=file", "bs=1M", "count=1", "conv=fsync"];

        Hosts[0].Disk.Fill();
        Assert.Contains("No space left", (await Hosts[0].TryAsync("dd", write)).StandardError);
        await Hosts[1].RunAsync("dd", write);

        Hosts[0].Disk.Free();
        await Hosts[0].RunAsync("dd", write);
    }

    [Fact]
    public async Task Partition_LastsThroughAReboot_AndSparesTheClient()
    {
        await StartAsync(Bare, "busybox");
        await Lab.Network.PartitionAsync(Hosts[0]);
        await Hosts[0].PowerOffAsync();
        await Hosts[0].PowerOnAsync();

        await Wait.UntilAsync("the client reaches h0", () => ReachesAsync(Client, Hosts[0]));
        Assert.False(await ReachesAsync(Hosts[1], Hosts[0]));

        await Lab.Network.HealAsync();
        await Wait.UntilAsync("h1 reaches h0", () => ReachesAsync(Hosts[1], Hosts[0]));
    }

    [Fact]
    public async Task BareLab_PowersAHostOffAndOn_AndEndsWithItsScript()
    {
        var missing = new LabOptions().FindMissing();
        Assert.SkipWhen(missing is not null, missing ?? "");
        var name = $"bare{Environment.ProcessId}";
        const string Script = """
            lab() { "$0" "$1" --name "$name" "${@:2}"; }
            start() { lab exec h0 -- sh -c 'setsid sleep 1000 > /dev/null 2>&1 & echo $!'; }
            name=$1
            lab up --bare --hosts 1 --until-exit $$ > /dev/null
            first=$(start)
            lab power off h0
            if [ -e "/proc/$first/exe" ]; then exit 1; fi
            lab power on h0
            ip -n "swarm-lab-$name-0" link show eth0 > /dev/null
            start
            """;

        var sleeper = (await Tools.RunAsync("bash", "-ec", Script, BuiltPrograms.Find("Lab", "lab"), name)).Trim();

        await Wait.UntilAsync("the lab is gone", () => !Directory.Exists($"{Path.GetTempPath()}swarm-lab-{name}"));
        Assert.False(Directory.Exists($"/proc/{sleeper}/root/run"));
        Assert.DoesNotContain(name, await Tools.RunAsync("ip", "netns"));
    }

    [Fact]
    public async Task KilledOwner_LeavesNothing()
    {
        var options = new LabOptions();
        Assert.SkipWhen(options.FindMissing() is not null, options.FindMissing() ?? "");
        var program = BuiltPrograms.Find("Lab", "lab");
        var name = $"killed{Environment.ProcessId}";
        var directory = Path.Combine(Path.GetTempPath(), $"swarm-lab-{name}");
        await Tools.RunAsync(program, "up", "--name", name, "--hosts", "1", "--managers", "0");
        string init;
        try
        {
            await Tools.RunAsync(program, "exec", "--name", name, "h0", "--", "docker", "run", "--detach", "tiny");
            init = await Tools.RunAsync("cat", $"{directory}/h0/init");
            Assert.Contains(name, await Tools.RunAsync("find", "/sys/fs/cgroup", "-maxdepth", "2"));
        }
        finally
        {
            await Tools.RunAsync("bash", "-c", $"kill -KILL $(cat {directory}/owner)");
        }

        await Wait.UntilAsync("the directory is gone", () => !Directory.Exists(directory));
        Assert.False(File.Exists($"/proc/{init}/root/run/docker.pid"));
        Assert.DoesNotContain(name, await Tools.RunAsync("find", "/sys/fs/cgroup", "-maxdepth", "2"));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Database_KeepsItsRow_ThroughEveryFault()
    {
        await StartAsync(new LabOptions { Hosts = 2, DiskMegabytes = 1024, Images = [LabImage.Postgres] });
        var host = Hosts[1];
        await Swarm.CtlAsync(
            "service", "create", "--name", "db", "--image", "postgres", "--constraint", "node.hostname==h1",
            "--publish", "5432:5432", "--mount", "type=volume,src=data,dst=/var/lib/postgresql/data");
        await Wait.UntilAsync("a row is written", async () => await QueryAsync("create table t as select 7") != "");

        await TestLab.PowerOffAsync(Hosts);
        await Task.WhenAll(Hosts.Select(each => each.PowerOnAsync()));
        await UntilRowAsync();

        await host.Engine.RestartAsync();
        await UntilRowAsync();

        await host.Swarmd.Process.FreezeAsync();
        await Swarm.UntilNodeAsync(host, NodeStatus.Types.State.Down);
        await host.Swarmd.Process.ThawAsync();
        await Swarm.UntilReadyAsync(host);

        var before = await Swarm.NodeAsync(host);
        await host.Swarmd.DeleteStateAsync();
        await Swarm.JoinAsync(host);
        Assert.NotEqual(before.Id, (await Swarm.NodeAsync(host)).Id);

        Task UntilRowAsync() => Wait.UntilAsync("the row is read", async () => await QueryAsync("table t") == "7\n");

        Task<string> QueryAsync(string sql) => Client.RunAsync(
            "/usr/lib/postgresql/15/bin/psql", "host=h0 user=postgres connect_timeout=5", "-Atc", sql);
    }

    private static async Task<bool> ReachesAsync(Host from, Host to) =>
        (await from.TryAsync("busybox", "ping", "-c", "1", "-W", "1", to.Address)).IsSuccess;
}
