using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Scenarios;

namespace SwarmOrleans.Tests.Simulation.ClusterVolumes;

public sealed class CsiSimulationTests
{
    [Fact]
    public void Csi_SingleWriterVolume_IsNeverPublishedOnTwoNodes() =>
        new Campaign("csi", seed => new CsiScenario(seed).Run()).Run("1-2");

    [Fact]
    public void Csi_ContainerThatRestartsInPlace_HasItsVolumeAtEachStart() =>
        new Campaign("csi in place", seed => new CsiScenario(seed, restartsInPlace: true).Run()).Run("1-2");

    [Fact]
    public void OneSeed_IsOneRun() => Assert.Equal(new CsiScenario(7).Run(), new CsiScenario(7).Run());

    [Fact]
    public void DetachFromARunningNode_IsNoticed() => Assert.Contains(
        Enumerable.Range(1, 100), seed => Record.Exception(() => new CsiScenario(seed, fences: false).Run()) is ViolationException { Checker: nameof(SimStorage) });
}
