using System.Globalization;
using Google.Protobuf.WellKnownTypes;
using Microsoft.AspNetCore.WebUtilities;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Web.History;

/// <summary>The time range of a page's charts, events and logs, from its URL. Without one, they are live.</summary>
public sealed record TimeRange
{
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(15);

    public static IReadOnlyList<(string Name, int Hours)> Presets { get; } =
        [("1h", 1), ("6h", 6), ("24h", 24), ("7d", 7 * 24), ("14d", 14 * 24), ("30d", 30 * 24)];

    /// <summary>Null while it is live.</summary>
    public Timestamp? From { get; private init; }

    /// <summary>Not after the present.</summary>
    public required Timestamp To { get; init; }

    /// <summary>The time that the log opens at; null for its end.</summary>
    public Timestamp? At { get; private init; }

    public bool IsLive => From is null;

    /// <summary>Its parameters, for a URL; empty while it is live.</summary>
    public string Query { get; private init; } = "";

    /// <summary>Why the URL's range is not used; null if it is.</summary>
    public string? Error { get; private init; }

    public static TimeRange Parse(string query, DateTimeOffset now)
    {
        var values = QueryHelpers.ParseQuery(query);
        var live = new TimeRange { To = now.ToTimestamp() };
        if (values.TryGetValue("range", out var name))
        {
            var hours = Presets.FirstOrDefault(preset => preset.Name == name).Hours;
            return hours > 0
                ? live with { From = now.AddHours(-hours).ToTimestamp(), Query = $"range={name}" }
                : live with { Error = $"range must be one of {string.Join(", ", Presets.Select(p => p.Name))}" };
        }

        if (!values.ContainsKey("from") && !values.ContainsKey("to"))
        {
            return live;
        }

        var from = TimeOf(values.GetValueOrDefault("from"));
        var to = TimeOf(values.GetValueOrDefault("to"));
        if (from is null || to is null)
        {
            return live with { Error = "from and to must be times such as 2030-01-01T03:00:00Z" };
        }

        var end = to < live.To ? to : live.To;
        if (from.Seconds >= end.Seconds)
        {
            return live with { Error = "from must be before to, and in the past" };
        }

        var at = TimeOf(values.GetValueOrDefault("at"));
        return new TimeRange { From = from, To = end, At = at, Query = QueryOf(from, to, at) };
    }

    /// <summary>The time up to now, for a query that has no URL.</summary>
    public static TimeRange Last(TimeSpan length, DateTimeOffset now) =>
        new() { From = (now - length).ToTimestamp(), To = now.ToTimestamp() };

    /// <summary>The parameters of a range around an event.</summary>
    public static string Around(TimelineEvent happened) =>
        QueryOf(happened.First - Margin.ToDuration(), happened.Last + Margin.ToDuration(), happened.Last);

    public static string QueryOf(Timestamp from, Timestamp to, Timestamp? at = null) =>
        $"from={Format(from)}&to={Format(to)}{(at is null ? "" : $"&at={Format(at)}")}";

    public static string Format(Timestamp time) =>
        time.ToDateTime().ToString("yyyy-MM-dd'T'HH:mm:ss.FFF'Z'", CultureInfo.InvariantCulture);

    /// <summary>Whether an event goes on after the range. It is then listed at its start.</summary>
    internal bool EndsBefore(TimelineEvent happened) => !IsLive && happened.Last > To;

    /// <summary>The range of a log subscription.</summary>
    internal void Limit(SubscribeLogsRequest request)
    {
        if (IsLive)
        {
            request.Saved = null;
            return;
        }

        request.Saved ??= new SavedLogSelector();
        request.Options.Since = From;
        request.Options.Until = To;
    }

    internal static Timestamp? TimeOf(string? text)
    {
        const DateTimeStyles Utc = DateTimeStyles.AssumeUniversal;
        var isTime = DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, Utc, out var time);
        return isTime && time >= DateTimeOffset.UnixEpoch ? time.ToTimestamp() : null;
    }
}
