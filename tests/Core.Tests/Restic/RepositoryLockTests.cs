using SwarmOrleans.Restic;

namespace SwarmOrleans.Tests.Unit.Restic;

public sealed class RepositoryLockTests
{
    [Theory]
    [InlineData("m1", "false", false)]
    [InlineData("m1.example.com", "true", true)]
    public void Lock_HasItsHostWithoutADomain(string hostname, string exclusive, bool isExclusive)
    {
        var output = $$"""{"time":"2027-01-08T13:32:56Z","exclusive":{{exclusive}},"hostname":"{{hostname}}"}""";

        Assert.Equal(new RepositoryLock("m1", isExclusive), ResticOutput.LockOf(output));
    }

    [Theory]
    [InlineData("")]
    [InlineData("""{"hostname":"m1"}""")]
    public void LockOfAnUnknownKind_IsAnError(string output) =>
        Assert.Throws<ResticException>(() => ResticOutput.LockOf(output));
}
