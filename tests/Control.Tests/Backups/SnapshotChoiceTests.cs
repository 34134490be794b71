using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;

namespace SwarmOrleans.Tests.Unit.Silo.OffsiteBackups;

/// <summary>What "latest" means when something is wrong with the newer of two snapshots.</summary>
public sealed class SnapshotChoiceTests
{
    private readonly SnapshotChoice _choice = new("data", ["db.1"], "first");
    private readonly BackupSnapshot[] _snapshots =
    [
        new() { Id = "1", Owner = "db.1", Lineage = "first", Time = new() },
        new() { Id = "2", Owner = "db.1", Lineage = "first", Time = new() },
    ];

    [Fact]
    public void UnreadableSnapshot_NeedsConfirmation_UnlessTheLatestIsKnownOrAnIdIsGiven()
    {
        var choice = _choice with { UnreadableIds = ["3"] };

        AssertRefused(choice, "--skip-unreadable");
        Assert.Equal("1", choice.From(_snapshots, "1").Id);
        Assert.Equal("2", LatestOf(choice with { SkipsUnreadable = true }));
        Assert.Equal("2", LatestOf(choice with { LastGoodId = "2" }));
    }

    [Fact]
    public void DamagedSnapshot_IsSkippedOnlyOnRequest_OrWithANoteInARecovery()
    {
        _snapshots[1].IsDamaged = true;

        AssertRefused(_choice, "backup 2 of volume data is damaged");
        Assert.Equal("1", LatestOf(_choice with { SkipsUnreadable = true }));
        Assert.Equal("1", LatestOf(_choice with { IsStrict = true }));
        Assert.Contains("is damaged", Assert.Single(_choice.DoubtsAbout(_snapshots, _snapshots[0])).Text);
    }

    [Fact]
    public void SnapshotOfAnOldManager_IsNeverTheLatest()
    {
        _snapshots[1].IsForeign = true;

        Assert.Equal("1", LatestOf(_choice));
        Assert.Equal("2", _choice.From(_snapshots, "2").Id);
    }

    [Fact]
    public void VolumeThatStartedAgainEmpty_IsNeverTakenSilently()
    {
        _snapshots[1].Lineage = "second";
        var choice = _choice with { Lineage = "second" };

        AssertRefused(choice, "started again empty");
        Assert.Contains("started again empty", Assert.Single(choice.DoubtsAbout(_snapshots, _snapshots[1])).Text);
        Assert.Equal("2", LatestOf(choice with { IsChosen = true }));

        _snapshots[1].Time.Seconds = 30 * 24 * 60 * 60;
        AssertRefused(choice, "started again empty");
        _snapshots[1].SizeBytes = 1;
        Assert.Equal("2", LatestOf(choice));
        Assert.Single(choice.DoubtsAbout(_snapshots, _snapshots[1]));
    }

    private string LatestOf(SnapshotChoice choice) => choice.From(_snapshots, SnapshotChoice.Latest).Id;

    private void AssertRefused(SnapshotChoice choice, string text) =>
        Assert.Contains(text, Assert.Throws<UseCaseException>(() => LatestOf(choice)).Message);
}
