using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using Operation = SwarmOrleans.Contracts.VolumeOperation.Types.Type;

namespace SwarmOrleans.Tests.Unit.Orchestration;

public sealed class SuspensionStepTests
{
    [Fact]
    [Covers("VOL-6")]
    public void Backup_SuspendsARunningTask_AndKeepsIt()
    {
        var world = WorldOf();
        var id = world.Wanted[0].Id;

        Lock(world, Operation.Backup);
        Assert.Equal([(id, true)], world.Tasks.Select(task => (task.Id, task.IsSuspended)));
        world.FailOver();
        world.MustBeSettled();

        Lock(world, null);
        Assert.Equal([(id, false)], world.Tasks.Select(task => (task.Id, task.IsSuspended)));
        Assert.Single(world.Wanted);
    }

    [Theory]
    [InlineData("earlier agent")]
    [InlineData("stock engine")]
    [InlineData("not started")]
    public void Backup_ReplacesATaskThatCannotBeSuspended(string obstacle)
    {
        var world = WorldOf(obstacle == "not started" ? TaskState.Preparing : TaskState.Running);
        var task = world.Wanted[0];
        world.Nodes["n1"].Description.ProtocolLevel = obstacle == "earlier agent" ? 1u : ProtocolLevels.Current;
        world.Nodes["n1"].Description.IsEngine = obstacle == "stock engine";

        Lock(world, Operation.Backup);

        Assert.Equal((false, false), (world.Fresh(task).IsSuspended, world.Fresh(task).IsWanted()));
        Assert.Single(world.Wanted);
    }

    [Theory]
    [InlineData(Operation.Move)]
    [InlineData(Operation.Restore)]
    public void OtherOperation_ReplacesASuspendedTask(Operation operation)
    {
        var world = WorldOf();
        var task = world.Wanted[0];
        Lock(world, Operation.Backup);

        Lock(world, operation);

        Assert.Equal((false, TaskState.Shutdown), (world.Fresh(task).IsSuspended, world.Fresh(task).Observed()));
    }

    private static ServiceWorld WorldOf(TaskState reached = TaskState.Running)
    {
        var mount = new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = "/data" };
        var world = new ServiceWorld(nodes: 1, configure: spec => spec.Task.Container.Mounts.Add(mount))
        {
            Agent = _ => reached,
        };
        world.Nodes["n1"].Description.ProtocolLevel = ProtocolLevels.Current;
        world.Settle();
        return world;
    }

    // The scheduler places no task on a locked volume.
    private static void Lock(ServiceWorld world, Operation? operation)
    {
        world.Locking = operation;
        world.CanPlace = _ => operation is null;
        world.Settle();
    }
}
