using Docker.DotNet.Models;
using SwarmOrleans.Agent.Docker;

namespace SwarmOrleans.Tests.Unit.Agent.Docker;

public sealed class LogLimitTests
{
    [Theory]
    [InlineData(null, "json-file", "json-file max-file=5 max-size=20m")]
    [InlineData(" tag=x", "json-file", "json-file max-file=5 max-size=20m tag=x")]
    [InlineData("json-file max-file=2", "json-file", "json-file max-file=2 max-size=20m")]
    [InlineData(null, "json-file max-file=9", "json-file max-size=20m")]
    [InlineData("json-file", "local max-size=1m", "json-file max-file=5 max-size=20m")]
    public void UnlimitedJsonFile_GetsTheLimit(string? asked, string engine, string expected)
    {
        var limited = LogLimit.Limit(Parse(asked), Parse(engine)!)!;
        var options = limited.Config.Select(o => $"{o.Key}={o.Value}").Order(StringComparer.Ordinal);
        Assert.Equal(expected, string.Join(' ', options.Prepend(limited.Type)));
    }

    [Theory]
    [InlineData(null, "journald")]
    [InlineData(null, "json-file max-size=1g")]
    [InlineData("json-file", "json-file max-size=1g")]
    [InlineData(" max-size=1m", "json-file")]
    [InlineData(" tag=x", "syslog")]
    [InlineData("none", "json-file")]
    public void OtherLogs_AreLeftAlone(string? asked, string engine)
    {
        var config = Parse(asked);
        Assert.Same(config, LogLimit.Limit(config, Parse(engine)!));
    }

    private static LogConfig? Parse(string? text)
    {
        if (text?.Split(' ') is not [var driver, .. var options])
        {
            return null;
        }

        var config = options.ToDictionary(o => o.Split('=')[0], o => o.Split('=')[1]);
        return new LogConfig { Type = driver, Config = config };
    }
}
