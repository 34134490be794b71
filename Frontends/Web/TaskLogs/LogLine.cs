using System.Globalization;
using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Tasks;

namespace SwarmOrleans.Web.TaskLogs;

/// <summary>A line of a task's log.</summary>
/// <param name="Task">The task's name.</param>
/// <param name="At">UTC, in a format that sorts as text. Empty for a notice that is not from a task.</param>
/// <param name="Text">Without escape sequences and the final line break.</param>
/// <param name="IsError">It was written to standard error.</param>
internal sealed partial record LogLine(string Task, string At, string Text, bool IsError)
{
    /// <summary>How many lines of each task, from the end of its log, a search or a download reads.</summary>
    public const int Depth = 10_000;

    // Bounds the browser's memory. A download has whole lines.
    private const int MaxLength = 4000;

    /// <param name="message">The line as the agent has sent it.</param>
    /// <param name="view">Names its task.</param>
    /// <param name="now">The time of a message that has none.</param>
    public static LogLine Of(LogMessage message, StoreView view, DateTimeOffset now)
    {
        var taskId = message.Context?.TaskId ?? "";
        var at = message.Timestamp?.ToDateTime() ?? now.UtcDateTime;
        var goneName = message.Context?.TaskName is { Length: > 0 } name ? name : taskId;
        return new LogLine(
            view.Find<SwarmTask>(taskId) is { } task ? TaskRow.NameOf(task, view) : goneName,
            at.ToString("O", CultureInfo.InvariantCulture),
            EscapeSequences().Replace(message.Data.ToStringUtf8(), "").TrimEnd('\n', '\r'),
            message.Stream == LogStream.Stderr);
    }

    public static LogLine Notice(string text) => new("", "", text, IsError: true);

    public LogLine Shortened()
    {
        if (Text.Length <= MaxLength)
        {
            return this;
        }

        var length = char.IsHighSurrogate(Text[MaxLength - 1]) ? MaxLength - 1 : MaxLength;
        return this with { Text = $"{Text[..length]}…" };
    }

    /// <summary>The protocol's way to ask for the last lines.</summary>
    public static long Tail(int lines) => -lines - 1;

    /// <summary>Whether the text has the search term, in any case. Every line has the empty one.</summary>
    public bool Has(string term) => Text.Contains(term, StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(@"\e(\[[0-?]*[ -/]*[@-~]|\][^\a\e]*(\a|\e\\)|[()][0-9A-Z])")]
    private static partial Regex EscapeSequences();
}
