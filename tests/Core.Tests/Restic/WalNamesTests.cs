using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Tests.Unit.Restic;

/// <summary>The tags of continuous backups, and the IDs of their points in time.</summary>
public sealed class WalNamesTests
{
    [Fact]
    public void AnySpan_SurvivesItsTags_AndAGarbledOneIsUsableOrIgnored()
    {
        var random = new Random(1);
        for (var round = 0; round < 1000; round++)
        {
            var span = new WalSpan { ChainId = "c", Start = (ulong)random.NextInt64(), End = ulong.MaxValue };
            span.Until = new() { Seconds = random.Next(), Nanos = random.Next(1_000_000_000) };
            span.Server = new PostgresServer { SegmentBytes = 1 << 24, Libraries = "a, wal=ü\n" };
            var tags = WalTags.Of(span);
            var garbled = string.Concat(tags.Select(c => random.Next(50) == 0 ? (char)random.Next(45, 123) : c));

            Assert.Equal(span, WalTags.SpanIn([.. tags.Split(',')]));
            if (WalTags.SpanIn([.. garbled.Split(',')]) is { } read)
            {
                Assert.True(read.Start <= read.End && read.Server.SegmentBytes > 0);
                Assert.Null(Record.Exception(() => read.Until.ToDateTimeOffset()));
            }
        }
    }

    [Fact]
    public void AnyPoint_SurvivesItsId()
    {
        var random = new Random(1);
        Assert.Equal(("0123abcd", null), WalPointIds.Parse(WalPointIds.Of("0123abcdef", null).ToUpperInvariant()));
        for (var round = 0; round < 1000; round++)
        {
            var time = DateTimeOffset.UnixEpoch.AddTicks(10 * random.NextInt64(100_000_000_000_000_000));
            Assert.Equal(("0123abcd", time), WalPointIds.Parse(WalPointIds.Of("0123abcdef", time)));
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("0123abcd")]
    [InlineData("wal-0123-end")]
    [InlineData("wal-0123abcd-")]
    [InlineData("wal-0123abcd--1")]
    [InlineData("wal-0123abcd-+1")]
    [InlineData("wal-0123abcd-999999999999999999")]
    public void OtherText_IsNoPoint(string id) => Assert.Null(WalPointIds.Parse(id));
}
