using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>What protects, and what is said of, the data that a dump does not bring back.</summary>
public sealed class FallbackBackupTests : BackupWorldTest
{
    private List<BackupSnapshot> Snapshots => World.At("/target/volumes/db").Snapshots;

    private string Cause => Assert.Single(BackupProblems.Of(View, Now)).Cause;

    [Fact]
    public async Task FailedTrial_BringsFileBackups_WhichAreTheLatestUntilOnePasses()
    {
        await FailTrialAsync();
        Assert.Contains($"also gets file backups, and the last is {Latest().Id}", Cause);
        Assert.Equal(BackupMode.Pause, Latest().Mode);

        World.DumpsLoad = true;
        await RunAsync("db");
        Assert.Equal(BackupMode.Command, Latest().Mode);

        await RunAsync("db");
        Assert.Equal(2, Snapshots.Count(snapshot => snapshot.IsFallback));
        Assert.Empty(FallbackBackups.ExpiredIn(View, Snapshots, Now.AddDays(29)));
        Assert.Equal(2, FallbackBackups.ExpiredIn(View, Snapshots, Now.AddDays(31)).Count);
    }

    [Fact]
    public async Task TheirRetention_IsTheirOwn()
    {
        await FailTrialAsync();
        for (var run = 0; run < 8; run++)
        {
            await RunAsync("db");
        }

        Assert.Equal((2, 7), (Snapshots.Count(s => !s.IsFallback), Snapshots.Count(s => s.IsFallback)));
        Assert.Empty(FallbackBackups.ExpiredIn(View, Snapshots, Now.AddDays(400)));
    }

    [Fact]
    public async Task TheirFailure_IsShown_AndIsNotTheDumps()
    {
        World.PausesFail = true;
        await FailTrialAsync();

        Assert.Empty(RecordOf("db").Error);
        Assert.Contains("its file backup has failed too, and there is none yet: no staging space", Cause);
    }

    [Fact]
    public async Task OptOut_PausesNothing_AndIsNamed()
    {
        await FailTrialAsync("-fallback=false");
        await RunAsync("db");

        Assert.DoesNotContain(Snapshots, snapshot => snapshot.IsFallback);
        Assert.Contains("no file backups instead, because its service has the label", Cause);
    }

    [Fact]
    public async Task OtherFilesInTheDataDirectory_AreAProblem_UntilTheyHaveMoved()
    {
        World.Contents = new DumpContents { Omitted = { "uploads" } };
        await CreateAsync("db", "=postgres");
        await EnableAsync();
        Assert.StartsWith("the dump of volume db lacks uploads", Cause);
        Assert.Matches("db .* incomplete", await CtlAsync("backup ls"));

        World.Contents = new DumpContents();
        await RunAsync("db");

        Assert.Empty(BackupProblems.Of(View, Now));
    }

    [Fact]
    public async Task FailedRestore_BringsATrial_ButNoBackupOfTheDataThatItWasToReplace()
    {
        await CreateAsync("db", "=postgres");
        await EnableAsync();
        World.DumpsLoad = false;

        Create(new VolumeRestore
        {
            Id = "restore",
            Volume = "db",
            Stage = VolumeRestore.Types.Stage.Done,
            Error = "the restore command exited with status 1",
            IsLoadStarted = true,
            Progress = new RestoreProgress
            {
                BackupOf = "db",
                Step = RestoreProgress.Types.Step.Ended,
                Outcome = RestoreProgress.Types.Outcome.Failed,
                EndedAt = Now.ToTimestamp(),
            },
        });
        await PassAsync(15);

        Assert.Contains("does not load", Cause);
        Assert.Single(Snapshots);
        await RunAsync("db");
        Assert.True(Latest().IsFallback);
    }

    private BackupSnapshot Latest()
    {
        var row = new VolumeRestore { Volume = "db", ClaimIds = { VolumeClaim.IdOf("db", 1, "db") } };
        return SnapshotChoices.Of(View, row).From(Snapshots, SnapshotChoice.Latest);
    }

    private async Task FailTrialAsync(params string[] labels)
    {
        World.DumpsLoad = false;
        await CreateAsync("db", ["=postgres", .. labels]);
        await EnableAsync("/target --keep-last 2");
    }
}
