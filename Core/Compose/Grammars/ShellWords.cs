using System.Text;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Splits a command line by shell rules for quotes, backslashes and # comments. Nothing is expanded.</summary>
internal static class ShellWords
{
    public static IReadOnlyList<string> Parse(string field, string text)
    {
        var words = new List<string>();
        StringBuilder? word = null;
        var quote = '\0';
        for (var at = 0; at < text.Length; at++)
        {
            var c = text[at];
            if (c == '\\' && quote != '\'')
            {
                at++;
                (word ??= new StringBuilder()).Append(at < text.Length ? text[at] : throw new InvalidValueException(field, text, "ends with a backslash"));
            }
            else if (c == quote)
            {
                quote = '\0';
            }
            else if (quote == '\0' && c is '"' or '\'')
            {
                quote = c;
                word ??= new StringBuilder();
            }
            else if (quote == '\0' && c == '#' && word is null)
            {
                at = text.IndexOf('\n', at) is >= 0 and var end ? end : text.Length;
            }
            else if (quote != '\0' || !char.IsWhiteSpace(c))
            {
                (word ??= new StringBuilder()).Append(c);
            }
            else if (word is not null)
            {
                words.Add(word.ToString());
                word = null;
            }
        }

        if (quote != '\0')
        {
            throw new InvalidValueException(field, text, "has an unterminated quote");
        }

        return word is null ? words : [.. words, word.ToString()];
    }
}
