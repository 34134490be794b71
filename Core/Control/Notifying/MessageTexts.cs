using System.Text;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Monitoring;
using Event = SwarmOrleans.Contracts.Notification.Types.Event;

namespace SwarmOrleans.Control.Notifying;

/// <summary>A message as plain text for people. Pure.</summary>
internal static class MessageTexts
{
    // For the last two lines.
    private const int Reserved = 60;

    public static string Title(NotificationChannel channel, Notification message)
    {
        var count = message.Problems.Count + message.Omitted;
        var what = $"{count} problems";
        if (count == 1)
        {
            what = message.Problems.Count == 1 ? message.Problems[0].Object.Title() : "1 problem";
        }

        var title = message.Event switch
        {
            Event.Opened => $"{message.Problems[0].Severity.Word().ToUpperInvariant()}: {what}",
            Event.Resolved => $"RESOLVED: {what}",
            _ => "TEST",
        };
        var prefix = channel.Label.Length > 0 ? $"[{channel.Label}] " : "";
        return Truncation.To(140, OneLine(prefix + title));
    }

    /// <summary>The problems that fit in that many characters, a count of the others, and the event ID.</summary>
    public static string Body(Notification message, int maxLength)
    {
        var text = new StringBuilder();
        if (message.Event == Event.Test)
        {
            text.Append("This channel works.\n");
        }

        var shown = 0;
        foreach (var problem in message.Problems)
        {
            var entry = Truncation.To(maxLength - Reserved - 1, EntryOf(message, problem));
            if (text.Length + entry.Length + 1 > maxLength - Reserved)
            {
                break;
            }

            text.Append(entry).Append('\n');
            shown++;
        }

        var more = message.Problems.Count - shown + message.Omitted;
        if (more > 0 && shown > 0)
        {
            text.Append(FormattableString.Invariant($"and {more} more\n"));
        }

        return text.Append("Event ").Append(message.EventId).ToString();
    }

    private static string EntryOf(Notification message, Problem problem)
    {
        var title = OneLine(problem.Object.Title());
        var since = $"{problem.Since.ToDateTimeOffset():u}";
        return message.Event == Event.Resolved
            ? $"{title}, which had this problem since {since}: {OneLine(problem.Cause)}"
            : $"{title}: {OneLine(problem.Cause)}\n  Since: {since}\n  Remedy: {OneLine(problem.Remedy)}";
    }

    // A line break in an error could pose as another problem.
    private static string OneLine(string text) =>
        string.Concat(text.Select(c => char.IsControl(c) || c is '\u2028' or '\u2029' ? ' ' : c));
}
