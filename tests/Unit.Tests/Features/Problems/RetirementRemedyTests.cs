using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Maintenance;
using SwarmOrleans.Tests.Unit.Silo.Maintenance;

namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class RetirementRemedyTests : RemedyTest
{
    [Fact]
    public async Task Retirement_EndsWithTheRepeatedCommand_OnceTheMachineHasLeft()
    {
        await RetireAsync();

        await RemedyAsync("finish it", async () =>
        {
            SetState("a", NodeStatus.Types.State.Down);
            Assert.Contains("Node a is retired", await CtlAsync("node retire a"));
        });

        Assert.Null(View.Find<Node>("a"));
    }

    [Fact]
    public async Task Retirement_EndsWithItsCancellation()
    {
        await RetireAsync();

        await RemedyAsync("keep the node", choice: 1);

        Assert.False(View.Find<Node>("a").IsDrained());
    }

    private Task<MaintenancePlan> RetireAsync()
    {
        var world = new MaintenanceWorld();
        WithVolumes = world.Swarm;
        EachSecond = () => world.AdvanceAsync(steps: 1);
        MoreServices.Add(
            new MaintenanceService(new(Store), world.Reboots, world.Retirements, world.Replacements, failures: null!));
        return world.Retirements.BeginAsync(new() { NodeId = "a" }, Stop);
    }
}
