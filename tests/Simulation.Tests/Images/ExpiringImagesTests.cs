using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Scenarios;

namespace SwarmOrleans.Tests.Simulation.Images;

public sealed class ExpiringImagesTests
{
    [Fact]
    public void Images_OutliveTheirUseByAWeek_AndThenGo() =>
        new Campaign("image expiry", seed => new ExpiringImages(seed).Run()).Run("1-3");

    [Theory]
    [InlineData(7, ExpiringImages.KeptCheck)]
    [InlineData(0, ExpiringImages.ExpiredCheck)]
    public void PlantedFault_TripsItsCheck(int clockRate, string check)
    {
        var violation = Assert.Throws<ViolationException>(() => new ExpiringImages(1) { ClockRate = clockRate }.Run());

        Assert.Equal(check, violation.Checker);
    }
}
