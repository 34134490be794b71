using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Reconciling;
using SwarmOrleans.Tests.Unit.Control;
using SwarmOrleans.Tests.Unit.ServiceSettings;

namespace SwarmOrleans.Tests.Unit.Reconciling;

public sealed class StopTimeoutTests : ReconciledTest
{
    [Fact]
    public async Task CommitThatWaitsForQuorum_DoesNotUseUpTheTimeout()
    {
        await ServiceAsync("create --name db --image old");
        await ReportAsync("db", TaskState.Running);
        await DoAsync("service", "update", "db", "--env-add", "A=1");
        var slow = new FailingStore(World.Store, (_, commit) =>
        {
            World.Time.Advance(TimeSpan.FromMinutes(2));
            return commit();
        });
        var runner = new ServiceRunner(slow, new RandomIdSource(new Random(1)), World.Time);

        await runner.ReconcileAsync(Named("db").Id, ControlWorld.Stop);
        Assert.Equal(TaskState.Ready, Assert.Single(Live("db")).DesiredState);

        World.Time.Advance(TimeSpan.FromMinutes(1));
        await runner.ReconcileAsync(Named("db").Id, ControlWorld.Stop);
        Assert.Equal(TaskState.Running, Assert.Single(Live("db")).DesiredState);
    }
}
