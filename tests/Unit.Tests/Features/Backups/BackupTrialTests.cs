using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;

namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class BackupTrialTests : BackupWorldTest
{
    private readonly List<CancellationToken> _loads = [];

    [Theory]
    [InlineData(true, "=postgres")]
    [InlineData(true, "=mariadb")]
    [InlineData(false, "=postgres -trial=false")]
    [InlineData(false, "=pause")]
    [InlineData(true, "=pause -trial=true")]
    [InlineData(false, "=command -command=dump -restore-command=load")]
    [InlineData(true, "=command -command=dump -restore-command=load -trial=true")]
    public async Task FirstBackup_IsTried_ForPresetsAndByLabel(bool isTried, string labels)
    {
        await CreateAsync("db", labels.Split(' '));
        await EnableAsync();

        Assert.Matches(isTried ? @"db .*\dZ +ok" : "db .*never +ok", await CtlAsync("backup ls"));
    }

    [Fact]
    public async Task Trial_IsRepeatedAfterAWeek_AndNotAfterEachBackup()
    {
        await CreateAsync("db", "=postgres");
        await EnableAsync("/target --check-schedule @yearly");
        var first = RecordOf("db").RestoredAt;

        await RunAsync("db");
        await CtlAsync("backup verify db");

        Assert.Equal(first, RecordOf("db").RestoredAt);
        Assert.Null(BackupTrials.Next(View, Now.AddDays(6.9)));
        Assert.Equal("db", BackupTrials.Next(View, Now.AddDays(7))?.Volume);
    }

    [Fact]
    public async Task FailedTrial_IsAProblem_UntilTheNextBackupLoads()
    {
        World.DumpsLoad = false;
        await CreateAsync("db", "=postgres");
        await EnableAsync();
        Assert.Matches("db .*never +verification failed", await CtlAsync("backup ls"));
        Assert.Equal("backup-failed", Assert.Single(BackupProblems.Of(View, Now)).Kind);
        Assert.Null(BackupTrials.Next(View, Now));

        World.DumpsLoad = true;
        await RunAsync("db");

        Assert.Empty(BackupProblems.Of(View, Now));
    }

    [Fact]
    public async Task TrialThatCannotRun_IsShownAsSkipped()
    {
        World.BeforeLoad = _ => throw new NodeStreamException("no memory", isTransient: true);
        await CreateAsync("db", "=postgres");
        await EnableAsync();

        Assert.Matches("(?s)skipped +ok.*trial restore skipped at .*: no memory", await CtlAsync("backup ls"));
        var advice = Assert.Single(BackupProblems.Of(View, Now));
        Assert.Equal(Problem.Types.Severity.Advice, advice.Severity);
        Assert.EndsWith("its trial restore was skipped: no memory", advice.Cause, StringComparison.Ordinal);

        World.BeforeLoad = _ => Task.CompletedTask;
        await RunAsync("db");

        Assert.Empty(BackupProblems.Of(View, Now));
    }

    [Fact]
    public async Task Trials_RunOneAtATime_BesideDumps()
    {
        await CreateAsync("other", "=mariadb");
        await StartEndlessTrialAsync();
        var before = RecordOf("db").LastGood;

        await RunAsync("db");

        Assert.NotEqual(before.Snapshot.Id, RecordOf("db").LastGood.Snapshot.Id);
        Assert.False(Assert.Single(_loads).IsCancellationRequested);
    }

    [Fact]
    public async Task Trial_GivesWayToARestore_AndIsRepeated()
    {
        await StartEndlessTrialAsync();

        Create(new VolumeRestore { Id = "restore", Volume = "db", Stage = VolumeRestore.Types.Stage.Downloading });
        await PassAsync(3);

        Assert.True(Assert.Single(_loads).IsCancellationRequested);
        Assert.Equal("it gave way to a restore", RecordOf("db").Trial.SkipReason);
        Assert.Null(BackupTrials.Next(View, Now.AddMinutes(10)));
        Change<VolumeRestore>("restore", row => row.Stage = VolumeRestore.Types.Stage.Done);
        Assert.NotNull(BackupTrials.Next(View, Now.AddMinutes(10)));
    }

    [Fact]
    public async Task Trial_GivesWayToABackupThatPausesTasks()
    {
        await CreateAsync("files");
        await StartEndlessTrialAsync();

        Change<BackupRecord>(RecordOf("files").Id, record => record.IsRequested = true);

        Assert.Equal("a backup", BackupTrials.RivalOf(View, BackupUnits.Of(View).Single(u => u.Volume == "db"), Now));
    }

    [Fact]
    public async Task LongTrial_GivesWayToFrequentPauses_OnlyOnce()
    {
        await CreateAsync("files");
        await StartEndlessTrialAsync();
        Change<BackupTarget>(BackupTarget.RowId, target => target.Settings.Schedule = "*/5 * * * *");
        World.BeforePause = stop => Task.Delay(TimeSpan.FromSeconds(5), Swarm.Time, stop);

        await PassAsync(30 * 60);

        Assert.Equal([true, false], _loads.Select(load => load.IsCancellationRequested));
        Assert.Equal(7, World.At("/target/volumes/files").Count);
    }

    [Fact]
    public async Task Trial_EndsWithTheBackups()
    {
        await StartEndlessTrialAsync();

        await CtlAsync("backup disable");
        await PassAsync(3);

        Assert.True(Assert.Single(_loads).IsCancellationRequested);
    }

    [Fact]
    public async Task Pipeline_IsWarnedOf_UntilAShellWithPipefailIsFound()
    {
        Assert.Contains("pipeline", await CreateAsync("db", "=command", "-command=a|b", "-restore-command=c"));
        await EnableAsync();
        Assert.Matches("(?s)unchecked pipeline.*no shell was found", await CtlAsync("backup ls"));

        World.Reply.HasPipefail = true;
        await RunAsync("db");

        Assert.DoesNotContain("pipeline", await CtlAsync("backup ls"));
        Assert.DoesNotContain("pipeline", await CtlAsync("service update db --env a=b"));
        Assert.Contains("pipeline", await CtlAsync("service update db --image good2 --detach"));
    }

    private async Task StartEndlessTrialAsync()
    {
        World.BeforeLoad = stop =>
        {
            _loads.Add(stop);
            return new TaskCompletionSource().Task.WaitAsync(stop);
        };
        await CreateAsync("db", "=postgres");
        await EnableAsync();
    }
}
