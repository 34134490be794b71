using System.Text;
using SwarmOrleans.Compose.Grammars;

namespace SwarmOrleans.Compose.Loading;

/// <summary>Splits a command as Compose does. Unlike in stack files, # starts no comment, <c>$(…)</c> is one word, and a shell operator ends the command.</summary>
internal static class CommandWords
{
    /// <returns>The words, and whether an operator cut the command short.</returns>
    public static (IReadOnlyList<string> Words, bool IsCut) Parse(string field, string text)
    {
        var words = new List<StringBuilder>();
        var (quote, group, isInWord) = ('\0', '\0', false);
        for (var at = 0; at < text.Length; at++)
        {
            var c = text[at];
            var isBare = quote == '\0' && group == '\0';
            if (isBare && c is ';' or '&' or '|' or '<' or '>')
            {
                var isDescriptor = c == '>' && isInWord && words[^1].Length > 0 && char.IsAsciiDigit(words[^1][0]);
                return ([.. words.SkipLast(isDescriptor ? 1 : 0).Select(w => w.ToString())], true);
            }

            if (isBare && c is ' ' or '\t' or '\r' or '\n')
            {
                isInWord = false;
                continue;
            }

            words.AddRange(isInWord ? [] : [new StringBuilder()]);
            isInWord = true;
            if (c == '\\' && quote != '\'')
            {
                words[^1].Append(++at < text.Length ? text[at] switch { 'n' => '\n', 't' => '\t', var other => other } : throw new InvalidValueException(field, text, "ends with a backslash"));
            }
            else if (c == quote || (isBare && c is '"' or '\''))
            {
                quote = isBare ? c : '\0';
            }
            else
            {
                group = c == group ? '\0' : isBare && c == '`' ? c : isBare && c == '(' ? ')' : group;
                words[^1].Append(c);
            }
        }

        return quote == '\0' && group == '\0' ? ([.. words.Select(w => w.ToString())], false) : throw new InvalidValueException(field, text, "has an unterminated quote");
    }
}
