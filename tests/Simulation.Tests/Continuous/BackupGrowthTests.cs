using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Problems;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>Days of backups. The wall clocks skip the time between two uploads.</summary>
public sealed class BackupGrowthTests
{
    // tests/simulate.sh makes every upload, and the fast tier one in two hours.
    private static readonly TimeSpan Step =
        TimeSpan.FromMinutes(Environment.GetEnvironmentVariable("SIMULATION_SEEDS") is null ? 120 : 5);

    [Fact]
    public void Month_OfContinuousBackups_StopsGrowingAfterAWeek() => Database.Run(agents: 2, story: async db =>
    {
        db.IsAudited = false;
        db.HasClients = false;
        var began = db.Now;
        var samples = new List<(int Day, int[] Sizes)>();
        while ((db.Now - began).Days < 30)
        {
            db.Skip(Step);
            db.Commit(4);
            await db.World.PauseAsync(6);
            samples.Add(((db.Now - began).Days, SizesOf(db)));
        }

        string[] names = ["spool segments", "target snapshots", "target segments", "row bytes"];
        foreach (var (index, name) in names.Index())
        {
            var peaks = samples.GroupBy(s => Math.Min(s.Day / 10, 2), s => s.Sizes[index]).Select(Enumerable.Max);
            Console.WriteLine($"most {name} in each ten days: {string.Join(", ", peaks)}");
            Assert.InRange(peaks.Last(), 1, peaks.ElementAt(1) * 1.2);
        }

        await db.UntilStreamingAsync();
        await db.World.PauseAsync(30);
        Assert.InRange((db.Now - Assert.Single(db.Point!.Ranges).Start.ToDateTimeOffset()).TotalDays, 7, 8.2);
        Assert.InRange(db.World.Wal.Replays.Trials.Count, 4, 5);
        await db.Auditor.ReplayRangesAsync();
    });

    [Fact]
    public void FiveMinuteSchedule_KeepsADayOfHours_AndIsOverdueByItsPeriod() => Database.Run(
        agents: 1,
        story: async db =>
        {
            db.IsAudited = false;
            db.HasClients = false;
            var frequent = new BackupSettings { Schedule = "*/5 * * * *", Continuous = false };
            await db.Operator.EnableAsync(settings => settings.MergeFrom(frequent));
            var dumps = db.World.Target.SnapshotsIn("volumes/db");
            for (var run = 0; run < 2 * 24 * 12; run++)
            {
                await db.Shop.UntilBackedUpAsync();
                db.Skip(TimeSpan.FromSeconds(300 - (db.Now.ToUnixTimeSeconds() % 300)));
                var due = db.Now.ToUnixTimeSeconds();
                Assert.DoesNotContain(BackupProblems.Of(db.Shop.View, db.Now), IsOverdue);
                await db.Shop.UntilAsync("it is backed up", () => dumps[^1].Time.Seconds >= due);
                Assert.InRange(dumps[^1].Time.Seconds - due, 0, 30);
            }

            await db.World.PauseAsync(20);
            foreach (var kept in new[] { dumps, db.World.Target.SnapshotsIn(BackupNames.State) })
            {
                Assert.Equal(24, kept.DistinctBy(snapshot => snapshot.Time.Seconds / 3600).Count());
                Assert.InRange(kept.Count, 32, 33);
            }

            Assert.DoesNotContain(BackupProblems.Of(db.Shop.View, db.Now.AddMinutes(9)), IsOverdue);
            Assert.Contains(BackupProblems.Of(db.Shop.View, db.Now.AddMinutes(11)), IsOverdue);
        });

    private static bool IsOverdue(Symptom symptom) => symptom.Kind == "backup-overdue";

    // restic stores equal files once.
    private static int[] SizesOf(Database db) =>
    [
        db.World.Wal.Spools.Values.Sum(spool => spool.Files.Kept.Files.Count + spool.Files.Incoming.Files.Count),
        db.World.Wal.Replays.Snapshots.Count,
        db.World.Wal.Replays.UploadsOf(db.Chain.Id).SelectMany(upload => upload.Files.Values).Distinct().Count(),
        db.Row!.CalculateSize(),
    ];
}
