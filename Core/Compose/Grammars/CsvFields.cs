using System.Text;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Parses one CSV record: a field with a comma is double-quoted, and a quote inside it is doubled.</summary>
internal static class CsvFields
{
    public static IReadOnlyList<string> Parse(string field, string text)
    {
        var fields = new List<string>();
        var at = 0;
        do
        {
            var isQuoted = at < text.Length && text[at] == '"';
            fields.Add(isQuoted ? Quoted(field, text, ref at) : Plain(field, text, ref at));
        }
        while (at++ < text.Length);
        return fields;
    }

    // Leaves the position at the comma, or at the end.
    private static string Plain(string field, string text, ref int at)
    {
        var comma = text.IndexOf(',', at);
        var part = comma < 0 ? text[at..] : text[at..comma];
        at += part.Length;
        return part.Contains('"', StringComparison.Ordinal)
            ? throw new InvalidValueException(field, part, "has a quote inside; quote the whole field between the commas")
            : part;
    }

    private static string Quoted(string field, string text, ref int at)
    {
        var value = new StringBuilder();
        for (at++; at < text.Length; at++)
        {
            if (text[at] != '"')
            {
                value.Append(text[at]);
                continue;
            }

            at++;
            if (at == text.Length || text[at] == ',')
            {
                return value.ToString();
            }

            if (text[at] != '"')
            {
                throw new InvalidValueException(field, text, "has text between a closing quote and the comma");
            }

            value.Append('"');
        }

        throw new InvalidValueException(field, text, "has an unterminated quote");
    }
}
