using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.Recovering;

public sealed class ReplayedWorkTests
{
    [Fact]
    public async Task MoveAndRestore_InAStateBackup_AreNotCarriedOutAgain()
    {
        var world = (await GuardWorld.StartAsync(VolumeAffinity.Require)).Swarm;
        var request = new LocalVolumeRequest { Volume = GuardWorld.Data, NodeId = "b", Force = true };
        var move = await world.Operations.CheckAsync(VolumeOperation.Types.Type.Move, request, CancellationToken.None);
        move = await world.Operations.StartAsync(move, request, CancellationToken.None);
        var row = RestoreRows.Prepare(world.View, new() { Id = "r", Volume = "files", TargetNodeId = "a" }, "o", []);
        RestoreGroups.Of(world.View, new([row], new RestorePlan { DiscardsFormer = true }, []), world.Now);
        world.Commit(new StoreTransaction().Create(row));

        var entry = new StoreTransaction().BeginNewHistory();
        ReplayedWork.End(entry, world.View, world.Now);
        world.Commit(entry);

        Assert.False(world.View.Find<VolumeOperation>(move.Id)!.IsLocking);
        Assert.Equal(RestoreProgress.Types.Outcome.Cancelled, world.View.Find<VolumeRestore>("r")!.Progress.Outcome);
    }
}
