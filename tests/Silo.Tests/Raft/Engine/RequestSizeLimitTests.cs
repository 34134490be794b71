using SwarmOrleans.Raft.Engine;

namespace SwarmOrleans.Tests.Silo.Raft.Engine;

public sealed class RequestSizeLimitTests
{
    private static readonly TimeSpan TargetLatency = TimeSpan.FromMilliseconds(100);

    [Theory]
    [InlineData(1_000_000_000, RequestSizeLimit.MaxBytes, RequestSizeLimit.MaxBytes)]
    [InlineData(10_000_000, 500_000, 1_500_000)]
    [InlineData(1_000_000, 50_000, 150_000)]
    [InlineData(100_000, RequestSizeLimit.MinBytes, RequestSizeLimit.MinBytes)]
    public void Requests_AreAsLongAsTheLinkAllows(double bytesPerSecond, long least, long most)
    {
        var bound = new RequestSizeLimit(TargetLatency);
        for (var i = 0; i < 20; i++)
        {
            bound.Observe(bound.Bytes, TimeSpan.FromSeconds(bound.Bytes / bytesPerSecond));
        }

        Assert.InRange(bound.Bytes, least, most);
    }

    [Fact]
    public void ShortRequests_SayNothingOfTheLink()
    {
        var bound = new RequestSizeLimit(TargetLatency);
        bound.Observe(100, TimeSpan.Zero);
        Assert.Equal(RequestSizeLimit.FirstBytes, bound.Bytes);
    }
}
