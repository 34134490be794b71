using System.Globalization;
using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Ageing;

/// <summary>
/// The swarm's users. They release from the client and build previews on the first node. Every command that is not
/// killed must succeed at its first attempt.
/// </summary>
internal sealed partial class Team(TestLab lab)
{
    public const int QuotaMebibytes = 200;

    private const string Compose = "swarmctl compose -f shop/compose.yaml";
    private const string Sql = "swarmctl exec shop_db -- psql -qAtc";
    private const int ReleasesPerBackup = 4;

    private readonly Random _random = new(1);
    private readonly long _start = TimeProvider.System.GetTimestamp();

    public int Version { get; private set; }

    private Host Client => lab.Client;

    public async Task SetUpAsync()
    {
        var login = Path.Combine(lab.Directory, "login");
        await lab.Swarm.CtlAsync("login", "create", "team", "--directory", login);
        await Projects.WriteShopAsync(Client, Version, _random);

        // Without the client's copy, the nodes use their own image of the database, as one from a registry.
        await Client.ShellAsync($"""
            docker rmi postgres
            swarmctl context create team --use --login {login} {lab.Hosts[1].Address}
            """);
        await lab.Swarm.Contact.ShellAsync($"""
            swarmctl cluster update default --image-quota {QuotaMebibytes}m
            swarmctl ingress enable --acme-directory none
            """);
        await Client.ShellAsync($"{Compose} up --build --ship -m version-0; {Sql} 'create table orders (id int)'");
        await lab.Swarm.Contact.ShellAsync($"""
            echo a-long-test-password > password; mkdir {lab.Directory}/target
            swarmctl backup enable {lab.Directory}/target --password-file password --keep-last 3 --schedule @yearly
            """);
    }

    public async Task WorkAsync()
    {
        Version++;
        await Projects.WriteShopAsync(Client, Version, _random);
        await Projects.WritePreviewAsync(lab.Hosts[0], Version, _random);
        await Task.WhenAll(ReleaseAsync(), PreviewAsync(), BackUpAsync(), KillClientsAsync());
        await Client.ShellAsync($"{Sql} 'insert into orders values ({Version})'");
    }

    /// <summary>Waits until no job runs or is about to, because a restart of its engine would fail it.</summary>
    public Task UntilBetweenJobsAsync() => Wait.UntilAsync("no job runs", async () =>
        TimeProvider.System.GetUtcNow().Second is > 3 and < 35
        && (await lab.Swarm.TasksAsync("shop_dump")).All(task => task.Status.State > TaskState.Running));

    public async Task UntilWellAsync()
    {
        await lab.Swarm.UntilReadyAsync(lab.Hosts);
        await Client.UntilPrintsAsync($"{Sql} 'select 1'", "^1\n");
        await UntilServesAsync("shop", Version);
        foreach (var host in lab.Hosts)
        {
            await Wait.UntilAsync($"{host} is well", async () => await host.ShellAsync("swarmctl status") != "");
        }
    }

    public async Task RollBackToOldestAsync()
    {
        var releases = HistoryLine().Matches(await Client.ShellAsync($"{Compose} history"));
        var oldest = releases.MinBy(release => Number(release.Groups[1]))!;
        Assert.Equal(10, releases.Count);

        await Client.ShellAsync($"{Compose} rollback {oldest.Groups[1]}");

        await UntilServesAsync("shop", Number(oldest.Groups[2]));
    }

    public async Task CheckRowsAndJobsAsync()
    {
        Assert.Equal($"{Version}\n", await Client.ShellAsync($"{Sql} 'select count(*) from orders'"));
        await lab.Swarm.CtlAsync("backup", "verify");
        await UntilBetweenJobsAsync();
        var runs = (await Client.ShellAsync("swarmctl service inspect shop_dump | grep ' Run '")).Lines();
        Assert.All(runs, run => Assert.True(run.Contains("SUCCEEDED", StringComparison.Ordinal), run));

        // The set-up takes a few minutes.
        var due = (int)TimeProvider.System.GetElapsedTime(_start).TotalMinutes - 3;
        Assert.InRange(runs.Length, Math.Min(due, 100), 100);
    }

    private static int Number(Group group) => int.Parse(group.Value, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^(\d+) .* version-(\d+)", RegexOptions.Multiline)]
    private static partial Regex HistoryLine();

    private async Task ReleaseAsync()
    {
        var up = $"{Compose} up --build --ship -m version-{Version}";
        if (Version % 3 == 0)
        {
            await Client.ShellAsync($"timeout -s KILL {_random.Next(5, 60)}e-1 {up} || [ $? = 137 ]");
        }

        await Client.ShellAsync(up);
        await UntilServesAsync("shop", Version);
        Assert.DoesNotMatch("(?i)failed|rolled", await Client.ShellAsync($"{Compose} history"));
    }

    private async Task PreviewAsync()
    {
        var compose = $"swarmctl compose -f preview/compose.yaml -p pr{Version}";
        await lab.Hosts[0].ShellAsync($"{compose} up --build --ship");
        await UntilServesAsync($"pr{Version}", Version);
        await lab.Hosts[0].ShellAsync($"{compose} down -v");
    }

    private async Task BackUpAsync()
    {
        if (Version % ReleasesPerBackup == 0)
        {
            await lab.Swarm.CtlAsync("backup", "run");
        }
    }

    private Task<string[]> KillClientsAsync()
    {
        string[] commands = [$"{Compose} logs -f", "swarmctl exec shop_db -- sleep 10"];
        return Task.WhenAll(commands.Select(line => Client.ShellAsync($"timeout -s KILL 3 {line} || [ $? = 137 ]")));
    }

    private Task UntilServesAsync(string project, int version) => Task.WhenAll(lab.Hosts.Select(host =>
        Client.UntilPrintsAsync(
            $"curl -sS -m 5 -H 'Host: {project}.test' {host.Address}/{{app,public}}/version",
            $"^{version}{version}$")));
}
