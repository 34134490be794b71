using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// The project staging is filled from the backups of the project shop. In each, the administrator and the account
/// "app", which an init script creates, have passwords that end with the project's name.
/// </summary>
public sealed class StagingCopyTests : BackupLabTest
{
    private const string PostgresProject = """
        services:
          db:
            image: postgres
            environment: {POSTGRES_PASSWORD: admin-NAME, POSTGRES_DB: NAME_data}
            volumes: ["db:MOUNT", "./init.sql:/docker-entrypoint-initdb.d/init.sql:ro"]
            healthcheck: {test: pg_isready -h 127.0.0.1, interval: 500ms, start_period: 2m, start_interval: 300ms}
            deploy: {labels: {swarmorleans.backup: MODE}}
          migrate:
            image: postgres
            entrypoint: [psql, -h, db, -U, app, NAME_data, -c, "alter table visits add if not exists of_NAME int"]
            environment: {PGPASSWORD: app-NAME}
            restart: "no"
            depends_on: {db: {condition: service_healthy}}
          app:
            image: tiny
            volumes: ["./uploads:/uploads", "./.env:/settings"]
            depends_on: {migrate: {condition: service_completed_successfully}}
        volumes:
          db:
        """;

    private const string PostgresInit = """
        create role app login password 'app-NAME';
        create table visits (name text);
        alter table visits owner to app;
        """;

    private const string MySqlProject = """
        services:
          db:
            image: IMAGE
            environment: {MYSQL_ROOT_PASSWORD: admin-NAME}
            volumes: ["./db:/var/lib/mysql"]
            deploy: {labels: {swarmorleans.backup: MODE}}
        """;

    [Fact]
    public Task Postgres_GetsTheRowsAndFiles_KeepsItsPasswords_AndRunsItsMigration() => CopyPostgresAsync(15, "pause");

    [Theory]
    [InlineData(15, "postgres")]
    [InlineData(18, "pause")]
    [Trait(Tier.Trait, Tier.Extended)]
    public Task Postgres_InOtherModesAndVersions(int major, string mode) => CopyPostgresAsync(major, mode);

    [Theory]
    [InlineData("mariadb", "pause")]
    [InlineData("mariadb", "mariadb")]
    [InlineData("mysql", "pause")]
    [InlineData("mysql", "mysql")]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task MariaDbAndMySql_KeepTheirPasswords_AndAnotherDatabaseNameIsRefused(string server, string mode)
    {
        var image = server == "mysql" ? ServerImages.MySql : DatabaseImages.MariaDb;
        await StartAsync(new LabOptions { Hosts = 1, Images = [image] }, "restic");
        foreach (var name in new[] { "shop", "staging" })
        {
            await UpAsync(name, MySqlProject.Replace("IMAGE", server).Replace("MODE", mode));
            await UntilAnswersAsync(name);
            await SqlAsync(name, "root", $"admin-{name}", $"""
                drop database if exists initial; create database data; create table data.visits (name text);
                insert into data.visits values ('{name}'); create user app_{name}@localhost identified by 'app-{name}';
                grant all on data.* to app_{name}@localhost
                """);
        }

        await EnableOnDiskAsync();
        await CtlAsync("backup restore staging --backup-of shop --force");

        await UntilAnswersAsync("staging");
        Assert.Equal("shop\n", await SqlAsync("staging", "app_staging", "app-staging", "select * from data.visits"));
        await Assert.ThrowsAnyAsync<Exception>(() => SqlAsync("staging", "root", "admin-shop", "select 1"));

        await SqlAsync("staging", "root", "admin-staging", "drop database data; create database other");
        var refusal = await FailsAsync(Hosts[0], "swarmctl backup restore staging --backup-of shop --force");
        Assert.Contains("Unknown database 'other'", refusal);
        await UntilAnswersAsync("staging");
        Assert.Equal("other\n", await SqlAsync("staging", "root", "admin-staging", "show databases like 'other'"));

        Task<string> SqlAsync(string project, string user, string password, string sql) =>
            Hosts[0].InsideAsync($"{project}_db", $"MYSQL_PWD={password} {server} -N -u {user} -e \"{sql}\"");

        Task UntilAnswersAsync(string project) => Hosts[0].UntilPrintsAsync(
            $"docker exec -e MYSQL_PWD=admin-{project} $(docker ps -qf name={project}.db) "
            + $"{server} -Ne 'select @@skip_networking'",
            "^0");
    }

    private async Task CopyPostgresAsync(int major, string mode)
    {
        var image = major == 15 ? DatabaseImages.Postgres : DatabaseImages.Postgres18;
        var mount = major == 15 ? "/var/lib/postgresql/data" : "/var/lib/postgresql";
        await StartAsync(new LabOptions { Hosts = 1, Images = [LabImage.Tiny, image] }, "restic");
        foreach (var name in new[] { "shop", "staging" })
        {
            await Hosts[0].WriteAsync($"{name}/init.sql", PostgresInit.Replace("NAME", name));
            await Hosts[0].ShellAsync($"mkdir {name}/uploads; echo SITE={name} > {name}/.env");
            await UpAsync(name, PostgresProject.Replace("MOUNT", mount).Replace("MODE", mode));
            await PsqlAsync(name, "app", $"app-{name}", $"insert into visits values ('{name}')");
            await Hosts[0].InsideAsync($"{name}_app", $"echo {name} | tee /uploads/name /uploads/.env");
        }

        await EnableOnDiskAsync();
        var output = await CtlAsync(
            "backup restore staging --backup-of shop --force || { swarmctl service logs staging_migrate; exit 1; }");

        Assert.DoesNotContain("passwords", output);
        var rows = await PsqlAsync("staging", "app", "app-staging", "select name, of_staging from visits");
        Assert.Equal("shop|\n", rows);
        Assert.Equal("1\n", await PsqlAsync("staging", "postgres", "admin-staging", "select 1"));
        await Assert.ThrowsAnyAsync<Exception>(() => PsqlAsync("staging", "app", "app-shop", "select 1"));
        var files = await Hosts[0].InsideAsync("staging_app", "cat /uploads/name /uploads/.env /settings");
        Assert.Equal("shop\nstaging\nSITE=staging\n", files);
        Assert.Equal("shop\n", await PsqlAsync("shop", "app", "app-shop", "select name from visits"));

        await CtlAsync("backup undo staging");
        Assert.Equal("staging\n", await PsqlAsync("staging", "app", "app-staging", "select name from visits"));
        Assert.Equal("staging\n", await Hosts[0].InsideAsync("staging_app", "cat /uploads/name"));
    }

    // A connection to the container's own name needs the password.
    private Task<string> PsqlAsync(string project, string user, string password, string sql) => Hosts[0].InsideAsync(
        $"{project}_db", $"PGPASSWORD={password} psql -qAt -h $(hostname) -U {user} {project}_data -c \"{sql}\"");

    private async Task UpAsync(string name, string project)
    {
        await Hosts[0].WriteAsync($"{name}/compose.yaml", project.Replace("NAME", name));
        await RunAsync(Hosts[0], $"cd {name}; swarmctl compose up --no-push-local --pull never");
    }

    private Task EnableOnDiskAsync()
    {
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        return EnableAsync();
    }
}
