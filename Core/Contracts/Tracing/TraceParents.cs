using System.Diagnostics;

namespace SwarmOrleans.Contracts;

/// <summary>Encodes trace context as a W3C <c>traceparent</c> for RPCs, Raft entries and assignments.</summary>
public static class TraceParents
{
    /// <summary>Name of the header that carries it in calls.</summary>
    public const string Header = "traceparent";

    /// <summary>The traceparent for children of <paramref name="activity"/>; empty if it is not sampled.</summary>
    public static string Of(Activity? activity) => activity is { Recorded: true, IsStopped: false }
        ? $"00-{activity.TraceId}-{activity.SpanId}-01"
        : "";

    /// <summary>The parsed context; the default if it is invalid or not sampled.</summary>
    public static ActivityContext Parse(string? text) =>
        ActivityContext.TryParse(text, null, isRemote: true, out var context) && context.TraceFlags.HasFlag(ActivityTraceFlags.Recorded) ? context : default;
}
