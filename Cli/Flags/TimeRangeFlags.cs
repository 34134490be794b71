using System.CommandLine;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Platform;

namespace SwarmOrleans.Cli.Flags;

/// <summary><c>--since</c> and <c>--until</c>.</summary>
/// <param name="subject">What the command shows, such as "logs".</param>
internal sealed class TimeRangeFlags(string subject)
{
    public Option<string?> Since { get; } = new("--since")
    {
        Description = $"show {subject} since a timestamp (2030-01-01T12:00:00+02:00, 03:00) or relative time (10m, 7d)",
    };

    public Option<string?> Until { get; } = new("--until")
    {
        Description = $"show {subject} until a timestamp or relative time",
    };

    /// <summary>Each is null if it is not given.</summary>
    public (Timestamp? Since, Timestamp? Until) Read(ParseResult result)
    {
        var now = TimeProvider.System.GetUtcNow();
        var since = result.GetValue(Since) is { } first ? Timestamps.Parse(Since.Name, first, now) : null;
        var until = result.GetValue(Until) is { } last ? Timestamps.ParseEnd(Until.Name, last, now, since) : null;
        if (until?.CompareTo(since) < 0)
        {
            throw new CommandException("--until: must not be before --since; a relative time counts back from now");
        }

        return (since, until);
    }
}
