using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Recovery from a directory: of a new backup, and of those that tests/record-backup.sh made.</summary>
public sealed class OffsiteBackupTests : BackupLabTest
{
    private const string Project = """
        services:
          db:
            image: tiny
            restart: always
            secrets: [token]
            volumes: ["data:/data", "./site.conf:/etc/site.conf:ro"]
            healthcheck: {test: "true", interval: 1s, retries: 1}
            deploy: {placement: {constraints: [node.hostname==h0]}}
        secrets:
          token: {file: ./token}
        volumes:
          data:
        """;

    public static TheoryData<string> RecordedTargets =>
        [.. new DirectoryInfo(States).GetFiles("backup-*.tar.gz").Select(file => file.Name)];

    private static string States => Path.Combine(AppContext.BaseDirectory, "States");

    [Theory]
    [MemberData(nameof(RecordedTargets))]
    public async Task TargetOfAnEarlierRelease_IsRecovered_AndTakesNewBackups(string archive)
    {
        await StartAsync(new LabOptions { Hosts = 1, Managers = 0 }, "restic");
        var host = Hosts[0];
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await host.RunAsync("tar", "-C", Target, "-xzf", Path.Combine(States, archive));
        await File.WriteAllTextAsync(PasswordFile, Password, TestContext.Current.CancellationToken);

        Assert.Matches("shop_data loses what was written since 20", await RecoverAsync(host));

        await Wait.UntilAsync("db runs", async () => (await host.Engine.ContainersAsync("shop_db")).Length == 1);
        Assert.Equal("Ada\nhunter2", await host.InsideAsync("shop_db", "cat /data/rows /run/secrets/token"));
        Assert.Equal("70 640\n", await host.InsideAsync("shop_db", "stat -c '%u %a' /data/rows"));
        Assert.Contains("notes", await CtlAsync("image ls"));
        Assert.Equal(2, await NumberAsync(host, "find /var/lib/swarmd -path '*/blobs/*' -type f | wc -l"));

        await Wait.UntilAsync("the recovery is done", async () => !(await ListAsync()).IsRecovering);
        await UntilIdleAsync();
        await host.InsideAsync("shop_db", "echo Grace >> /data/rows");
        await CtlAsync("backup run shop_data");
        var restored = await RestoreAsync("shop_data", (await LastGoodAsync("shop_data")).Snapshot.Id);
        Assert.Equal("Ada\nGrace\n", await host.ShellAsync($"cat {restored}/rows"));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Recovery_GoesOnPastAnUnreadableSnapshot_AndDamagedImages()
    {
        await StartAsync(new LabOptions { Hosts = 1, Managers = 0, Engines = false }, "restic");
        var host = Hosts[0];
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await host.RunAsync("tar", "-C", Target, "-xzf", Path.Combine(States, "backup-4.tar.gz"));
        await File.WriteAllTextAsync(PasswordFile, Password, TestContext.Current.CancellationToken);
        await host.ShellAsync($"cd {Target}; : > state/snapshots/{new string('a', 64)}");
        await host.ShellAsync($"printf damage | dd conv=notrunc of=$(echo {Target}/images/data/8e/*)");

        var output = await RunAsync(host, RecoverCommand(host));

        Assert.Contains("cannot be read, and may be newer: aaaaaaaa", output);
        Assert.Contains("the backup lacks layers of image notes", output);
    }

    [Fact]
    public async Task Project_IsBackedUpWithoutARestart_AndRecoveredOnAnotherMachine()
    {
        await StartAsync(new LabOptions { Hosts = 2, Managers = 0 }, "restic");
        var lost = Hosts[0];
        var spare = Hosts[1];
        await lost.Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(lost);
        await lost.WriteAsync("shop/token", "hunter2");
        await lost.WriteAsync("shop/site.conf", "key=1");
        await CtlAsync("compose -p shop env set KEY=sesame");
        await DeployAsync(Project);
        var task = Assert.Single(await Swarm.UntilRunningAsync("shop_db"));
        await lost.InsideAsync("shop_db", "echo Ada > /data/rows");
        var container = Assert.Single(await lost.Engine.ContainersAsync("shop_db"));
        var startedAt = await lost.Engine.InspectAsync(container, "{{.State.StartedAt}}");

        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await EnableAsync();

        Assert.Contains("shop_data", await CtlAsync("backup ls"));
        Assert.Equal(BackupMode.Pause, (await LastGoodAsync("shop_data")).Snapshot.Mode);

        // The engine reports a container as unhealthy from its pause until its next check.
        await lost.UntilPrintsAsync($"docker inspect --format '{{{{.State.Health.Status}}}}' {container}", "^healthy");
        await UntilIdleAsync();
        Assert.Equal(task.Id, Assert.Single(await Swarm.RunningAsync("shop_db")).Id);
        Assert.Equal(startedAt, await lost.Engine.InspectAsync(container, "{{.State.StartedAt}}"));

        await lost.PowerOffAsync();
        Assert.Contains("swarmd join --token SWMTKN-", await RecoverAsync(spare));

        await Wait.UntilAsync("db runs", async () => (await spare.Engine.ContainersAsync("shop_db")).Length == 1);
        Assert.Equal("Ada\nhunter2", await spare.InsideAsync("shop_db", "cat /data/rows /run/secrets/token"));
        Assert.Equal("key=1", await spare.InsideAsync("shop_db", "cat /etc/site.conf"));
        Assert.Contains("KEY=\"sesame\"", await CtlAsync("compose -p shop env ls --show-values"));
        Assert.Equal(spare.Name, Assert.Single(await Swarm.NodesAsync()).Description.Hostname);
        await Wait.UntilAsync("the recovery is done", async () => !(await ListAsync()).IsRecovering);
        await CtlAsync("backup ls");
    }
}
