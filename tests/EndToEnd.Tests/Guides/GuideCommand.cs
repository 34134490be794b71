using System.Text.RegularExpressions;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A command line in a page, and the output that the page shows for it.</summary>
internal sealed partial record GuideCommand(string Line, string Shown)
{
    /// <summary>The command changes nothing, so it can be repeated until the swarm has caught up.</summary>
    public bool IsQuery => Query().IsMatch(Line);

    /// <summary>The commands of a console block.</summary>
    public static IEnumerable<GuideCommand> Parse(string block) => Prompt().Matches(block)
        .Select(match => new GuideCommand(match.Groups["line"].Value, match.Groups["shown"].Value));

    /// <summary>Checks the exit status, and that the output has every line that the page shows.</summary>
    /// <exception cref="LabException">The result differs from the page.</exception>
    public void Verify(int status, string output)
    {
        var expected = Shown.Contains("Error: ", StringComparison.Ordinal) ? 255 : 0;
        var hasPlannedChanges = status == 2 && Line.Contains("--dry-run", StringComparison.Ordinal);
        if (status != expected && !hasPlannedChanges)
        {
            throw new LabException($"{Line}: exit status {status}, not {expected}\n{output}");
        }

        var printed = output.Lines().Select(Mask).ToList();
        foreach (var line in Shown.Lines().Where(line => line != "..." && !Progress().IsMatch(line)))
        {
            if (!printed.Remove(Mask(line)))
            {
                throw new LabException($"{Line}: did not print \"{line}\"\n{output}");
            }
        }
    }

    private static string Mask(string line) => Spaces().Replace(Variable().Replace(line, "*"), " ");

    [GeneratedRegex(@"^\$ (?<line>(?:.*\\\n)*.*)\n(?<shown>(?:(?!\$ ).*\n)*)", RegexOptions.Multiline)]
    private static partial Regex Prompt();

    [GeneratedRegex(@"^(curl|swarmctl \w+ (ls|ps|explain))\b")]
    private static partial Regex Query();

    // Which intermediate states a command sees depends on timing.
    [GeneratedRegex(@"\d+ of \d+ tasks running(?!.*(converged|complete|was rolled back))")]
    private static partial Regex Progress();

    // IDs, ages, and words with digits, such as sizes and the names of nodes.
    [GeneratedRegex(@"\b[a-z0-9]{25}\b|\w+ (second|minute)s? ago|\bnow\b|[\w.]*\d[\w.]*")]
    private static partial Regex Variable();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
