using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.Scenarios;

namespace SwarmOrleans.Tests.Simulation.Continuous;

public sealed class WalCampaignTests
{
    [Fact]
    public void Streams_UnderFaults_KeepTheirInvariants() =>
        new Campaign("streams", seed => WalFaults.Run(seed)).Run("5-8");

    [Theory]
    [InlineData(InjectedBug.ForgetKeepSize, WalEvent.Restart, Invariant.Setting)]
    [InlineData(InjectedBug.ReceiveInPlace, WalEvent.Rollback, Invariant.NoOverwrite)]
    [InlineData(InjectedBug.OverlookGaps, WalEvent.RemovedWal, Invariant.NewChain)]
    [InlineData(InjectedBug.IgnorePartialSegment, WalEvent.Takeover, Invariant.ExactReplay)]
    [InlineData(InjectedBug.ForgetSeals, WalEvent.Takeover, Invariant.Seal)]
    [InlineData(InjectedBug.TrimBeforeUpload, WalEvent.Base, Invariant.Retention)]
    [InlineData(InjectedBug.ConfirmBlindly, WalEvent.Stall, Invariant.StatedLoss)]
    [InlineData(InjectedBug.TryBaseAlone, WalEvent.Base, Invariant.Trial)]
    public void Sabotage_OfAStream_IsNoticed(InjectedBug bug, WalEvent first, Invariant broken)
    {
        var violation = Assert.Throws<ViolationException>(() => WalFaults.Run((int)first, bug));
        Assert.True(violation.Checker == broken.ToString(), violation.Message);
    }
}
