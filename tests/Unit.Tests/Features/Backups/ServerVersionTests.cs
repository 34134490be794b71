using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.Releases;

public sealed class ServerVersionTests
{
    private readonly ReleaseWorld _world = new();

    [Fact]
    public void Version_ChangesImageMountVariableAndBackupLabel_AndChangesThemBack()
    {
        var old = ReleaseWorld.Spec("db", "postgres:15");
        old.Annotations.Labels[BackupNames.ModeLabel] = "off,/old=postgres";
        old.Task.Container.Env.AddRange(["A=1", "PGDATA=/old/data", "Z=1"]);
        old.Task.Container.Mounts.Add(new Mount { Source = "db", Target = "/old" });
        var spec = old.Clone();
        var next = new ServerVersion { Image = "postgres:18", MountTarget = "/new" };

        ServerVersions.Apply(_world.View, spec, new DatabaseUpgrade { MountSource = "db", Next = next });
        Assert.Equal("off,/new=postgres", spec.Annotations.Labels[BackupNames.ModeLabel]);
        Assert.Equal(["A=1", "Z=1"], spec.Task.Container.Env);

        var former = ServerVersions.Of(old, old.Task.Container.Mounts[0], 15);
        ServerVersions.Apply(_world.View, spec, new DatabaseUpgrade { MountSource = "db", Next = former });
        Assert.Equal(old, spec);
    }

    [Theory]
    [InlineData(99, "has the files of PostgreSQL 15")]
    [InlineData(101, "^$")]
    public void FileBackup_FromBeforeAnUpgrade_IsRestoredWithAWarning(long time, string warning)
    {
        _world.Commit(new StoreTransaction().Create(new VolumeRestore
        {
            Id = "upgrade",
            Volume = "db",
            Plan = new RestorePlan { Upgrade = new() { Former = new() { Major = 15 }, Next = new() { Major = 18 } } },
            Progress = new RestoreProgress { HasSwitched = true, EndedAt = new Timestamp { Seconds = 100 } },
        }));
        var snapshot = new BackupSnapshot { Id = "0123456789", Time = new Timestamp { Seconds = time } };

        var warnings = RestoreRows.SetSnapshot(_world.View, new() { Volume = "db", Progress = new() }, snapshot);

        Assert.Matches(warning, string.Concat(warnings));
    }
}
