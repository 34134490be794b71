using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Lab.Swarms;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>examples/patroni after machines are lost for good.</summary>
[Trait(Tier.Trait, Tier.Extended)]
[Collection(typeof(Exclusive))]
public sealed class PatroniRecoveryTests : PatroniLabTest
{
    private static readonly string[] Members = ["postgres1", "postgres2", "postgres3"];

    [Fact]
    public async Task AcknowledgedCommits_SurviveAReplacementAndARecovery()
    {
        await StartLabAsync();
        await PreloadImageAsync();
        await DeployExampleAsync();
        await ReplaceThePrimarysMachineAsync();

        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await EnableAsync();
        await RecoverWithOneDiskAsync();
        await RecoverWithoutDisksAsync();
    }

    [Fact]
    public async Task Restore_NamesItsStepsBeforehand_WhichEndWithAPrimary()
    {
        await StartLabAsync();
        await PreloadImageAsync();
        await DeployExampleAsync();
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        var backedUp = Writers.Now;
        await EnableAsync();

        var plan = (await CtlAsync("backup restore patroni --dry-run")).Lines().Select(line => line.Trim());
        var result = await FailsAsync(Swarm.Contact, "swarmctl backup restore patroni --force");
        Assert.Contains("is complete, but service patroni_postgres needs its manual step", result);
        foreach (var step in plan.Where(line => line.StartsWith("swarmctl compose", StringComparison.Ordinal)))
        {
            if (step.Contains("# Repeat", StringComparison.Ordinal))
            {
                await Client.UntilPrintsAsync($"cd patroni; {step}", @"(?s)(\| running .*){3}", seconds: 300);
            }
            else
            {
                await RunAsync(Client, $"cd patroni; {step}");
            }
        }

        await UntilWholeAsync();
        await AssertNothingIsLostAsync("restore", before: backedUp);
    }

    private static int SlotOf(string member) => member[^1] - '0';

    /// <summary>Boots a host that is off as a new machine, with only its engine and the image.</summary>
    private static async Task BootEmptyAsync(Host host)
    {
        await host.BootAsync();
        await host.ShellAsync($"rm -rf /var/lib/docker/{{containers,network,volumes}} {Swarmd.StateDirectory}");
        await host.Engine.StartAsync();
    }

    /// <summary>Copying the image through the image store and its backups would take too long.</summary>
    private async Task PreloadImageAsync()
    {
        const string Override = """
            x-preloaded: &preloaded {image: member, pull_policy: never}
            services:
              db: {<<: *preloaded, build: !reset null}
              etcd: {<<: *preloaded, build: !reset null}
              postgres: {<<: *preloaded, build: !reset null}
              writer: {<<: *preloaded, build: !reset null}
            """;
        var archive = Path.Combine(Lab.Directory, "member.tar");
        await Client.ShellAsync($"docker build -t member patroni; docker save -o {archive} member; docker rmi member");
        await Task.WhenAll(Hosts.Select(host => host.ShellAsync($"docker load -i {archive}; sync -f /var/lib")));
        await Client.WriteAsync("patroni/preloaded.yaml", Override);
        await Client.ShellAsync("echo COMPOSE_FILE=compose.yaml:compose.override.yaml:preloaded.yaml >> patroni/.env");
    }

