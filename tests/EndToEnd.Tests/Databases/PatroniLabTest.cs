using System.Text.Json.Nodes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// examples/patroni on three managers, deployed from the client with the commands of its guide, under continuous
/// writes. The fourth host is a spare.
/// </summary>
public abstract class PatroniLabTest : BackupLabTest
{
    protected const string Primary = "leader";
    protected const string SynchronousStandby = "sync_standby";
    protected const string Replica = "replica";
    protected const string Postgres = "patroni_postgres";
    protected const string Etcd = "patroni_etcd";
    protected const string Proxy = "patroni_db";

    private static readonly string Example = Path.Combine(BuiltPrograms.Repository, "examples", "patroni");

    // Where tests/unpack-debian.sh has put the base image and the packages.
    private static readonly string Debian = Path.Combine(BuiltPrograms.Repository, "artifacts", "debian");

    /// <summary>The three hosts that have the database.</summary>
    protected List<Host> Machines { get; } = [];

    private protected Writers Writers => field ??= new Writers(Lab);

    protected static async Task<string> MemberOnAsync(Host host, string service = Postgres) =>
        (await host.InsideAsync(service, "hostname")).Trim();

    protected async Task StartLabAsync()
    {
        Assert.SkipUnless(File.Exists($"{Debian}/root.tar"), "run tests/unpack-debian.sh artifacts/debian");
        var options = new LabOptions
        {
            Hosts = 4,
            Managers = 0,
            Engines = false,
            ClientEngine = true,
            Images = [],
            DiskMegabytes = 8192,
        };
        await StartAsync(options, "busybox", "docker-init", "restic");
        Machines.AddRange(Hosts.Take(3));
        await Task.WhenAll(Hosts.Select(host => host.Engine.StartAsync()));
        await Swarm.Contact.Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Swarm.Contact);
        await Task.WhenAll(Machines.Skip(1).Select(host => Swarm.JoinAsync(host, asManager: true)));
        await PrepareClientAsync();
    }

    protected async Task DeployExampleAsync()
    {
        await ComposeAsync("up -d");
        await BootstrapAsync(index: 1);
        await ComposeAsync("up");
        await Writers.QueryAsync(Machines[0], Writers.Table);
        await UntilWholeAsync();
        await ComposeAsync("exec postgres patronictl list");
    }

    protected Task<string> ComposeAsync(string arguments) =>
        RunAsync(Client, $"cd patroni; swarmctl compose {arguments}");

    protected async Task BootstrapAsync(int index)
    {
        await ComposeAsync("exec etcd bootstrap");
        await ComposeAsync($"exec --index {index} postgres bootstrap");
    }

    /// <summary>The names of the members by role, as the member on this host sees them.</summary>
    protected static async Task<ILookup<string, string>> RolesAsync(Host host)
    {
        var cluster = JsonNode.Parse(await host.InsideAsync(Postgres, "curl -fsS -m 10 127.0.0.1:8008/cluster"))!;
        return cluster["members"]!.AsArray().ToLookup(member => $"{member!["role"]}", member => $"{member!["name"]}");
    }

    protected async Task<Host> MachineOfAsync(string role)
    {
        var member = Assert.Single((await RolesAsync(Swarm.Contact))[role]);
        var members = await Task.WhenAll(Machines.Select(host => MemberOnAsync(host)));
        return Machines[Array.IndexOf(members, member)];
    }

    /// <summary>Waits until all members are healthy, both standbys stream, and every machine writes.</summary>
    protected async Task UntilWholeAsync()
    {
        await Swarm.UntilReadyAsync(Machines);
        await UntilHealthyAsync(Etcd, 3);
        await UntilHealthyAsync(Postgres, 3);
        await UntilHealthyAsync(Proxy, 2);
        await Wait.UntilAsync("both standbys stream", IsReplicatingAsync, seconds: 300);
        await Writers.UntilWritingAsync(Machines);
    }

    protected Task UntilHealthyAsync(string service, int count) => Wait.UntilAsync(
        $"{count} tasks of {service} are healthy",
        async () => (await Swarm.RunningAsync(service)).Count(task => task.IsServing()) == count,
        seconds: 300);

    /// <summary>Compares the table with the acknowledged commits, or with those that began before a time.</summary>
    protected async Task AssertNothingIsLostAsync(string after, double before = double.MaxValue)
    {
        var acknowledged = Writers.Acknowledged().Where(commit => commit.Began < before).ToList();
        var rows = (await Writers.QueryAsync(Swarm.Contact, "table commits")).Lines().ToHashSet();
        var lost = acknowledged.Count(commit => !rows.Contains(commit.Id));
        Report($"RESULT {after}: {lost} of {acknowledged.Count} acknowledged commits are lost");
        Assert.NotEmpty(acknowledged);
        Assert.Equal(0, lost);
    }

    /// <summary>Reports and returns the longest time for which one of these hosts could not write.</summary>
    protected double ReportGap(string after, IEnumerable<Host> hosts, double since)
    {
        var gaps = hosts.Select(host => Writers.LongestGap(host, since)).ToList();
        Report($"RESULT {after}: the writers waited {string.Join(", ", gaps.Select(gap => $"{gap:F1}"))} s");
        return gaps.Max();
    }

    private async Task<bool> IsReplicatingAsync()
    {
        const string Standbys = "select sync_state from pg_stat_replication where state = 'streaming' order by 1";
        var roles = await RolesAsync(Swarm.Contact);
        return roles.Contains(Primary) && roles.Contains(SynchronousStandby) && roles.Contains(Replica)
            && (await Writers.QueryAsync(Swarm.Contact, Standbys)).Lines() is ["async", "sync"];
    }

    private async Task PrepareClientAsync()
    {
        var login = Path.Combine(Lab.Directory, "login");
        await Swarm.CtlAsync("login", "create", "operator", "--directory", login);
        await Client.RunAsync(
            "swarmctl",
            ["context", "create", "lab", "--use", "--login", login, .. Hosts.Select(host => host.Swarmd.Address)]);
        await Client.StartAsync("packages", "busybox", "httpd", "-f", "-h", $"{Debian}/packages");
        await Client.Engine.DockerAsync("import", $"{Debian}/root.tar", "debian:12-slim");
        await Client.RunAsync("cp", "-r", Example, "patroni");
        await Client.WriteAsync("patroni/.env", "DB_PASSWORD=example\n");
        await Writers.AddToAsync("patroni");
    }
}
