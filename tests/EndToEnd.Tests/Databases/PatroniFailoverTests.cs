using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>examples/patroni through faults after which every machine returns with its disk.</summary>
[Trait(Tier.Trait, Tier.Extended)]
[Collection(typeof(Exclusive))]
public sealed class PatroniFailoverTests : PatroniLabTest
{
    // In this order, no fault changes the role of a machine that is still to come.
    private static readonly string[] Roles = [Replica, SynchronousStandby, Primary];

    [Fact]
    public async Task AcknowledgedCommits_SurviveAPowerCutAndAPartitionOfEachMachine()
    {
        await StartLabAsync();
        await DeployExampleAsync();
        await RenewWithAStaleViewAsync();
        await FailEachMachineAsync("power cut", (host, _) => host.PowerOffAsync(), host => host.PowerOnAsync());
        await FailEachMachineAsync("partition", PartitionAsync, _ => Lab.Network.HealAsync());
        Assert.Empty((await Writers.QueryAsync(Swarm.Contact, "select to_regclass('cancelled')")).Lines());

        await CutAllPowerAsync();
        await UpdateAsync();
        await OutlastTheWalAsync();
    }

    /// <summary>A partition leads to this only when its end meets a short window.</summary>
    private async Task RenewWithAStaleViewAsync()
    {
        var script = Path.Combine(BuiltPrograms.Repository, "tests", "EndToEnd.Tests", "Databases", "stale_leader.py");

        var output = await ComposeAsync($"exec -T postgres python3 - etcd1:2379 < '{script}'");

        Assert.Contains("the leader is successor", output);
    }

    private async Task FailEachMachineAsync(string fault, Func<Host, string, Task> fail, Func<Host, Task> repair)
    {
        HashSet<Host> failed = [];
        foreach (var role in Roles)
        {
            var victim = await MachineOfAsync(role);
            var survivors = Machines.FindAll(host => host != victim);
            var name = $"{fault} of {victim}, the {role}";
            failed.Add(victim);
            Swarm.Contact = survivors[0];
            var start = Writers.Now;

            await fail(victim, role);
            await UntilGivenUpAsync(victim);
            await Writers.UntilWritingAsync(survivors);
            await RunAsync(Swarm.Contact, $"docker exec $(docker ps -qf name={Postgres}) patronictl list");
            await repair(victim);
            await UntilWholeAsync();

            await AssertNothingIsLostAsync(name);
            Assert.InRange(ReportGap(name, survivors, start), 0, 60);
        }

        Assert.Equal(Machines.Count, failed.Count);
    }

    /// <summary>Waits until both the swarm and Patroni go on without a machine.</summary>
    private async Task UntilGivenUpAsync(Host victim)
    {
        await Swarm.UntilNodeAsync(victim, NodeStatus.Types.State.Down);
        await Wait.UntilAsync("only a primary and its synchronous standby are left", async () =>
        {
            var roles = await RolesAsync(Swarm.Contact);
            return roles.Contains(Primary) && roles.Contains(SynchronousStandby) && !roles.Contains(Replica)
                && roles.Sum(members => members.Count()) == 2;
        });
        await UntilHealthyAsync(Proxy, 2);
    }

    private async Task PartitionAsync(Host host, string role)
    {
        await Lab.Network.PartitionAsync(host);
        if (role != Primary)
        {
            return;
        }

        // The exception that the guide names: this commit reaches no standby, and yet succeeds.
        var output = await host.InsideAsync(
            Postgres,
            "PGPASSWORD=example timeout -s INT 3 psql -h 127.0.0.1 -c 'create table cancelled ()' 2>&1 || true");
        Report(output);
        Assert.Contains("CREATE TABLE", output);
    }

    private async Task CutAllPowerAsync()
    {
        var start = Writers.Now;
        await TestLab.PowerOffAsync(Machines);
        await Task.WhenAll(Machines.Select(host => host.PowerOnAsync()));
        await Writers.UntilWritingAsync(Machines);
        await UntilWholeAsync();

        await AssertNothingIsLostAsync("power cut of all");
        ReportGap("power cut of all", Machines, start);
    }

    private async Task UpdateAsync()
    {
        var start = Writers.Now;
        await ComposeAsync("up --force-recreate db etcd postgres");
        await UntilWholeAsync();

        await AssertNothingIsLostAsync("update");
        Assert.InRange(ReportGap("update", Machines, start), 0, 60);
    }

    /// <summary>A member is away for 48 segments of WAL, of which wal_keep_size keeps 32.</summary>
    private async Task OutlastTheWalAsync()
    {
        const string Kept = "select count(*) from pg_ls_waldir() "
            + "where length(name) = 24 and name <= pg_walfile_name(pg_current_wal_lsn())";
        var victim = await MachineOfAsync(Replica);
        var member = await MemberOnAsync(victim);
        Swarm.Contact = Machines.First(host => host != victim);
        await victim.PowerOffAsync();
        await UntilGivenUpAsync(victim);
        await Writers.UntilWritingAsync([Swarm.Contact]);
        for (var i = 0; i < 48; i++)
        {
            await Writers.QueryAsync(Swarm.Contact, "insert into commits default values; select pg_switch_wal()");
        }

        await Writers.QueryAsync(Swarm.Contact, "checkpoint");
        var segments = int.Parse(await Writers.QueryAsync(Swarm.Contact, Kept), CultureInfo.InvariantCulture);
        Report($"RESULT long absence: the primary keeps {segments} segments");
        Assert.InRange(segments, 32, 34);

        await victim.PowerOnAsync();

        // Without --tail, the engine stops reading where the power cut has damaged the log.
        await victim.UntilPrintsAsync(
            $"docker logs --tail 10 $(docker ps -qf name={Postgres})", "has already been removed");
        await ComposeAsync("exec postgres patronictl list");
        await UntilHealthyAsync(Postgres, 2);
        await TryAsync(Client, "swarmctl status");
        await ComposeAsync($"exec postgres patronictl reinit db {member} --force");
        await UntilWholeAsync();
        await AssertNothingIsLostAsync("long absence");
    }
}
