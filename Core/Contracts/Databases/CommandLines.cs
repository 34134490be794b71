using System.Text.RegularExpressions;

namespace SwarmOrleans.Contracts.Databases;

/// <summary>Finds the programs that a container's command starts, behind entry points and shells. Pure.</summary>
internal sealed partial class CommandLines(IReadOnlyDictionary<string, string> environment)
{
    private const int MaxDepth = 3;
    private const int MaxLength = 64 << 10;

    /// <summary>The environment, with the assignments before the call that was last returned.</summary>
    public Dictionary<string, string> Variables { get; } = new(environment);

    /// <summary>Each begins with its program, or with a flag if an entry point chooses the program.</summary>
    public IEnumerable<string[]> CallsOf(string[] words, int depth = 0)
    {
        for (var i = 0; i < words.Length; i++)
        {
            var name = Path.GetFileName(words[i]);
            var isShell = name is "sh" or "bash" or "ash" or "dash" or "su";
            var script = isShell ? Array.FindIndex(words, i, ScriptFlag().IsMatch) + 1 : 0;
            if (script > 0 && script < words.Length && depth < MaxDepth)
            {
                return Split(words[script]).SelectMany(call => CallsOf(call, depth + 1));
            }

            if (Assignment().Match(words[i]) is { Success: true } assignment)
            {
                Variables[assignment.Groups[1].Value] = words[i][assignment.Length..];
            }
            else if (name is "gosu" or "su-exec")
            {
                // The user's name follows.
                i++;
            }
            else if (!isShell && !Launcher().IsMatch(name))
            {
                var isFlagOfOther = words[i].StartsWith('-')
                    && (i == 0 || Path.GetFileName(words[i - 1]) != "docker-entrypoint.sh");
                if (!isFlagOfOther)
                {
                    return [words[i..]];
                }
            }
        }

        return [];
    }

    private IEnumerable<string[]> Split(string script)
    {
        var words = new List<string>();
        foreach (Match token in Token().Matches(script.Replace("\\\n", " ", StringComparison.Ordinal)))
        {
            if (token.Groups["end"].Success)
            {
                yield return [.. words];
                words.Clear();
                continue;
            }

            words.Add(Expand(Quoted().Replace(token.Value, quoted => quoted.Value[1..^1])));
        }

        yield return [.. words];
    }

    // An unknown variable stays as it is written.
    private string Expand(string word)
    {
        var length = word.Length;
        return Variable().Replace(word, variable =>
        {
            var value = Variables.GetValueOrDefault(variable.Groups["name"].Value, variable.Value);
            length = Math.Min(MaxLength, length + value.Length);
            return length < MaxLength ? value : variable.Value;
        });
    }

    [GeneratedRegex(@"^-[a-z]{0,5}c[a-z]{0,5}$")]
    private static partial Regex ScriptFlag();

    [GeneratedRegex(@"^([A-Za-z_]\w*)=")]
    private static partial Regex Assignment();

    [GeneratedRegex(@"entrypoint|^(exec|env|export|then|else|do|nice|nohup|tini|dumb-init|docker-init)$")]
    private static partial Regex Launcher();

    [GeneratedRegex("""(?<end>[;&|\n]+|#[^\n]*)|(?>"[^"]*"|'[^']*'|[^\s;&|"']+)+""")]
    private static partial Regex Token();

    [GeneratedRegex("\"[^\"]*\"|'[^']*'")]
    private static partial Regex Quoted();

    [GeneratedRegex(@"\$(?:(?<name>\w+)|\{(?<name>\w+)\})")]
    private static partial Regex Variable();
}
