using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Restoring;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Tests.Unit.Silo.OffsiteBackups;

public sealed class RestoreStepTests
{
    [Fact]
    public void BindMount_IsDownloadedAfterTheVolumesOfItsNode()
    {
        var world = new ClaimWorld();
        List<VolumeRestore> planned =
        [
            new() { Id = "bind", Volume = "/srv/files", Bind = new BindSource(), TargetNodeId = "a" },
            new() { Id = "volume", Volume = "data", TargetNodeId = "a" },
        ];
        var rows = planned.ConvertAll(row => RestoreRows.Prepare(world.View, row, row.Id, []));
        RestoreRows.Group(world.View, rows, new RestorePlan(), DateTimeOffset.UnixEpoch);
        world.Commit(new StoreTransaction().Create(rows[0]).Create(rows[1]));
        Assert.Null(RestoreCommands.DueFor(world.View, rows[0]));

        var downloaded = RestoreCommands.Answered(world.View.Find<VolumeRestore>("volume")!, new RestoreReply());
        world.Commit(new StoreTransaction().Update(downloaded));
        Assert.NotNull(RestoreCommands.DueFor(world.View, rows[0]));
    }

    [Theory]
    [InlineData(RestoreContent.Former, false)]
    [InlineData(RestoreContent.Restored, true)]
    public async Task ReaderOfABindMount_IsRestartedOnlyIfItsSourceWasMissing(RestoreContent content, bool restarts)
    {
        var world = new ClaimWorld();
        await world.DeployAsync(ClaimWorld.Spec("web", "/srv/conf:ro"));
        var task = world.Tasks("web")[0];
        var bind = new BindSource { IsReadOnly = true };
        var planned = new VolumeRestore { Id = "r", Volume = "/srv/conf", Bind = bind, TargetNodeId = task.NodeId };
        var row = RestoreRows.Prepare(world.View, planned, "operation", [task.ServiceId]);
        RestoreRows.Group(world.View, [row], new RestorePlan(), DateTimeOffset.UnixEpoch);
        world.Commit(new StoreTransaction().Create(RestoreCommands.Answered(row, new() { Content = content })));

        while (RestoreSteps.Next(world.View, row, TimeSpan.Zero, DateTimeOffset.MaxValue.AddYears(-1)) is { } write)
        {
            world.Commit(write);
            await world.SettleAsync();
        }

        Assert.Equal(Step.Finishing, world.View.Find<VolumeRestore>(row.Id)!.Progress.Step);
        Assert.Equal(restarts, Assert.Single(world.Tasks("web")).Id != task.Id);
    }
}