    private async Task ReplaceThePrimarysMachineAsync()
    {
        var lost = await MachineOfAsync(Primary);
        var spare = Hosts[3];
        var postgres = await MemberOnAsync(lost);
        var etcd = await MemberOnAsync(lost, Etcd);
        Machines.Remove(lost);
        Swarm.Contact = Machines[0];
        var start = Writers.Now;
        await lost.PowerOffAsync();
        await Swarm.UntilNodeAsync(lost, NodeStatus.Types.State.Down);
        await Writers.UntilWritingAsync(Machines);
        await TryAsync(Swarm.Contact, "swarmctl status");

        await CtlAsync($"node demote {lost}");
        await Swarm.JoinAsync(spare, asManager: true);
        await Wait.UntilAsync("it is demoted", async () => (await Swarm.NodeAsync(lost)).Role == NodeRole.Worker);
        await CtlAsync($"node remove --force {lost}");
        Machines.Add(spare);
        await CtlAsync("volume ls --local");
        await CtlAsync($"volume release patroni_{etcd}");
        await CtlAsync($"volume release patroni_{postgres}");
        await UntilWholeAsync();

        await ComposeAsync("exec postgres patronictl list");
        Assert.Equal(3, (await ComposeAsync("exec etcd etcdctl member list")).Lines().Length);
        await AssertNothingIsLostAsync("replacement");
        Assert.InRange(ReportGap("replacement", Machines.Take(2), start), 0, 60);
    }

    /// <summary>The two restored copies lack the commits since the backup, and must not take over.</summary>
    private async Task RecoverWithOneDiskAsync()
    {
        await UntilWholeAsync();
        var survivor = await MachineOfAsync(Primary);
        var member = await MemberOnAsync(survivor);
        var others = Machines.FindAll(host => host != survivor);
        await TestLab.PowerOffAsync(Machines);

        await Task.WhenAll(others.Select(BootEmptyAsync));
        await survivor.BootAsync();
        await survivor.Engine.StartAsync();
        await RunAsync(survivor, $"swarmd leave --force --state-dir {Swarmd.StateDirectory}");
        await RecoverSwarmAsync(others[0]);
        await StartFromAsync(member);

        await AssertNothingIsLostAsync("recovery with one disk");
    }

    private async Task RecoverWithoutDisksAsync()
    {
        var backedUp = Writers.Now;
        await CtlAsync("backup run");
        await UntilIdleAsync();
        var member = await MemberOnAsync(await MachineOfAsync(Replica));
        await TestLab.PowerOffAsync(Machines);

        await Task.WhenAll(Machines.Select(BootEmptyAsync));
        await RecoverSwarmAsync(Machines[0]);
        await StartFromAsync(member);

        await AssertNothingIsLostAsync("recovery without disks", before: backedUp);
    }

    /// <summary>Recovers the swarm on all machines, whose members must then wait for the operator.</summary>
    private async Task RecoverSwarmAsync(Host first)
    {
        var start = Writers.Now;
        await RunAsync(first, RecoverCommand(first, nodeWait: "30m"));
        await first.Swarmd.StartAsync();
        Swarm.Contact = first;
        await Swarm.UntilReadyAsync(first);
        foreach (var host in Machines.Where(host => host != first))
        {
            await Swarm.JoinAsync(host, asManager: true);
        }

        foreach (var host in Machines)
        {
            await Wait.UntilAsync(
                $"the member on {host} waits with its data",
                async () => await host.InsideAsync(Postgres, "ls /tmp/waiting /data/postgres/PG_VERSION") != "",
                seconds: 600);
        }

        await CtlAsync("backup ls");
        await CtlAsync("volume ls --local");
        Assert.DoesNotContain(Writers.Acknowledged(), commit => commit.Began > start);
    }

    private async Task StartFromAsync(string member)
    {
        await ComposeAsync("stop postgres");
        await ComposeAsync("down -v etcd");
        await ComposeAsync("up -d");
        await BootstrapAsync(SlotOf(member));
        await Client.UntilPrintsAsync(
            "cd patroni; swarmctl compose exec postgres patronictl list", @"(?s)(\| running .*){3}", seconds: 300);
        var others = string.Join(' ', Members.Where(other => other != member));
        await ComposeAsync($"exec postgres patronictl reinit db {others} --force");
        await ComposeAsync("up");
        await UntilWholeAsync();

        await ComposeAsync("exec postgres patronictl list");

        // A backup fails while the members wait, and status says so until the next one.
        await CtlAsync("backup run");
        await CtlAsync("status");
        Assert.Equal(member, await MemberOnAsync(await MachineOfAsync(Primary)));
    }
}
