using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// A SQLite file in WAL mode is bound alone. Its connection is always killed, so the commits stay in the WAL.
/// </summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class BoundSqliteTests : BackupLabTest
{
    private const string Disk = "/var/lib/notes";
    private const string Database = $"{Disk}/app.db";
    private const string Compose = "cd shop; swarmctl compose";
    private const string Up = $"{Compose} up --no-push-local --pull never";

    private static readonly LabImage Notes = new("notes")
    {
        Programs = ["busybox", "sqlite3", "sqlcipher"],
        Scripts = new Dictionary<string, string>
        {
            ["/bin/sql"] = """
                { echo "pragma key = 'sesame';"; echo .timeout 9000; cat; } | $CLIENT /app/app.db
                """,
            ["/bin/start-notes"] = """
                { echo 'pragma journal_mode = wal; create table if not exists notes(n);'
                  echo '.system touch /tmp/open'; sleep 1d; } | sql
                """,
        },
    };

    private string _client = "sqlite3";
    private string _mount = $"{Database}:/app/app.db";
    private string _setting = "";
    private int _release;

    private Host Host => Hosts[0];

    [Theory]
    [InlineData("sqlite3")]
    [InlineData("sqlcipher")]
    public async Task Rows_SurviveReleases_ARestart_AndARestore(string client)
    {
        _client = client;
        await StartNotesAsync();
        await ReleaseAsync();
        await AddRowsAsync();
        await RunAsync(Host, $"{Compose} restart");
        await AddRowsAsync();
        await EnableAsync();
        await SqlAsync("delete from notes");

        await CtlAsync("backup restore shop --force");
        await AssertRowsAsync(150);

        // The engine copies no file out of a container that binds a missing one.
        await AddRowsAsync();
        await Host.ShellAsync($"rm {Disk}/app.conf");
        await RunAsync(Host, $"{Compose} down");
        await Host.ShellAsync($"touch {Disk}/app.conf");
        await ReleaseAsync();
        await AssertRowsAsync(200);

        var run = await FailsAsync(Host, $"{Compose} run --rm -T notes true");
        Assert.Contains("bind the file's directory", run);
        Assert.Equal("app.conf\napp.db\n", await Host.ShellAsync($"ls {Disk}"));
    }

    [Fact]
    public async Task SecondServiceOnTheFile_FailsItsRelease_AndTheFirstKeepsItsRows()
    {
        await StartNotesAsync();
        await Host.WriteAsync("shop/compose.override.yaml", $$"""
            services:
              worker:
                image: notes
                command: [sqlite3, /app.db, "create table jobs(n)"]
                volumes: ["{{Database}}:/app.db"]
            """);

        Assert.Contains("with a WAL of its own", await FailsAsync(Host, Up));

        await RunAsync(Host, $"{Compose} restart notes");
        await AssertRowsAsync(50);
    }

    [Fact]
    public async Task ProgramOnTheHost_HoldsReleasesBack_UntilItClosesTheFile()
    {
        await StartNotesAsync();
        await EnableAsync();
        await OpenOnHostAsync();

        await WriteProjectAsync();
        Assert.Contains("a program on the host also has", await FailsAsync(Host, Up));
        await AssertRowsAsync(50);

        await RunAsync(Host, $"{Compose} down");
        await AssertWaitsAsync("another program has the file open");
        await CloseOnHostAsync();

        await AssertRowsAsync(50);
        await CtlAsync("backup run");
    }

    [Fact]
    public async Task JournalOfAChangedFile_IsKept_AndNothingStartsUntilTheUserDecides()
    {
        await StartNotesAsync();
        await EnableAsync();
        await OpenOnHostAsync();
        await RunAsync(Host, $"{Compose} down");
        await Host.ShellAsync($"sqlite3 {Database} 'create table other(n)'");
        await CloseOnHostAsync();

        await AssertWaitsAsync("the file has been changed");
        await Host.ShellAsync($"mv {Database}-wal.unapplied-* /var/lib/kept");

        await AssertRowsAsync(0);
    }

    [Fact]
    public async Task FullDisk_HoldsReleasesBack_AndKeepsTheContainer()
    {
        await StartNotesAsync();
        await EnableAsync();
        await Host.ShellAsync($"cat /dev/zero > {Disk}/filler || true");

        await WriteProjectAsync();
        Assert.Contains("has no room for the commits", await FailsAsync(Host, Up));

        const string Cause = "are still in container";
        await RunAsync(Host, $"{Compose} stop");
        Assert.Contains(Cause, await FailsAsync(Host, "swarmctl backup run"));

        var task = Assert.Single(await Swarm.TasksAsync("shop_notes")).Id;
        await CtlAsync("service remove shop_notes");
        await Host.UntilPrintsAsync($"swarmctl task inspect {task}", Cause);
        await TryAsync(Host, "swarmctl status");
        await Host.ShellAsync($"rm {Disk}/filler");

        await ReleaseAsync();
        await AssertRowsAsync(50);
    }

    [Fact]
    public async Task FileThatWasMovedUnderItsContainer_GetsItsJournal_BeforeItsDirectoryIsBound()
    {
        await StartNotesAsync();
        await Host.ShellAsync($"mkdir {Disk}/data; mv {Database} {Disk}/data");
        await RunAsync(Host, $"{Compose} down");

        _mount = $"{Disk}/data:/app";
        await WriteProjectAsync();
        await RunAsync(Host, $"{Up} --detach");
        await Host.UntilPrintsAsync("swarmctl status || true", "the file has been moved");
        await TryAsync(Host, "swarmctl status");
        await Host.ShellAsync($"mv {Database}-wal.unapplied-* {Disk}/data");

        await AssertRowsAsync(50);
    }

    [Theory]
    [InlineData("tmpfs: [/app]", "is in a tmpfs", false)]
    [InlineData("deploy: {labels: {swarmorleans.backup: live}}", "the mode live would leave out the WAL", true)]
    public async Task BackupThatCannotHaveTheWal_Fails(string setting, string cause, bool allowsRelease)
    {
        _setting = setting;
        await StartNotesAsync();

        Assert.Contains(cause, (await TryEnableAsync()).StandardOutput);

        await WriteProjectAsync();
        Assert.Equal(allowsRelease, (await TryAsync(Host, Up)).IsSuccess);
        await TryAsync(Host, "timeout 10 swarmctl compose -f shop/compose.yaml scale notes=2");
        await Host.UntilPrintsAsync("swarmctl service ps --all shop_notes", "also has the SQLite file");
    }

    private async Task StartNotesAsync()
    {
        await StartAsync(new LabOptions { Hosts = 1, Managers = 0, Images = [Notes] }, "restic", "sqlcipher");
        await Host.ShellAsync($"mkdir {Disk}; mount -t tmpfs -o size=8m notes {Disk}");
        await Host.ShellAsync($"touch {Database} {Disk}/app.conf");
        await Host.Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Host);
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await ReleaseAsync();
        await AddRowsAsync();
    }

    private Task WriteProjectAsync() => Host.WriteAsync("shop/compose.yaml", $$"""
        services:
          notes:
            image: notes
            restart: always
            stop_grace_period: 1s
            environment: {CLIENT: {{_client}}, RELEASE: {{++_release}}}
            command: [start-notes]
            {{_setting}}
            volumes: ["{{_mount}}", "{{Disk}}/app.conf:/etc/app.conf", "uploads:/uploads"]
        volumes:
          uploads:
        """);

    private async Task ReleaseAsync()
    {
        await WriteProjectAsync();
        await RunAsync(Host, Up);
    }

    private async Task<string> SqlAsync(string statement)
    {
        await Wait.UntilAsync("notes runs", async () => (await Host.Engine.ContainersAsync("shop_notes")).Length == 1);
        const string UntilOpen = "until [ -e /tmp/open ]; do sleep 0.1; done";
        return await Host.InsideAsync("shop_notes", $"{UntilOpen}; echo '{statement};' | sql");
    }

    private Task<string> AddRowsAsync() =>
        SqlAsync($"insert into notes values {string.Join(',', Enumerable.Range(1, 50).Select(n => $"({n})"))}");

    private async Task AssertRowsAsync(int count) =>
        Assert.Equal($"{count}\n", await SqlAsync("select count(*) from notes"));

    private async Task OpenOnHostAsync()
    {
        var reader = $"{{ echo .tables; until [ -e /var/lib/close ]; do sleep 0.1; done; }} | sqlite3 {Database}";
        await Host.StartAsync("reader", "sh", "-c", reader);
        await Host.UntilPrintsAsync($"ls {Disk}", "app.db-shm");
    }

    private Task<string> CloseOnHostAsync() => Host.ShellAsync("touch /var/lib/close");

    private async Task AssertWaitsAsync(string cause)
    {
        await RunAsync(Host, $"{Up} --detach");
        await Host.UntilPrintsAsync("swarmctl status || true", cause);
        await TryAsync(Host, "swarmctl status");
        Assert.Contains(cause, await FailsAsync(Host, "swarmctl backup run"));
        Assert.Empty(await Host.Engine.ContainersAsync("shop_notes"));
    }
}
