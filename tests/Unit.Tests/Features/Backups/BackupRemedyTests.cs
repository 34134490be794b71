using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Restic;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class BackupRemedyTests : RemedyTest
{
    private const string RecordId = "volumes/data/db.1";
    private const string Service = "service create --name db --image good --mount type=volume,src=data,dst=/data";

    private readonly BackupWorld _world;

    public BackupRemedyTests()
    {
        _world = new BackupWorld(Store, Swarm.Time);
        MoreServices.Add(_world.Service);
        EachSecond = _world.StepAsync;
        Probed = () => BackupProblems.Of(View, Now);
    }

    private FakeRepository Data => _world.At("/target/volumes/data");

    private FakeRepository State => _world.At("/target/state");

    private BackupRecord Stored => View.Find<BackupRecord>(RecordId)!;

    [Fact]
    public Task BackupsOff_EndsWithATarget() => RemedyAsync("choose a target", () => EnableAsync());

    [Fact]
    public async Task NoBackup_EndsWithATarget()
    {
        await CtlAsync(Service);

        await RemedyAsync("choose a target", () => EnableAsync());

        Assert.NotEmpty(Stored.Run);
        Assert.Equal(Stored.Run, View.Find<BackupRecord>(BackupNames.State)!.LastGood.Snapshot.Run);
    }

    [Fact]
    public async Task NoBackup_OfANewVolume_EndsWithARun()
    {
        await EnableAsync();
        await CtlAsync(Service);

        await RemedyAsync("take one");
    }

    [Fact]
    public async Task NoRestic_EndsWithItsInstallation()
    {
        AddNode("b");
        await StartAsync(" --constraint node.hostname==b");
        Machines.Faults["b"] = node => node.ResticProblem = "restic 0.12.1 on this machine is too old";

        await RemedyAsync("install restic 0.14 or later on b", Machines.Faults.Clear);
    }

    [Fact]
    public async Task BackupOverdue_EndsWithARun()
    {
        await StartAsync();
        Change<BackupRecord>(RecordId, record => record.LastGood.Snapshot.Time = Now.AddDays(-2).ToTimestamp());

        await RemedyAsync("take one");
    }

    [Fact]
    public async Task BackupDoubtful_EndsOnceItIsAccepted()
    {
        await StartAsync();
        _world.SizeBytes = 0;
        await CtlAsync("backup run data --detach");

        var problem = await RemedyAsync("if the content is right", choice: 1);

        Assert.Contains("swarmctl volume restore data --from-backup 00000001", problem.Remedies[0].Text);
    }

    [Fact]
    public async Task BackupFailed_EndsWithoutItsCause()
    {
        _world.Reply.Error = "the copy took too long";
        await StartAsync();

        await RemedyAsync("remove the cause, and take another", () => _world.Reply.Error = "");
    }

    [Fact]
    public async Task BackupFailed_InAVerification_EndsWithABackupThatIsWhole()
    {
        await StartAsync();
        _world.Reply = new BackupReply { Error = "the target does not answer", IsTransient = true };
        await FailsAsync("backup verify data", "does not answer");
        Assert.Empty(Stored.VerifyError);
        _world.Reply = new BackupReply();
        Data.Corrupt.Add("photo");
        await FailsAsync("backup verify data", "could not be verified");

        await RemedyAsync("take and check another");
    }

    [Fact]
    public async Task BackupFailed_InALoad_OutlastsAComparisonOfChecksums()
    {
        const string Label = " --label swarmorleans.backup";
        await StartAsync($"{Label}=command{Label}-command=dump{Label}-restore-command=load");
        _world.DumpsLoad = false;
        await FailsAsync("backup verify --load data", "does not load");
        await CtlAsync("backup verify data");

        await RemedyAsync("correct its backup and restore commands", () => _world.DumpsLoad = true);
    }

    [Fact]
    public async Task BackupFailed_InACheck_EndsWithoutItsCause()
    {
        await StartAsync();
        Data.IsLocked = true;
        await FailsAsync("backup check data", "already locked");

        await RemedyAsync("remove the cause, and check them again", () => Data.IsLocked = false);
    }

    [Fact]
    public async Task BackupDamaged_IsFoundOnTheSchedule_AndHealsByItself()
    {
        await StartAsync();
        Change<BackupTarget>(BackupTarget.RowId, target => target.Settings.CheckSchedule = "* * * * *");
        await UntilAsync("four checks have ended", () => Data.Prunes == 4);
        Assert.Equal([new DataSubset(1, 3), new(2, 3), new(3, 3), new(1, 3)], Data.Reads);

        Data.Corrupt.Add("photo");

        await UntilAsync("a backup follows", () => Data.Count == 2 && !Stored.IsRunning);
        Assert.True(Data.CanRestore(Stored.LastGood.Snapshot.Id));
        Assert.Empty(Stored.VerifyError);
        Assert.Equal(Severity.Advice, (await RemedyAsync("look for an expiry rule")).Severity);
    }

    [Fact]
    public async Task BackupDamaged_ThatFailedARestore_IsRepairedBeforeTheNextBackup()
    {
        await StartAsync();
        Data.Corrupt.Add("photo");
        Create(new VolumeRestore
        {
            Id = "restore",
            Volume = "data",
            Stage = VolumeRestore.Types.Stage.Done,
            Snapshot = Stored.LastGood.Snapshot,
            Plan = new RestorePlan(),
            Progress = new RestoreProgress
            {
                Step = RestoreProgress.Types.Step.Ended,
                Outcome = RestoreProgress.Types.Outcome.Failed,
                BackupOf = "data",
                EndedAt = Now.ToTimestamp(),
            },
        });

        // The backup goes first, and the check that follows it must not hide its repair.
        var writes = new BackupWrites(Store);
        await writes.RequestAsync(["data"], Stop);
        await writes.RequestChecksAsync(new CheckBackupsRequest { Names = { "data" } }, Stop);
        await UntilAsync("the check has ended", () => Stored.CheckRequest is null);

        Assert.Equal(2, Data.Count);
        Assert.True(Data.CanRestore(Stored.LastGood.Snapshot.Id));
        await RemedyAsync("look for an expiry rule");
    }

    [Fact]
    public async Task BackupDamaged_ForGood_StaysUntilTheUserRemovesIt()
    {
        await StartAsync();
        Data.Lost.Add("photo");
        _world.Content = "video";
        await CtlAsync("backup run data");
        await CtlAsync("backup run data");
        Assert.Equal(1, Data.Repairs);
        await FailsAsync("backup check data", "damaged backups: 00000001");
        Assert.Equal([true, false, false], (await SnapshotsAsync()).Select(snapshot => snapshot.IsDamaged));
        Assert.Equal(0, Data.Prunes);

        await RemedyAsync("remove the damaged backups", choice: 1);

        Assert.Equal(2, Data.Count);
    }

    [Fact]
    public async Task BackupDamaged_ByAnUnreadableSnapshot_NamesItsFile()
    {
        await StartAsync();
        Data.Unreadable.Add("abc");
        await CtlAsync("backup run data");

        await RemedyAsync("replace or delete volumes/data/snapshots/abc", Data.Unreadable.Clear);
    }

    [Fact]
    public async Task BackupConflict_OnTheRecoveredSwarm_EndsWithNewCredentials()
    {
        await StartAsync();
        var old = Stored.LastGood.Snapshot;
        var series = Now.ToUnixTimeSeconds();
        Create(new Recovery { Id = Recovery.RowId, IsDone = true, Series = { series } });
        await UntilAsync("the series has a backup", () => Stored.LastGood.Snapshot.Series == series);
        Assert.Equal(series, Assert.Single(State.Marks));

        Data.Add(new BackupSnapshot(old) { Time = Now.ToTimestamp() }, "stale");
        State.Add(new BackupSnapshot { Owner = View.Cluster!.Id, Time = Now.ToTimestamp() }, "stale");

        Assert.Equal([false, false, true], (await SnapshotsAsync()).Select(snapshot => snapshot.IsForeign));
        await RemedyAsync("turn the old machines off, revoke their credentials", () => EnableAsync());
    }

    [Fact]
    public async Task BackupConflict_OnTheOldSwarm_WritesNothingUntilItHasAnotherPath()
    {
        await StartAsync();
        State.Marks.Add(Now.ToUnixTimeSeconds());
        await FailsAsync("backup run", "was recovered from these backups");
        await FailsAsync("backup check", "was recovered from these backups");

        await RemedyAsync("if this swarm is to stay", () => EnableAsync("/other"));

        Assert.Equal((1, 1, 0), (Data.Count, State.Count, Data.Prunes));
    }

    [Fact]
    public async Task BackupLimit_OfThePause_EndsWithAHigherOne()
    {
        _world.Reply.Pause = new Duration { Seconds = 8 };
        await StartAsync();

        await RemedyAsync(
            "raise the label swarmorleans.backup-pause-limit",
            () => CtlAsync("service update db --label swarmorleans.backup-pause-limit=30s"));
    }

    [Fact]
    public async Task BackupLimit_OfTheStagingSpace_EndsWithMoreRoom()
    {
        _world.Reply.Staging = new StagingUsage { Bytes = 80 << 20, AvailableBytes = 100 << 20 };
        await StartAsync();

        await RemedyAsync("free disk space on a", () => _world.Reply.Staging.AvailableBytes *= 2);
    }

    private Task<IReadOnlyList<BackupSnapshot>> SnapshotsAsync() =>
        _world.Repositories.ListAsync(BackupWrites.TargetIn(View), "volumes/data", Stop);

    private async Task FailsAsync(string line, string error) =>
        Assert.Contains(error, (await Assert.ThrowsAsync<Xunit.Sdk.TrueException>(() => CtlAsync(line))).Message);

    private async Task StartAsync(string flags = "")
    {
        await CtlAsync(Service + flags);
        await EnableAsync();
    }

    private async Task EnableAsync(string target = "/target")
    {
        var password = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(password, "password", Stop);
            await PassAsync(10);
            await CtlAsync($"backup enable {target} --password-file {password} --detach");
            await PassAsync(10);
        }
        finally
        {
            File.Delete(password);
        }
    }
}
