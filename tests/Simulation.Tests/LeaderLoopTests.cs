using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation;

/// <summary>
/// A loop that is registered runs in every simulation, or fails it, unless <see cref="SimLoops"/> has a reason.
/// </summary>
public sealed class LeaderLoopTests
{
    [Fact]
    public void EveryLeaderLoop_IsRegisteredOnce()
    {
        var loops = typeof(ILeaderLoop).Assembly.GetTypes()
            .Where(t => t.IsClass && t.IsAssignableTo(typeof(ILeaderLoop)));

        Assert.Equal(loops.Select(t => t.Name).Order(), SimLoops.Registered.Select(r => r.Loop.Name).Order());
    }

    [Fact]
    public void EveryLoopThatIsLeftOut_IsRegistered_AndHasAReason() => Assert.All(SimLoops.LeftOut, left =>
    {
        Assert.Contains(SimLoops.Registered, registration => registration.Loop == left.Key);
        Assert.NotEmpty(left.Value);
    });
}
