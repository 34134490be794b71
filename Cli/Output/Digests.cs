using System.Text.RegularExpressions;

namespace SwarmOrleans.Cli.Output;

/// <summary>Shortens image digests for people.</summary>
internal static partial class Digests
{
    /// <summary>Keeps 12 digits of each digest in the text.</summary>
    public static string Shorten(string text) => Whole().Replace(text, "$1");

    [GeneratedRegex("(sha256:[0-9a-f]{12})[0-9a-f]{52}")]
    private static partial Regex Whole();
}
