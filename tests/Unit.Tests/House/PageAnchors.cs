using System.Text.RegularExpressions;

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>The anchors that GitHub gives the headings of a Markdown page.</summary>
internal static partial class PageAnchors
{
    /// <summary>One anchor for each heading. A repeated heading gets a number.</summary>
    /// <param name="prose">The page without its code blocks.</param>
    public static HashSet<string> Of(string prose)
    {
        var anchors = new HashSet<string>();
        foreach (Match heading in Heading().Matches(prose))
        {
            var title = Markup().Replace(heading.Groups[1].Value.Trim(), "");
            var name = string.Concat(title.Select(char.ToLowerInvariant)).Replace(' ', '-');
            var anchor = name;
            for (var number = 1; !anchors.Add(anchor); number++)
            {
                anchor = $"{name}-{number}";
            }
        }

        return anchors;
    }

    [GeneratedRegex("^#{1,6} (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    // The targets of links, and punctuation.
    [GeneratedRegex(@"\]\([^)]*\)|[^\w -]")]
    private static partial Regex Markup();
}
