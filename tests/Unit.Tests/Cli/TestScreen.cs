using System.Text.RegularExpressions;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>The lines that a terminal shows after the escape sequences of live progress.</summary>
internal static class TestScreen
{
    public static List<string> Of(object written)
    {
        var lines = new List<string>();
        foreach (var frame in $"{written}".Split('\r'))
        {
            var count = frame.Split("\e[1A").Length - 1;
            lines.RemoveRange(lines.Count - count, count);
            lines.AddRange(Regex.Replace(frame, @"\e\[([0-9]+[AKm]|\?7[lh])", "").Split('\n')[..^1]);
        }

        return lines;
    }
}
