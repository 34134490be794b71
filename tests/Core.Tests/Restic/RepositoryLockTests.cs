using SwarmOrleans.Restic;

namespace SwarmOrleans.Tests.Unit.Restic;

public sealed class RepositoryLockTests
{
    [Theory]
    [InlineData("m1", "false", false)]
    [InlineData("m1.example.com", "true", true)]
    public void Lock_HasItsHostWithoutADomain(string hostname, string exclusive, bool isExclusive)
    {
        var output =
            $$"""{"time":"1970-01-01T00:00:00Z","exclusive":{{exclusive}},"hostname":"{{hostname}}","pid":7}""";

        var expected = new RepositoryLock(hostname, isExclusive) { ProcessId = 7, Time = DateTimeOffset.UnixEpoch };
        Assert.Equal(expected, ResticOutput.LockOf(output));
        Assert.Equal("m1", expected.MachineName);
    }

    [Fact]
    public void DeadLock_WaitsForALiveOneOfItsHost_UnlessItHasExpired()
    {
        var now = DateTimeOffset.UnixEpoch.AddHours(1);
        RepositoryLock[] live = [Lock("m1", minutes: 1)];

        Assert.Equal(["m2"], ResticLocks.HostnamesFor([Lock("m1", 29), Lock("m2", 29), Lock("m2", 1)], live, now));
        Assert.Equal(["swarmd.invalid"], ResticLocks.HostnamesFor([Lock("m1", 31)], live, now));

        RepositoryLock Lock(string hostname, int minutes) => new(hostname, false) { Time = now.AddMinutes(-minutes) };
    }

    [Theory]
    [InlineData("")]
    [InlineData("""{"hostname":"m1"}""")]
    public void LockOfAnUnknownKind_IsAnError(string output) =>
        Assert.Throws<ResticException>(() => ResticOutput.LockOf(output));
}
