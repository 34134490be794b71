using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;

namespace SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

/// <summary>A copy on node b that became stale before a backup has nothing newer than that backup.</summary>
public sealed class StaleTimeTests
{
    private readonly ClaimWorld _world = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private VolumeCopy Copy => _world.View.LocalVolumes.Copy("b", "data")!;

    [Fact]
    public async Task LaterChangesOfItsRow_DoNotMakeItNewer_UntilItIsUsedAgain()
    {
        await _world.ReportAsync("b", "data");
        var before = NextMinute();
        await MarkAsync(Mark.Stale);
        var after = NextMinute();
        NextMinute();

        var inventory = new VolumeInventory { Local = { "data" }, HasOptions = true, Options = { ["data"] = "o=ro" } };
        await _world.Catalog.ReportAsync("b", inventory, Stop);
        Assert.True(Copy.Meta.UpdatedAt > after);
        Assert.True(IsNewerThan(before));
        Assert.False(IsNewerThan(after));

        await MarkAsync(Mark.Stale);
        Assert.False(IsNewerThan(after));

        await MarkAsync(Mark.Chosen);
        await MarkAsync(Mark.Stale);
        Assert.True(IsNewerThan(after));
    }

    private Timestamp NextMinute()
    {
        _world.Pass(TimeSpan.FromMinutes(1));
        return _world.Now.ToTimestamp();
    }

    private async Task MarkAsync(Mark mark) =>
        await _world.Store.CommitAsync(new StoreTransaction().SetMark(_world.View, "b", "data", mark), Stop);

    private bool IsNewerThan(Timestamp backup) => RestoreCopies.MayBeNewer(
        new VolumeRestore { Progress = new RestoreProgress { RestoredTime = backup } }, Copy);
}
