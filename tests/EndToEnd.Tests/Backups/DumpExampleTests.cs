using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The Compose files of the manual's page on dumps, as they are printed but for the image's tag.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class DumpExampleTests : BackupLabTest
{
    private const string MariaDb = "mariadb -N -uroot -phunter2";

    private Host Node => Hosts[0];

    [Fact]
    public async Task PostgreSql_KeepsAllDatabasesAndRoles_AndIgnoresNoError()
    {
        await DeployExampleAsync(DatabaseImages.Postgres, "postgres:15-alpine");
        await InsideAsync("""
            psql -c 'create role clerks' -c 'create user ada in role clerks' -c 'create database books owner ada'
            psql app -c "create table orders as select 'CREATE ROLE postgres;' as t" -c 'grant all on orders to clerks'
            psql -U ada books -c 'create table pages as select generate_series(1, 10000)'
            """);

        await BackUpAndRestoreAsync("psql app -c 'drop table orders' -c 'drop database books' -c 'drop role ada'");

        Assert.Equal("CREATE ROLE postgres;\n", await InsideAsync("psql -At -U ada app -c 'table orders'"));
        Assert.Equal("10000\n", await InsideAsync("psql -At -U ada books -c 'select count(*) from pages'"));

        // The row no longer passes its constraint.
        await AssertDoesNotLoadAsync("""
            psql app -c 'create function ok() returns bool return true' -c 'create table bad (n int check (ok()))' \
              -c 'insert into bad values (1)' -c 'create or replace function ok() returns bool return false'
            """);
    }

    [Fact]
    public async Task MariaDb_KeepsAllDatabasesAndRoles_AndIgnoresNoError()
    {
        Assert.SkipUnless(Directory.Exists(DatabaseImages.MariaDbDirectory), "needs tests/unpack-mariadb.sh");
        await DeployExampleAsync(DatabaseImages.MariaDb, "mariadb:10.11");
        await InsideAsync($"""
            {MariaDb} app -e "create table orders select 'tea' as t; create database books;
              create table books.pages select seq from seq_1_to_10000;
              create function books.total() returns int return (select count(*) from books.pages);
              create role clerks; grant all on app.* to clerks; grant all on books.* to clerks;
              create user ada identified by 'secret'; grant clerks to ada; set default role clerks for ada"
            """);

        await BackUpAndRestoreAsync($"{MariaDb} -e 'drop database app; drop database books; drop user ada'");

        Assert.Equal(
            "tea\t10000\n",
            await InsideAsync("mariadb -N -uada -psecret app -e 'select t, books.total() from orders'"));
        await AssertDoesNotLoadAsync($"""
            {MariaDb} app -e 'create table bad (n int check (n > 1));
              set check_constraint_checks = 0; insert into bad values (1)'
            """);
    }

    [Fact]
    public async Task ScratchTask_WritesToNothingOfTheHost_AndASilentCommandIsEnded()
    {
        await StartAsync(new LabOptions { Hosts = 1 }, "restic");
        await Node.WriteAsync("/var/lib/shared/file", "host");
        await DeployAsync("""
            services:
              db:
                image: tiny
                restart: always
                ports: ["8080:80"]
                volumes: ["db:/data", "/var/lib/shared:/writable", "/var/lib/shared:/readable:ro"]
                deploy:
                  labels:
                    swarmorleans.backup: command
                    swarmorleans.backup-command: cat /data/rows || sleep 12345
                    swarmorleans.backup-command-timeout: 5s
                    swarmorleans.backup-restore-command: cat > /loaded; until [ -e /seen ]; do sleep 0.1; done
            volumes:
              db:
            """);
        await InsideAsync("echo Ada > /data/rows");
        await EnableToDirectoryAsync();
        const string Scratch = "$(docker ps -q -f label=swarmorleans.scratch)";

        var verify = CtlAsync("backup verify --load --memory 64M shop_db");
        await Node.UntilPrintsAsync($"docker exec {Scratch} cat /loaded", "Ada");

        const string Format = "{{.HostConfig.NetworkMode}} {{.HostConfig.Memory}} {{.HostConfig.OomScoreAdj}}";
        Assert.Equal("none 67108864 1000\n", await RunAsync(Node, $"docker inspect -f '{Format}' {Scratch}"));
        Assert.Empty(await RunAsync(Node, $"docker exec {Scratch} find /data -type f"));
        await RunAsync(Node, $"docker exec {Scratch} rm /writable/file");
        Assert.Equal("host", await RunAsync(Node, "cat /var/lib/shared/file"));
        await RunAsync(Node, "mkfifo /var/lib/shared/pipe");
        Assert.Equal("file\n", await RunAsync(Node, $"docker exec {Scratch} ls /readable"));
        await TryAsync(Node, $"docker exec {Scratch} touch /seen");
        await verify;
        Assert.Equal("shop_db\n", await RunAsync(Node, "docker volume ls -q"));

        await InsideAsync("rm /data/rows");
        Assert.Contains("printed nothing for 5s", await FailsAsync(Node, "swarmctl backup run shop_db"));
        Assert.DoesNotContain("12345", await InsideAsync("ps"));
    }

    private Task<string> InsideAsync(string script) =>
        Node.InsideAsync("shop_db", $"set -e; export PGUSER=postgres\n{script}");

    private Task EnableToDirectoryAsync()
    {
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        return EnableAsync();
    }

    private async Task DeployExampleAsync(LabImage image, string official)
    {
        await StartAsync(new LabOptions { Hosts = 1, Images = [image] }, "restic");
        var path = Path.Combine(BuiltPrograms.Repository, "docs/reference/backups/database-dumps.md");
        var page = await File.ReadAllTextAsync(path, TestContext.Current.CancellationToken);
        var example = page.Split("```").Single(block => block.Contains($"image: {official}", StringComparison.Ordinal));
        await Node.WriteAsync("shop/db.password", "hunter2\n");
        await DeployAsync(example["yaml\n".Length..].Replace(official, image.Name, StringComparison.Ordinal));
        await UntilListeningAsync(Node);
    }

    private async Task BackUpAndRestoreAsync(string mistake)
    {
        await EnableToDirectoryAsync();
        Assert.Contains("only the dump's checksums", await CtlAsync("backup verify shop_db"));
        Assert.Contains("loaded the dump", await CtlAsync("backup verify --load shop_db"));
        await InsideAsync(mistake);
        await CtlAsync("volume restore shop_db --from-backup latest --force");
        await Swarm.UntilRunningAsync("shop_db");
    }

    private async Task AssertDoesNotLoadAsync(string change)
    {
        await InsideAsync(change);
        await CtlAsync("backup run shop_db");
        Assert.Contains("does not load", await FailsAsync(Node, "swarmctl backup verify --load shop_db"));
        Assert.Contains("verification failed", await CtlAsync("backup ls"));
        Assert.Empty(await Node.ShellAsync("docker ps -aq -f label=swarmorleans.scratch"));
    }
}
