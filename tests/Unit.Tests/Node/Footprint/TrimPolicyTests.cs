using SwarmOrleans.Daemon.Footprint;

namespace SwarmOrleans.Tests.Unit.Standby;

public sealed class TrimPolicyTests
{
    [Theory]
    [InlineData(1, 10, 100, 0, "None", "Compact")]
    [InlineData(1, 10, 102, 100, "Compact", "None")]
    [InlineData(1, 10, 105, 100, "Compact", "Compact")]
    [InlineData(1, 80, 315, 300, "Compact", "None")]
    [InlineData(500, 50, 300, 100, "Compact", "None")]
    [InlineData(1, 50, 300, 100, "Compact", "Compact")]
    [InlineData(1, 900, 1200, 100, "Compact", "Background")]
    [InlineData(1, 900, 1200, 1200, "Background", "None")]
    [InlineData(1, 50, 1200, 1200, "Background", "Compact")]
    public void OnlyAnIdleProcessThatHasGrownIsTrimmed_AndALargeHeapIsNeverPaused(long allocatedMiB, long heapMiB, long residentMiB, long trimmedMiB, string last, string expected) =>
        Assert.Equal(expected, TrimPolicy.Decide(default, new(allocatedMiB << 20, heapMiB << 20, residentMiB << 20), trimmedMiB << 20, Enum.Parse<Trim>(last)).ToString());
}
