using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Restic;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.Silo.OffsiteBackups;

/// <summary>What is backed up, in which mode, and when.</summary>
public sealed class BackupPlanTests
{
    private static readonly DateTimeOffset Noon = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly BackupSettings Settings = new()
    {
        Schedule = "0 3 * * *",
        KeepLast = 3,
        PauseLimit = TimeSpan.FromSeconds(10).ToDuration(),
    };

    private readonly ClaimWorld _world = new();

    [Theory]
    [InlineData("", "cache=Pause data=Pause")]
    [InlineData("LIVE", "cache=Live data=Live")]
    [InlineData("stop, cache=off", "cache=Off data=Stop")]
    [InlineData("/m0=live", "cache=Pause data=Live")]
    public async Task Label_ChoosesTheModeOfEachVolume(string label, string expected)
    {
        await _world.DeployAsync(Spec("db", "data cache", label));

        Assert.Equal(expected, string.Join(' ', Volumes().Select(unit => $"{unit.Volume}={unit.Mode}")));
    }

    [Theory]
    [InlineData("backup", "snapshot", "must be pause, live")]
    [InlineData("backup", "", "must be pause, live")]
    [InlineData("backup", "logs=off", "mounts no local volume \"logs\"")]
    [InlineData("backup", "live,stop", "two modes")]
    [InlineData("backup", "command", "backup-command: is required")]
    [InlineData("backup-command", "pg_dump", "needs swarmorleans.backup=command")]
    [InlineData("backup", "postgres,data=mariadb", "one kind of dump")]
    [InlineData("backup-trial", "weekly", "must be true or false")]
    [InlineData("backup-schedule", "daily", "five fields")]
    [InlineData("backup-pause-limit", "1h", "from 1s to 10m")]
    [InlineData("backup-stop-limit", "0s", "from 1s to 24h")]
    [InlineData("backup-stop-limit", "1m", "needs swarmorleans.backup=stop")]
    [InlineData("backup-command-timeout", "soon", "from 1s to 24h")]
    public async Task InvalidLabel_IsRefused(string label, string value, string error)
    {
        var spec = Spec("db", "data");
        spec.Annotations.Labels[$"swarmorleans.{label}"] = value;

        Assert.Contains(error, (await Assert.ThrowsAsync<UseCaseException>(() => _world.DeployAsync(spec))).Message);
    }

    [Fact]
    public async Task SidecarThatOptsOut_DoesNotEndTheBackupsOfASharedVolume()
    {
        await _world.DeployAsync(Spec("agent", "data", "off"), Spec("db", "data"));

        Assert.Equal(BackupMode.Pause, Assert.Single(Volumes()).Mode);
    }

    [Fact]
    public async Task VolumesOfOneTask_ShareAJob_AndTheStateComesLast()
    {
        await EnableAsync(Spec("db", "data wal /srv/logs"));
        await new BackupWrites(_world.Store).RequestAsync([], TestContext.Current.CancellationToken);

        var now = _world.View.Find<BackupRecord>(BackupNames.State)!.Meta.UpdatedAt.ToDateTimeOffset();
        var job = Assert.Single(Next(now, running: []));

        Assert.Equal(["/srv/logs", "data", "wal"], job.Select(unit => unit.Volume));
        job.ForEach(unit => End(unit, now, Good(now)));
        Assert.Equal(BackupNames.State, Assert.Single(Assert.Single(Next(now, running: []))).Id);
        Assert.DoesNotContain(Problems(now), problem => problem.Contains("no-backup"));
    }

