using System.Text.RegularExpressions;

namespace SwarmOrleans.Cli.Output;

/// <summary>
/// Makes control characters visible, so that a label or a task's error cannot drive the operator's terminal. The notation, <c>\u001b</c>, keeps the meaning
/// of a JSON string.
/// </summary>
internal static partial class ControlCharacters
{
    // C0 without tab and line feed, DEL, C1, and the bidirectional overrides.
    private const string Unsafe = @"[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]";

    /// <summary>Escapes all but tabs and line feeds.</summary>
    public static string Escape(string text) => InText().Replace(text, Notation);

    /// <summary>Escapes tabs and line feeds too, which could forge a column or a row.</summary>
    public static string EscapeCell(string text) => Escape(text).Replace("\n", @"\n", StringComparison.Ordinal).Replace("\t", @"\t", StringComparison.Ordinal);

    /// <summary>Like <see cref="Escape"/>, but keeps colors and CRLF line ends. Colors end with the text.</summary>
    public static string EscapeLog(string text)
    {
        var escaped = InLog().Replace(text, m => m.Length > 1 ? m.Value : Notation(m));
        return escaped.Contains('\e', StringComparison.Ordinal) ? $"{escaped}\e[0m" : escaped;
    }

    private static string Notation(Match match) => $@"\u{(int)match.ValueSpan[0]:x4}";

    [GeneratedRegex(Unsafe)]
    private static partial Regex InText();

    [GeneratedRegex($@"\e\[[0-9;]*m|\r\n|{Unsafe}")]
    private static partial Regex InLog();
}
