namespace SwarmOrleans.Cli.Output;

/// <summary>Breaks a text into lines, between words where it can.</summary>
internal static class WordWrap
{
    /// <returns>At least one line.</returns>
    public static List<string> Split(string text, int width)
    {
        width = Math.Max(2, width);
        var lines = new List<string>();
        var rest = text.AsSpan();
        while (rest.Length > width)
        {
            var end = rest[..(width + 1)].LastIndexOf(' ');
            if (end <= 0)
            {
                end = char.IsLowSurrogate(rest[width]) ? width - 1 : width;
            }

            lines.Add(rest[..end].ToString());
            rest = rest[end..].TrimStart(' ');
        }

        lines.Add(rest.ToString());
        return lines;
    }
}
