using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.Scenarios;

namespace SwarmOrleans.Tests.Simulation.Guarding;

/// <summary>The volume guard in virtual time (VOL-9, VOL-10, VOL-11, NOD-3).</summary>
public sealed class WritersTests
{
    [Fact]
    public void Writers_ThroughIncidents_NeverShareOrLoseTheDatabasesVolume() =>
        new Campaign("writers", seed => new WritersScenario(seed).Run()).Run("1-12");

    [Theory]
    [InlineData(InjectedBug.IgnoreOtherWriters, nameof(WriterChecker))]
    [InlineData(InjectedBug.IgnoreIdentities, nameof(CopyChecker))]
    public void Sabotage_OfTheGuard_IsNoticed(InjectedBug bug, string checker)
    {
        var violation = Assert.Throws<ViolationException>(() =>
        {
            for (var seed = 1; seed <= 10; seed++)
            {
                new WritersScenario(seed, bug).Run();
            }
        });

        Assert.Equal(checker, violation.Checker);
    }
}
