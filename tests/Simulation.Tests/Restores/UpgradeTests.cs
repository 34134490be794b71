using SwarmOrleans.Tests.Simulation.Scenarios;

namespace SwarmOrleans.Tests.Simulation.Restores;

public sealed class UpgradeTests
{
    [Fact]
    public void Upgrades_WithAFaultAtEachStep_KeepEveryRow_AndTheImageThatFitsTheData() =>
        new Campaign("upgrades", seed => new UpgradeFaults(seed).Run()).Run("0-13");
}
