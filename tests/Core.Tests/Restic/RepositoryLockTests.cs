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

        var expected = new RepositoryLock("m1", isExclusive) { ProcessId = 7, Time = DateTimeOffset.UnixEpoch };
        Assert.Equal(expected, ResticOutput.LockOf(output));
    }

    [Theory]
    [InlineData(true, 0, true)]
    [InlineData(false, 29, false)]
    [InlineData(false, 31, true)]
    public void Lock_IsStale_OnceItHasExpired_OrItsProcessIsNoRestic(bool isOfThisMachine, int minutes, bool isStale)
    {
        var held = new RepositoryLock(isOfThisMachine ? Environment.MachineName : "elsewhere", IsExclusive: true)
        {
            ProcessId = Environment.ProcessId,
            Time = DateTimeOffset.UnixEpoch,
        };

        Assert.Equal(isStale, ResticLocks.IsStale(held, held.Time.AddMinutes(minutes)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("""{"hostname":"m1"}""")]
    public void LockOfAnUnknownKind_IsAnError(string output) =>
        Assert.Throws<ResticException>(() => ResticOutput.LockOf(output));
}
