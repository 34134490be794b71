using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Testing;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>A backup that may not bring the data back is not "ok".</summary>
public sealed class DoubtfulBackupTests : BackupWorldTest
{
    private FakeRepository Data => World.At("/target/volumes/db");

    private BackupUnit Unit => BackupUnits.Of(View).Single(unit => unit.Volume == "db");

    private Symptom? Doubt => BackupProblems.Of(View, Now).Find(symptom => symptom.Kind == "backup-doubtful");

    [Theory]
    [Covers("BAK-130")]
    [InlineData("good", "/data", 100, false)]
    [InlineData("good", "/data", 99, true)]
    [InlineData("good", "/app/cache", 0, false)]
    [InlineData("redis:7", "/data", 0, false)]
    public async Task Backup_WithLessThanATenth_IsDoubtful(string image, string path, long size, bool isDoubtful)
    {
        await BackUpAsync(image, path);

        await RunWithAsync(size);

        Assert.Equal(isDoubtful, Doubt is not null);
        Assert.Equal(isDoubtful, (await CtlAsync("backup ls")).Contains("doubtful", StringComparison.Ordinal));
    }

    [Fact]
    public async Task LastGoodBackup_OutlivesEveryRetention_UntilTheUserAccepts()
    {
        await BackUpAsync();
        var good = RecordOf("db").LastGood.Snapshot;
        for (var i = 0; i < 12; i++)
        {
            Swarm.Time.Advance(TimeSpan.FromDays(4));
            await RunWithAsync(5);
        }

        Assert.Contains((await Data.ListAsync(Stop)).Complete, snapshot => snapshot.Id == good.Id);
        Assert.Contains($"--from-backup {BackupNames.ShortId(good)}", Doubt!.Remedies.First().Text);

        await CtlAsync("backup accept db --detach");
        await PassAsync(6);
        Swarm.Time.Advance(TimeSpan.FromDays(31));
        await RunWithAsync(5);

        Assert.Null(Doubt);
        Assert.DoesNotContain((await Data.ListAsync(Stop)).Complete, snapshot => snapshot.Id == good.Id);
        await RunWithAsync(0);
        Assert.NotNull(Doubt);
    }

    [Fact]
    public async Task Accept_IsRefused_ForAGoodBackup()
    {
        await BackUpAsync();

        var refusal = await Assert.ThrowsAsync<UseCaseException>(
            () => new BackupWrites(Store).AcceptAsync(["db"], Stop));

        Assert.Equal("the last backup of db is not doubtful", refusal.Message);
    }

    [Fact]
    public async Task Restore_DoesNotChoose_AndTheForecastCountsTheGoodOne()
    {
        await BackUpAsync();
        var good = RecordOf("db").LastGood.Snapshot;
        await RunWithAsync(0);
        var all = await World.Repositories.ListAsync(BackupWrites.TargetIn(View), "volumes/db", Stop);
        var choice = new SnapshotChoice("db", ["db.1"], good.Lineage);

        var refusal = Assert.Throws<UseCaseException>(() => choice.From(all, SnapshotChoice.Latest));

        Assert.Contains($"the last good one, {BackupNames.ShortId(good)}", refusal.Message);
        Assert.Equal(all[^1].Id, choice.From(all, all[^1].Id).Id);
        Assert.Equal(good.Time, LossForecasts.RecoveryPointOf(View, Unit, Now).Time);
    }

    [Theory]
    [InlineData("postgres:17", 2u, true)]
    [InlineData("postgres:17", 1u, false)]
    [InlineData("good", 5u, false)]
    public async Task FilesOfAServerThatKeepsFailing_AreDoubtful(string image, uint failures, bool isDoubtful)
    {
        await BackUpAsync(image, "/var/lib/postgresql/data");
        var service = View.FindByName<Service>("db")!;
        var lifecycle = new ContainerLifecycle
        {
            Phase = Phase.Restarting,
            ConsecutiveFailures = failures,
            StartedAt = Now.ToTimestamp(),
        };
        Change<SwarmTask>(
            View.Tasks.OfService(service.Id).Single().Id,
            task => task.Status.Container = new ContainerStatus { Lifecycle = lifecycle });
        var item = new BackupItem { Snapshot = new() };

        BackupExpectations.Apply(item, View, Unit, [], Now);

        Assert.Equal(isDoubtful, item.Snapshot.Doubt == BackupDoubt.ServerFails);
        var remedies = new ServiceRemedies(View, service).OfFailure(Now).Remedies.Where(remedy => remedy.IsPossible);
        Assert.Equal(image != "good", remedies.Any(remedy => remedy.Text.Contains("volume restore db --from-backup")));
    }

    [Fact]
    [Covers("BAK-132")]
    public async Task TargetOnTheNodesDisk_ProtectsNothingFromItsLoss()
    {
        World.Reply = new BackupReply { IsTargetLocal = true, IsTargetBesideVolumes = true };

        await BackUpAsync();

        Assert.Matches("db +all data", await CtlAsync("backup ls"));
        Assert.Contains(BackupProblems.Of(View, Now), problem => problem.Cause.Contains("lost with that machine"));
    }

    private async Task BackUpAsync(string image = "good", string path = "/data")
    {
        World.SizeBytes = 1000;
        await CtlAsync($"service create --name db --image {image} --mount type=volume,src=db,dst={path}");
        await EnableAsync("/target --keep-last 1 --keep-daily 0 --keep-weekly 0 --keep-monthly 0");
    }

    private Task RunWithAsync(long size)
    {
        World.SizeBytes = size;
        return RunAsync("db");
    }
}
