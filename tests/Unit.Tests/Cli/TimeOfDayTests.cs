using SwarmOrleans.Compose.Grammars;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class TimeOfDayTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 2, 3, 30, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("03:00", 150)]
    [InlineData("5:30:00", 0)]
    [InlineData("06:00", 1410)]
    [InlineData("03:00Z", 30)]
    [InlineData("12:00+09:00", 30)]
    [InlineData("22:00-05:00", 30)]
    public void Time_IsItsLastOccurrence(string text, int minutesAgo)
    {
        var zone = TimeZoneInfo.CreateCustomTimeZone("east", TimeSpan.FromHours(2), null, null);
        Assert.Equal(Now.AddMinutes(-minutesAgo), Timestamps.LastOccurrence("--since", text, Now, zone));
    }

    [Fact]
    public void Range_MayEndLaterToday()
    {
        var end = Timestamps.ParseEnd("--until", "04:00Z", Now, Timestamps.Parse("--since", "03:00Z", Now));
        Assert.Equal(Now.AddMinutes(30), end.ToDateTimeOffset());
    }
}
