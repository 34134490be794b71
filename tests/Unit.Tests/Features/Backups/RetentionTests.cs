using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class RetentionTests : BackupWorldTest
{
    private FakeRepository Data => World.At("/target/volumes/db");

    [Fact]
    public async Task DisableAndEnable_DeleteNoBackup_UnlessAFlagAsksForIt()
    {
        await BackUpTwelveTimesAsync();

        await EnableAsync();
        Assert.Equal(13, Data.Count);

        await EnableAsync("/target --keep-last 10");
        Assert.Equal(10, Data.Count);
    }

    [Fact]
    [Covers("BAK-44")]
    public async Task SecondEnable_ChangesOnlyWhatItIsGiven()
    {
        await EnableAsync(
            "/target --schedule @hourly --time-zone Asia/Tokyo --check-schedule @weekly --pause-limit 1m "
            + "--keep-daily 1 --keep-monthly 84 --bind-mounts=false --continuous");
        var first = BackupWrites.TargetIn(View).Settings;

        await EnableAsync("/target --keep-monthly 2");

        Assert.Equal(new BackupSettings(first) { KeepMonthly = 2 }, BackupWrites.TargetIn(View).Settings);
    }

    [Theory]
    [InlineData("s3:https://s3.example/first", 1)]
    [InlineData("s3:https://s3.example/other", 0)]
    public async Task StoredCredentials_StayWithTheirTarget(string url, int variables)
    {
        await EnableAsync();
        Change<BackupTarget>(BackupTarget.RowId, target => target.Access = new TargetAccess
        {
            Url = "s3:https://s3.example/first",
            Environment = { ["AWS_ACCESS_KEY_ID"] = "key" },
        });

        await EnableAsync(url);

        Assert.Equal(variables, BackupWrites.TargetIn(View).Access.Environment.Count);
    }

    [Fact]
    public async Task EachTarget_KeepsItsOwnRetention()
    {
        await EnableAsync("/target --keep-monthly 84");
        await EnableAsync("/other --keep-monthly 1");
        await EnableAsync();

        Assert.Equal(84u, BackupWrites.TargetIn(View).Settings.KeepMonthly);
    }

    [Theory]
    [InlineData(10u, 100u)]
    [InlineData(3u, 3u)]
    public async Task OlderClient_ShortensItOnlyWithAnotherNumberThanItsDefault(uint sent, uint stored)
    {
        await EnableAsync("/target --keep-last 100");
        var target = BackupWrites.TargetIn(View);
        await CtlAsync("backup disable");
        var settings = new BackupSettings(target.Settings) { KeepLast = sent };
        var request = new EnableBackupsRequest { Access = target.Access, Password = "p", Settings = settings };

        Assert.Equal(stored, (await new BackupWrites(Store).CheckAsync(request, Stop)).Settings.KeepLast);
    }

    [Fact]
    public async Task TargetThatAnEarlierReleaseHasDisabled_IsRefusedIfBackupsWouldBeDeleted()
    {
        await BackUpTwelveTimesAsync();
        Change<Cluster>(View.Cluster!.Id, cluster => cluster.FormerRetentions.Clear());

        var refusal = await Assert.ThrowsAsync<Xunit.Sdk.TrueException>(() => EnableAsync());

        Assert.Contains("it would delete 2 of the 12 backups", refusal.Message);
        await EnableAsync("/target --keep-last 50");
        Assert.Equal(13, Data.Count);
    }

    [Fact]
    public async Task BackupBeforeADrop_OutlivesLaterDropsAndADisable_ForThirtyDays()
    {
        await CreateAsync("db");
        await EnableAsync("/target --keep-last 1");
        foreach (var size in (long[])[1000, 1000, 1000, 0, 0])
        {
            World.SizeBytes = size;
            await RunAsync("db");
        }

        await CtlAsync("backup disable");
        await EnableAsync("/target --keep-last 1");
        Assert.Matches("(?s)db .* doubtful.*from 200 MiB to 0 .*backup 00000001 ", await CtlAsync("backup ls"));
        Assert.Matches("00000001 .*kept until.*\n00000002 .*doubtful", await CtlAsync("backup ls db"));

        var snapshots = (await Data.ListAsync(Stop)).Complete;
        Assert.Equal([200 << 20, 1000, 1000, 0, 0], snapshots.Select(snapshot => snapshot.SizeBytes));
        Assert.Equal(2, SizeDrops.In(snapshots, Now.AddDays(29.9)).Count);
        Assert.Empty(SizeDrops.In(snapshots, Now.AddDays(30)));
    }

    // A negative size is that of a dump.
    [Theory]
    [InlineData(null, 100, 50)]
    [InlineData(100L, 100, 49)]
    [InlineData(1L, 1, 0)]
    [InlineData(null, 0, 0)]
    [InlineData(null, 100, 10, 90)]
    [InlineData(100L, 100, 40, 10)]
    [InlineData(null, 100, -10)]
    [InlineData(100L, -100, 900, -10)]
    [InlineData(100L, -100, 0)]
    public void Backup_HasShrunk_BelowHalfOfOneOfItsKind(long? before, params int[] sizes)
    {
        var snapshots = SnapshotsOf(sizes);

        Assert.Equal(before, SizeDrops.Of(snapshots[^1], SizeDrops.In(snapshots, Now))?.Before.SizeBytes);
    }

    [Fact]
    public void ManyDrops_KeepFewBackups_WithTheLargest()
    {
        var sizes = Enumerable.Range(1, 100).SelectMany(i => (int[])[1000 - Math.Abs(50 - i), 0]);

        var drops = SizeDrops.In(SnapshotsOf(sizes), Now);

        Assert.Equal(12, drops.Count);
        Assert.Contains(drops, drop => drop.Before.SizeBytes == 1000);
    }

    private List<BackupSnapshot> SnapshotsOf(IEnumerable<int> sizes) =>
    [
        .. sizes.Select((size, i) => new BackupSnapshot
        {
            Id = $"{i}",
            Time = Now.AddMinutes(i).ToTimestamp(),
            Mode = size < 0 ? BackupMode.Command : BackupMode.Pause,
            SizeBytes = Math.Abs(size),
        }),
    ];

    private async Task BackUpTwelveTimesAsync()
    {
        await CreateAsync("db");
        await EnableAsync("/target --keep-last 100");
        for (var i = 1; i < 12; i++)
        {
            await RunAsync("db");
        }

        await CtlAsync("backup disable");
    }
}
