using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;
using static SwarmOrleans.Tests.Unit.Silo.OffsiteBackups.BoundProject;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Tests.Unit.Silo.OffsiteBackups;

/// <summary>All of a project's data is backed up, or the gap is a problem.</summary>
public sealed class CoverageTests
{
    private readonly ClaimWorld _world = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private List<BackupUnit> Units => BackupUnits.Of(_world.View).FindAll(unit => unit.IsVolume);

    private List<Symptom> Gaps =>
        BackupProblems.Of(_world.View, default).FindAll(symptom => symptom.Cause.Contains("is not backed up"));

    [Theory]
    [InlineData("/shop/data /shop/site.conf:ro", "", "/shop/data=Pause /shop/site.conf=Live")]
    [InlineData("/shop/data/ /shop/./data", "stop", "/shop/data=Stop")]
    [InlineData("/shop /shop/data /shop/conf:ro", "live,/m1=stop", "/shop=Stop")]
    [InlineData("/shop /shop/data /shop/conf:ro", "/m0=off", "/shop/conf=Live /shop/data=Pause /shop=OptedOut")]
    [InlineData("/shop:ro /shop/conf:ro /shop/data", "", "/shop/data=Pause /shop=Live")]
    [InlineData("/shopping /shop/../srv /opt:ro", "pause", "/shopping=Pause /srv=Pause")]
    [InlineData("/srv /srv/media", "", "/srv=Pause")]
    [InlineData("/srv /srv/media", "/m1=live", "/srv/media=Live /srv=Enclosing")]
    [InlineData("/b", "", "/b=Enclosing")]
    [InlineData("/srv /opt:ro", "/srv=live,/m1=pause", "/opt=Live /srv=Live")]
    [InlineData("/ /run/docker.sock /shop/app.sock /dev/shm /var/lib/docker/volumes /etc/localtime:ro", "", "")]
    [InlineData("data /shop/init", "command", "/shop/init=Pause data=Command")]
    [InlineData("/shop/db", "/m0=command", "/shop/db=Command")]
    [InlineData("/shop/db /shop/db/conf:ro", "/m0=command", "/shop/db=Pause")]
    public async Task BindMounts_BecomeUnits(string mounts, string label, string expected)
    {
        await DeployAsync(Spec("web", mounts, label));

        var units = Units.Select(u => u.Gap == BackupGap.None ? $"{u.Volume}={u.Mode}" : $"{u.Volume}={u.Gap}");
        Assert.Equal(expected, string.Join(' ', units.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task SharedDirectory_IsOneUnit_AndItsModeStopsEveryWriter()
    {
        await DeployAsync(
            Spec("app", "/shop/media", "stop"),
            Spec("scaler", "/shop/media/small"),
            Spec("web", "/shop/media:ro"),
            Spec("tool", "/shop", "off"));

        var unit = Assert.Single(Units, candidate => candidate.Gap == BackupGap.None);
        Assert.Equal(["app", "scaler", "web", "tool"], unit.Services.Select(service => service.Spec.Annotations.Name));
        var request = new LocalVolumeRequest { Volume = unit.Volume, NodeId = "a" };
        var stop = await _world.Operations.CheckAsync(VolumeOperation.Types.Type.Backup, request, Stop);
        await _world.Operations.StartAsync(stop, request, Stop);
        await _world.SettleAsync();
        Assert.Equal("--a", _world.NodesOf("app") + _world.NodesOf("scaler") + _world.NodesOf("web"));
        Assert.Equal("-", _world.NodesOf("tool"));
    }

    [Theory]
    [InlineData("", "empty", 1)]
    [InlineData("", "directory", 1)]
    [InlineData("first", "second", 1)]
    [InlineData("empty", "", 0)]
    public void SourceThatStartedAgainEmpty_IsNotRecoveredSilently(string earlier, string later, int doubts)
    {
        BackupSnapshot[] snapshots =
        [
            new() { Id = "1", Owner = "web.1", Lineage = earlier, Time = new() },
            new() { Id = "2", Owner = "web.1", Lineage = later, Time = new() },
        ];
        var restore = new VolumeRestore
        {
            Volume = "/shop/conf",
            Bind = new(),
            IsRecovery = true,
            ClaimIds = { "web/1//shop/conf" },
            Lost = new() { Lineage = later },
        };
        var choice = SnapshotChoices.Of(_world.View, restore);

        Assert.Equal("2", choice.From(snapshots, "latest").Id);
        Assert.Equal(doubts, choice.DoubtsAbout(snapshots, snapshots[1]).Count());
    }

    [Theory]
    [InlineData("/shop/data")]
    [InlineData("/shop/data/share")]
    public async Task MountPointInAWritableSource_IsAWarning(string point)
    {
        await DeployAsync(Spec("web", "/shop/data"));
        var good = new BackupResult { Snapshot = new() { Time = new() }, SkippedMounts = { point } };
        _world.Commit(new StoreTransaction().Create(new BackupRecord { Id = Units[0].Id, LastGood = good }));

        var problems = BackupProblems.Of(_world.View, DateTimeOffset.UnixEpoch);

        Assert.Equal(Severity.Warning, Assert.Single(problems, p => p.Cause.Contains("restored in place")).Severity);
    }

    [Fact]
    public async Task ReadOnlyDirectory_LeavesOutWhatIsWrittenBelowIt_AndOutlastsItsNode()
    {
        await DeployAsync(Spec("web", "/shop:ro"), Spec("db", "/shop/db"), Spec("cache", "/shop/tmp", "off"));

        await _world.SetNodeAsync("a", NodeStatus.Types.State.Down);

        var unit = BindUnits.Find(_world.View, "/shop/", "");
        Assert.Equal(["/shop/db", "/shop/tmp"], unit.Bind!.ExcludedPaths);
        Assert.True(BindUnits.SourceFor(_world.View, unit, "a") is { IsReadOnly: true, IsBoundHere: true });
        Assert.False(BindUnits.SourceFor(_world.View, unit, "b")!.IsBoundHere);
    }

    [Fact]
    public async Task Paths_ComeOnlyFromSpecs()
    {
        BoundProject.Record(_world, directory: "/root");
        await _world.DeployAsync(Spec("web", "/root/data"));

        await _world.UpdateAsync("web", spec =>
        {
            spec.Task.Container.Mounts.Clear();
            ClaimWorld.Leave(spec, "/root/data");
        });

        Assert.Equal(BackupGap.Unmounted, Assert.Single(Units).Gap);
        Assert.Throws<UseCaseException>(() => BindUnits.Find(_world.View, "/root", ""));
        Assert.Throws<UseCaseException>(() => BindUnits.Find(_world.View, "/root/data", ""));
    }

    [Theory]
    [InlineData(BackupGap.DriverOptions, "data", Severity.Warning)]
    [InlineData(BackupGap.UnstableName, "data-{{.Node.ID}}", Severity.Warning)]
    [InlineData(BackupGap.NoAffinity, "data", Severity.Advice)]
    [InlineData(BackupGap.ClusterVolume, "data", Severity.Advice)]
    public async Task Gap_IsAProblem_UntilItOptsOut(BackupGap gap, string source, Severity severity)
    {
        var spec = Spec("web", source);
        var mount = spec.Task.Container.Mounts[0];
        switch (gap)
        {
            case BackupGap.DriverOptions:
                mount.VolumeOptions = new() { DriverConfig = new Driver { Options = { ["type"] = "ext4" } } };
                break;
            case BackupGap.NoAffinity:
                spec.Task.Placement.VolumeAffinity = VolumeAffinity.None;
                break;
            case BackupGap.ClusterVolume:
                mount.Type = Mount.Types.Type.Cluster;
                break;
        }

        await DeployAsync(spec);

        Assert.Equal(gap, Assert.Single(Units).Gap);
        Assert.Equal(severity, Assert.Single(Gaps).Severity);
        var awaited = await new BackupWrites(_world.Store).RequestAsync([], Stop);
        Assert.Equal(severity == Severity.Warning, awaited.Contains(Units[0].Id));
        Assert.Contains(Gaps[0].Remedies, remedy => remedy.Text.Contains($"\"{source}=off\""));
        await _world.UpdateAsync("web", next => next.Annotations.Labels[BackupNames.ModeLabel] = $"{source}=off");
        Assert.Empty(Gaps);
    }

    [Fact]
    public async Task VolumeThatBackupsWouldLeaveOut_IsNotAdvisedToEnableThem()
    {
        var spec = Spec("web", "data");
        var driver = new Driver { Options = { ["type"] = "ext4" } };
        spec.Task.Container.Mounts[0].VolumeOptions = new() { DriverConfig = driver };
        await _world.DeployAsync(spec);

        var gap = Assert.Single(BackupProblems.Of(_world.View, default));

        Assert.Equal((Severity.Advice, "it is not backed up: it has driver options"), (gap.Severity, gap.Cause));
        Assert.DoesNotContain(gap.Remedies, remedy => remedy.Text.Contains("backup enable"));
        await _world.UpdateAsync("web", next => next.Task.Container.Mounts.Clear());
        Assert.DoesNotContain(BackupProblems.Of(_world.View, default), other => other.Cause.Contains("no backup"));
    }

    [Fact]
    public async Task BindMounts_AreLeftOut_OnlyWhileTheUserHasTurnedThemOff()
    {
        var earlier = new BackupTarget { Id = BackupTarget.RowId, Access = new(), Settings = new() };
        _world.Commit(new StoreTransaction().Create(earlier));
        await DeployAsync(Spec("web", "/shop/site.conf:ro /srv"));
        Assert.Empty(Gaps);

        await EnableAsync(new BackupSettings { BindMounts = false });
        await EnableAsync(new BackupSettings());

        Assert.Equal([Severity.Advice, Severity.Advice], Gaps.Select(gap => gap.Severity));
        Assert.All(Gaps, gap => Assert.Contains("--bind-mounts", gap.Remedies.First().Text));
    }

    [Theory]
    [Covers("BAK-131")]
    [InlineData("/srv", "", 0, true)]
    [InlineData("/srv", "", 1, false)]
    [InlineData("/srv", "/srv=live", 0, false)]
    [InlineData("/shop/data", "", 0, false)]
    [InlineData("data", "", 0, false)]
    public async Task FirstBackup_OfAPathThatNobodyAskedFor_IsLimited(
        string mount, string label, int earlier, bool isLimited)
    {
        await DeployAsync(Spec("web", mount, label));
        var item = new BackupItem { Snapshot = new() };

        BackupExpectations.Apply(item, _world.View, Units[0], [.. Enumerable.Repeat(item.Snapshot, earlier)], default);

        Assert.Equal(isLimited ? 10L << 30 : 0, item.MaxBytes);
    }

    [Theory]
    [InlineData("", BackupGap.NoData)]
    [InlineData("/srv=pause", BackupGap.None)]
    public async Task ScratchPathOutsideTheProject_IsSkipped_UnlessALabelNamesIt(string label, BackupGap gap)
    {
        var spec = Spec("web", "/srv", label);
        spec.Task.Container.Mounts[0].Target = "/app/cache";

        await DeployAsync(spec);

        Assert.Equal(gap, Assert.Single(Units).Gap);
        Assert.Empty(Gaps);
    }

    [Fact]
    public async Task VolumeOnADataDisk_IsBackedUpAsItsDirectory()
    {
        var spec = Spec("web", "data");
        var driver = new Driver { Options = { ["type"] = "none", ["o"] = "bind", ["device"] = "/mnt/disk/db/" } };
        spec.Task.Container.Mounts[0].VolumeOptions = new() { DriverConfig = driver };

        await DeployAsync(spec);

        var unit = Assert.Single(Units);
        Assert.Equal(("/mnt/disk/db", BackupGap.None), (unit.Volume, unit.Gap));
        Assert.Equal([unit.Id], await new BackupWrites(_world.Store).RequestAsync(["data"], Stop));
    }

    [Fact]
    public void RepositoryOfAPath_NeverChanges() =>
        Assert.Equal("binds/srv-shop-site-conf-3089bd30b6e41fe2", BackupUnits.RepositoryOf("/srv/shop//site.conf"));

    [Theory]
    [InlineData(true, "swarmorleans.backup", "under deploy.labels")]
    [InlineData(true, "swarmorleans.bakup", "did you mean swarmorleans.backup?")]
    [InlineData(false, "swarmorlean.backup", "did you mean swarmorleans.backup?")]
    [InlineData(false, "SwarmOrleans.route", "did you mean swarmorleans.route?")]
    [InlineData(false, "swarmorleans_backup", "did you mean swarmorleans.backup?")]
    [InlineData(false, "swarmorleans.backup", null)]
    [InlineData(false, "swarm.cronjob.schedule", null)]
    [InlineData(true, "swarmorleans.sources-changed:./sql", null)]
    public void LabelWithoutEffect_GetsAWarning(bool isOnContainer, string key, string? expected)
    {
        var spec = Spec("web", "data");
        (isOnContainer ? spec.Task.Container.Labels : spec.Annotations.Labels)[key] = "off";

        var warnings = LabelWarnings.Of(_world.View, spec).ToList();

        Assert.Equal(expected is null ? 0 : 1, warnings.Count);
        Assert.All(warnings, warning => Assert.Contains(expected!, warning));
    }

    [Theory]
    [InlineData("command", "\"/m0=command\"")]
    [InlineData("/typo=off", "/typo is none of its data mounts")]
    public void ModeThatAppliesToNothing_GetsAWarning(string label, string expected) =>
        Assert.Contains(expected, Assert.Single(LabelWarnings.Of(_world.View, Spec("db", "/shop/db", label))));

    private async Task DeployAsync(params ServiceSpec[] specs)
    {
        BoundProject.Record(_world);
        await _world.DeployAsync(specs);
        await EnableAsync(new BackupSettings());
    }

    private async Task EnableAsync(BackupSettings settings)
    {
        settings.Schedule = "0 3 * * *";
        settings.KeepLast = 1;
        settings.PauseLimit = new Duration { Seconds = 10 };
        var request = new EnableBackupsRequest { Access = new() { Url = "/b" }, Password = "p", Settings = settings };
        var writes = new BackupWrites(_world.Store);
        await writes.EnableAsync(await writes.CheckAsync(request, Stop), Stop);
    }
}
