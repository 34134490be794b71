using SwarmOrleans.Tests.Simulation.Scenarios;

namespace SwarmOrleans.Tests.Simulation.Losses;

public sealed class LossCampaignTests
{
    [Fact]
    public void Losses_AreAsAnnounced_AndTheLeastThereAre() => new Campaign("losses", LossCampaign.Run).Run("1-6");
}
