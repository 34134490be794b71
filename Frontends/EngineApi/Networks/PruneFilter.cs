using System.Globalization;
using SwarmOrleans.Compose;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Networks;

/// <summary>The <c>label</c>, <c>label!</c> and <c>until</c> filters of a prune request.</summary>
internal sealed class PruneFilter(Filters filters, DateTimeOffset now)
{
    private readonly DateTimeOffset _until = filters["until"] switch
    {
        [] => DateTimeOffset.MaxValue,
        [var text] => ParseTime(text, now),
        _ => throw ApiException.BadRequest("more than one until filter specified"),
    };

    // As in Docker, several label! filters exclude only a network that has all of those labels.
    public bool Matches(Network network) => network.Meta.CreatedAt.ToDateTimeOffset() <= _until
        && HasAll(network, filters["label"]) && (filters["label!"].Count == 0 || !HasAll(network, filters["label!"]));

    private static bool HasAll(Network network, IEnumerable<string> labels) => labels.Select(label => label.Split('=', 2))
        .All(parts => network.Spec.Annotations.Labels.TryGetValue(parts[0], out var value) && (parts.Length == 1 || parts[1] == value));

    private static DateTimeOffset ParseTime(string text, DateTimeOffset now)
    {
        try
        {
            return decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds) ? DateTimeOffset.UnixEpoch.AddSeconds((double)seconds)
                : text.LastIndexOf('-') > 0 ? DateTimeOffset.Parse(text, CultureInfo.InvariantCulture)
                : now - Durations.Parse("until", text).ToTimeSpan();
        }
        catch (Exception e) when (e is InvalidValueException or FormatException or ArgumentOutOfRangeException)
        {
            throw ApiException.BadRequest($"until: \"{text}\" must be a duration such as 24h, a date or a Unix timestamp");
        }
    }
}