    [Fact]
    public async Task Backup_IsDueOnItsSchedule_AndOverdueAnHourLater()
    {
        await EnableAsync(Spec("db", "data"));
        BackupUnits.Of(_world.View).ForEach(unit => End(unit, Noon, Good(Noon)));

        Assert.Empty(Next(Noon.AddHours(14), running: []));
        Assert.Empty(Problems(Noon.AddHours(15.5)));
        var job = Assert.Single(Next(Noon.AddHours(15), running: []));
        Assert.Empty(Next(Noon.AddHours(15), running: [job]));
        Assert.Equal(2, Problems(Noon.AddHours(16.1)).Count(problem => problem.Contains("backup-overdue")));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task Failure_IsAProblem_AndIsRetriedOnlyIfItMayPass(bool isTransient, int jobs)
    {
        await EnableAsync(Spec("db", "data"));
        BackupUnits.Of(_world.View).ForEach(unit => End(unit, Noon, Good(Noon)));

        End(Volumes()[0], Noon, new BackupOutcome(null, "too slow", isTransient));

        Assert.Contains("the last good one is from 2030-01-01 12:00:00Z: too slow", Assert.Single(Problems(Noon)));
        Assert.Empty(Next(Noon.AddSeconds(59), running: []));
        Assert.Equal(jobs, Next(Noon.AddSeconds(60), running: []).Count);
    }

    [Fact]
    public async Task VolumeWithAnUnfinishedRestore_IsNotBackedUp()
    {
        await EnableAsync(Spec("db", "data"));
        var failed = new VolumeRestore
        {
            Id = "r",
            Volume = "data",
            Stage = VolumeRestore.Types.Stage.Failed,
            ClaimIds = { VolumeClaim.IdOf("db", 1, "data") },
        };
        _world.Commit(new StoreTransaction().Create(failed));

        Assert.Throws<UseCaseException>(() => BackupCommands.For(_world.View, Volumes(), Settings, Noon));

        await _world.Operations.CancelAsync(new() { Volume = "data" }, TestContext.Current.CancellationToken);
        Assert.Single(BackupCommands.For(_world.View, Volumes(), Settings, Noon).Items);
    }

    [Theory]
    [InlineData("old", false, "2")]
    [InlineData("empty", true, "3")]
    [InlineData("", false, null)]
    [InlineData("other", true, null)]
    public void Latest_IsOfTheWantedData_OrIsRefused(string lineage, bool isStrict, string? expected)
    {
        BackupSnapshot[] snapshots = [Snapshot("1", "old"), Snapshot("2", "old"), Snapshot("3", "empty")];
        var choice = new SnapshotChoice("data", ["db.1"], lineage) { IsStrict = isStrict };

        if (expected is null)
        {
            var refusal = Assert.Throws<UseCaseException>(() => choice.From(snapshots, "latest"));
            Assert.Contains("choose one", refusal.Message);
        }
        else
        {
            Assert.Equal(expected, choice.From(snapshots, "latest").Id);
        }
    }

    [Theory]
    [InlineData("db.1", "other")]
    [InlineData("db.2", "")]
    public void OnlyBackup_OfAnotherLineageOrSlot_IsRestoredOnlyOnRequest(string owner, string lineage)
    {
        BackupSnapshot[] snapshots = [Snapshot("1", "old")];
        var requested = new SnapshotChoice("data", [owner], lineage);
        var automatic = requested with { IsStrict = true };

        Assert.Equal("1", requested.From(snapshots, "latest").Id);
        Assert.Throws<UseCaseException>(() => automatic.From(snapshots, "latest"));
    }

    [Fact]
    public async Task PasswordOfAVolume_IsItsOwn()
    {
        var target = new BackupTarget { Password = "operator" };
        var repositories = new TargetRepositories(new ResticRepositories(TimeProvider.System), _world.Store);

        // Repositories have this key, so the derivation must never change.
        Assert.Equal(
            "dac234ecad0832de128bf2db523f4d52c853890571dc85bcc8edb13756e3cba7",
            await PasswordAsync("data"));
        Assert.NotEqual(await PasswordAsync("data"), await PasswordAsync("wal"));

        Task<string> PasswordAsync(string volume) =>
            repositories.PasswordAsync(target, BackupNames.RepositoryOf(volume), TestContext.Current.CancellationToken);
    }

    private static BackupSnapshot Snapshot(string id, string lineage) =>
        new() { Id = id, Owner = "db.1", Lineage = lineage, Time = Noon.ToTimestamp() };

    private static BackupOutcome Good(DateTimeOffset time) =>
        new(new BackupResult { Snapshot = new BackupSnapshot { Time = time.ToTimestamp() } });

    private static ServiceSpec Spec(string name, string mounts, string mode = "")
    {
        var spec = ClaimWorld.Spec(name, mounts);
        if (mode.Length > 0)
        {
            spec.Annotations.Labels[BackupNames.ModeLabel] = mode;
        }

        return spec;
    }

    private async Task EnableAsync(ServiceSpec spec)
    {
        await _world.DeployAsync(spec);
        var target = new BackupTarget { Id = BackupTarget.RowId, Access = new TargetAccess(), Settings = Settings };
        _world.Commit(new StoreTransaction().Create(target));
    }

    private void End(BackupUnit unit, DateTimeOffset time, BackupOutcome outcome)
    {
        var stored = _world.View.Find<BackupRecord>(unit.Id);
        var record = outcome.ApplyTo(stored ?? new BackupRecord { Id = unit.Id }, time);
        record.IsRequested = false;
        record.AttemptedAt = time.ToTimestamp();
        record.AttemptedMode = unit.Mode;
        _world.Commit(stored is null ? new StoreTransaction().Create(record) : new StoreTransaction().Update(record));
    }

    private List<BackupUnit> Volumes() => BackupUnits.Of(_world.View).FindAll(unit => unit.IsVolume);

    private List<string> Problems(DateTimeOffset now) =>
        BackupProblems.Of(_world.View, now).ConvertAll(symptom => $"{symptom.Kind}: {symptom.Cause}");

    private List<List<BackupUnit>> Next(DateTimeOffset now, List<IReadOnlyList<BackupUnit>> running)
    {
        var units = BackupUnits.Of(_world.View).FindAll(unit => unit.Exclusion.Length == 0);
        return BackupQueue.Next(_world.View, units, Settings, running, now);
    }
}
