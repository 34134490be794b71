using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.Scenarios;

namespace SwarmOrleans.Tests.Simulation.Guarding;

/// <summary>The volume guard in virtual time (VOL-9, VOL-10, VOL-11, NOD-3, LIF-2).</summary>
public sealed class WritersTests
{
    [Fact]
    public void Writers_ThroughIncidents_NeverShareOrLoseTheDatabasesVolume() =>
        new Campaign("writers", seed => new WritersScenario(seed, restartsInPlace: false).Run()).Run("1-2");

    [Fact]
    public void Writers_ThatRestartInPlace_NeverShareOrLoseTheDatabasesVolume() =>
        new Campaign("writers in place", seed => new WritersScenario(seed, restartsInPlace: true).Run()).Run("1-2");

    [Theory]
    [InlineData(InjectedBug.IgnoreOtherWriters, nameof(WriterChecker), false)]
    [InlineData(InjectedBug.IgnoreOtherWriters, nameof(WriterChecker), true)]
    [InlineData(InjectedBug.IgnoreIdentities, nameof(CopyChecker), false)]
    [InlineData(InjectedBug.IgnoreIdentities, nameof(CopyChecker), true)]
    public void Sabotage_OfTheGuard_IsNoticed(InjectedBug bug, string checker, bool restartsInPlace)
    {
        var violation = Assert.Throws<ViolationException>(() =>
        {
            for (var seed = 1; seed <= 10; seed++)
            {
                new WritersScenario(seed, restartsInPlace, bug).Run();
            }
        });

        Assert.Equal(checker, violation.Checker);
    }
}
