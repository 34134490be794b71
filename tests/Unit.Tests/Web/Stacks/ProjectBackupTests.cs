using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Tests.Unit.Control;
using SwarmOrleans.Web.Stacks;

namespace SwarmOrleans.Tests.Unit.Web.Stacks;

public sealed class ProjectBackupTests
{
    [Theory]
    [InlineData("new", 20, "")]
    [InlineData("new old", 10, "")]
    [InlineData("new never", null, "1 volume without a good backup")]
    [InlineData("new failed", 5, "1 volume failing")]
    [InlineData("new unverified", null, "1 volume without a good backup, 1 volume failing")]
    [InlineData("new excluded", 20, "1 volume not backed up")]
    public async Task LastBackup_IsThatOfTheWorstVolume(string volumes, int? second, string note)
    {
        await using var world = new ControlWorld();
        var units = Array.ConvertAll(volumes.Split(' '), UnitOf);
        var now = world.Time.GetUtcNow();
        Assert.Equal("backups are off", ProjectBackup.Of(world.Store.Current, units, now).Note);
        await world.CreateAsync(
            new BackupTarget { Id = BackupTarget.RowId },
            RecordOf("new", 20),
            RecordOf("old", 10),
            new BackupRecord(RecordOf("failed", 5)) { Error = "no room" },
            new BackupRecord(RecordOf("unverified", 30)) { VerifyError = "differs" });

        var backup = ProjectBackup.Of(world.Store.Current, units, now);

        Assert.Equal((second, note), ((int?)backup.Time?.Seconds, backup.Note));
    }

    private static BackupUnit UnitOf(string name) => new($"volumes/{name}/db.1", $"volumes/{name}")
    {
        Volume = name,
        Owner = "db.1",
        Gap = name == "excluded" ? BackupGap.OptedOut : BackupGap.None,
    };

    private static BackupRecord RecordOf(string name, long second) => new()
    {
        Id = UnitOf(name).Id,
        LastGood = new() { Snapshot = new() { Id = name, Owner = "db.1", Time = new Timestamp { Seconds = second } } },
    };
}
