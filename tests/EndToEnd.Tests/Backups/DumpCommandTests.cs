using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Own commands and the preset for a PostgreSQL that has no health check, and initializes slowly.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class DumpCommandTests : BackupLabTest
{
    private const string Piped = """
        swarmorleans.backup: db=command, swarmorleans.backup-command: pg_dump | gzip,
                  swarmorleans.backup-restore-command: gunzip | psql -v ON_ERROR_STOP=1
        """;

    private static readonly LabImage Image = DatabaseImages.Postgres with
    {
        Programs = [.. DatabaseImages.Postgres.Programs, "dash"],
        Scripts = new Dictionary<string, string>(DatabaseImages.Postgres.Scripts)
        {
            ["/docker-entrypoint-initdb.d/slow.sh"] = "sleep 8",
        },
    };

    private Host Node => Hosts[0];

    [Fact]
    public async Task Pipeline_FailsWithItsFirstCommand_AndTheRestoreWaitsForTheServer()
    {
        await StartAsync(new LabOptions { Hosts = 1, Images = [Image] }, "restic");
        await BackUpAsync(Piped, "--keep-last 1 --keep-daily 0 --keep-weekly 0 --keep-monthly 0");
        var full = (await LastGoodAsync("shop_db")).Snapshot.Id;

        await InsideAsync("psql -c 'delete from orders'");
        await CtlAsync("backup run shop_db");
        await CtlAsync("backup run shop_db");
        Assert.Contains("has shrunk", await CtlAsync("backup run shop_db"));
        Assert.Equal(3, (await SnapshotsAsync("shop_db")).Count);

        await InsideAsync("ln -sf dash /bin/sh; rm /bin/pg_dump");
        Assert.Contains("status 127", await FailsAsync(Node, "swarmctl backup run shop_db"));
        await AssertRestoresAsync(full);
    }

    [Fact]
    public async Task Trial_HasABoundFile_AndThePresetRestoresUnderAConnectedClient()
    {
        await StartAsync(new LabOptions { Hosts = 1, Images = [Image] }, "restic");
        await Node.WriteAsync("/var/lib/password", "secret");
        await BackUpAsync("swarmorleans.backup: postgres", bindsPassword: true);

        var tried = (await UntilTriedAsync("shop_db")).RestoredAt;
        Assert.NotNull(tried);

        await CtlAsync(
            "service create --name client --image postgres --pull-policy never --network shop_default "
            + "--env PGPASSWORD=secret --command sh --args -c "
            + """--args 'while sleep 0.1; do psql -h shop_db -U postgres -c "select pg_sleep(999)"; done'""");
        await AssertRestoresAsync("latest");
        await Wait.UntilAsync(
            "the restore is noted", async () => (await BackupOfAsync("shop_db")).Status.RestoredAt > tried);
    }

    [Fact]
    public async Task Preset_Fails_OnAnotherMount_AndWithADatabaseThatItCannotRead()
    {
        await StartAsync(new LabOptions { Hosts = 1, Images = [Image] }, "restic");
        await DeployAsync(Project("swarmorleans.backup: 'off,files=postgres'"));
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;

        var result = await TryEnableAsync();

        Assert.False(result.IsSuccess);
        Assert.Contains("has its data in the mount at /var/lib/postgresql/data", result.StandardOutput);

        await DeployAsync(Project("swarmorleans.backup: postgres"));
        await CtlAsync("backup run shop_db");
        await InsideAsync("psql -c 'create database archive allow_connections false'");
        Assert.Contains("would leave out archive;", await FailsAsync(Node, "swarmctl backup run shop_db"));
    }

    [Fact]
    public async Task EarlierRelease_HasItsFilesAndDumpsRestored()
    {
        var release = Environment.GetEnvironmentVariable("OLD_SWARMD");
        Assert.SkipWhen(release is null, "needs OLD_SWARMD of that release");
        await StartAsync(new LabOptions { Hosts = 1, Managers = 0, Images = [Image] }, "restic");
        var present = Node.Swarmd.Program;
        Node.Swarmd.Program = release!;
        await Node.Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Node);
        await BackUpAsync(Piped);
        var piped = (await LastGoodAsync("shop_db")).Snapshot.Id;
        await DeployAsync(Project(Piped.Replace("pg_dump | gzip", "pg_dumpall --clean --if-exists")));
        await CtlAsync("backup run shop_db");
        await UntilIdleAsync();

        await Node.Swarmd.Process.StopAsync();
        Node.Swarmd.Program = present;
        await Node.Swarmd.StartAsync();
        await Wait.UntilAsync(
            "the new agent has registered",
            async () => (await Swarm.NodesAsync()).Single().Description.ProtocolLevel == ProtocolLevels.Current);

        await AssertRestoresAsync(piped);
        await DeployAsync(Project("swarmorleans.backup: postgres"));
        var refusal = await FailsAsync(Node, $"swarmctl volume restore shop_db --from-backup {piped} --force");
        Assert.Contains("if another command has made it", refusal);
        await AssertRestoresAsync("latest");
        await InsideAsync("rm /files/names");
        await CtlAsync("volume restore shop_files --from-backup latest --force");
        Assert.Equal("Ada\n", await InsideAsync("cat /files/names"));
    }

    private static string Project(string labels, bool bindsPassword = false) => $$"""
        services:
          db:
            image: postgres
            restart: unless-stopped
            environment: {PGUSER: postgres, POSTGRES_PASSWORD{{(bindsPassword ? "_FILE: /password" : ": secret")}} }
            volumes:
              - db:/var/lib/postgresql/data
              - files:/files
              {{(bindsPassword ? "- /var/lib/password:/password:ro" : "")}}
            deploy:
              labels: { {{labels}} }
        volumes:
          db:
          files:
        """;

    private Task<string> InsideAsync(string script) => Node.InsideAsync("shop_db", script);

    private async Task BackUpAsync(string labels, string flags = "", bool bindsPassword = false)
    {
        await DeployAsync(Project(labels, bindsPassword));
        await UntilListeningAsync(Node);
        await InsideAsync("echo Ada > /files/names; psql -c 'create table orders as select generate_series(1, 9999)'");
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await EnableAsync(flags);
    }

    private async Task AssertRestoresAsync(string snapshot)
    {
        await UntilListeningAsync(Node);
        await InsideAsync("psql -c 'drop table orders'");
        await CtlAsync($"volume restore shop_db --from-backup {snapshot} --force");
        Assert.Equal("9999\n", await InsideAsync("psql -Atc 'select count(*) from orders'"));
    }
}
