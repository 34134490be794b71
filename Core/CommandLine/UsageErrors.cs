using System.CommandLine;
using System.CommandLine.Parsing;

namespace SwarmOrleans.CommandLine;

/// <summary>Describes an invalid command line in one line.</summary>
public static class UsageErrors
{
    // A guess must not lead to an outage: "top" is no misspelling of "stop".
    private static readonly string[] NeverSuggested =
    [
        "stop", "down", "rm", "remove", "restart", "drain", "pause", "leave", "disable", "reboot", "retire", "replace",
        "demote", "revoke", "cancel", "detach", "release", "prune", "restore", "undo", "move", "remove-networks",
    ];

    /// <summary>The error, or null if the command line is valid.</summary>
    /// <param name="program">Its name.</param>
    /// <param name="parsed">The command line.</param>
    /// <param name="adviceFor">Gets an unknown command with its path; null leaves the advice to its spelling.</param>
    public static string? Describe(string program, ParseResult parsed, Func<string, string?>? adviceFor = null)
    {
        var command = parsed.CommandResult.Command;
        var path = string.Join(' ', Lineage(command).Skip(1).Select(c => c.Name).Prepend(program));
        var help = $"see '{path} --help'";
        string Hint(string typed, IEnumerable<string> names) => Compose.Grammars.Spelling.Nearest(typed, names) is { } nearest ? $"did you mean \"{nearest}\"?" : help;

        string CommandHint(string typed)
        {
            var names = command.Subcommands.Where(c => !c.Hidden).SelectMany(c => c.Aliases.Prepend(c.Name));

            // Two edits turn any short word into any other.
            var alike = names.Where(name => typed.Length > 4 || name.Intersect(typed).Count() * 2 > typed.Length);
            var isHarmful = NeverSuggested.Contains(Compose.Grammars.Spelling.Nearest(typed, alike));
            return adviceFor?.Invoke($"{path} {typed}") ?? (isHarmful ? help : Hint(typed, alike));
        }

        // The nearest to --no-recreate would be its opposite, --force-recreate.
        IEnumerable<string> AlikeFlags(string typed) => FlagsOf(command).Where(
            name => !typed.StartsWith("--no-", StringComparison.Ordinal) || name is ['-', '-', 'n', 'o', ..]);

        return (FlagTakenAsArgument(parsed) ?? (parsed is { Errors.Count: > 0, UnmatchedTokens: [var first, ..] } ? first : null)) switch
        {
            ['-', _, ..] word when word.Split('=')[0] is var flag =>
                $"unknown flag \"{flag}\" for \"{path}\"; {Hint(flag, AlikeFlags(flag))}",
            { } word when command.Subcommands.Count > 0 =>
                $"unknown command \"{word}\" for \"{path}\"; {CommandHint(word)}",
            { } word => $"unexpected argument \"{word}\"; {help}",
            _ when parsed.Errors.Count == 0 => null,
            _ when command.Action is null && parsed.Errors.All(e => e.SymbolResult is CommandResult) => $"\"{path}\" needs a command: {string.Join(", ", command.Subcommands.Select(c => c.Name))}; {help}",
            _ => $"{string.Join("; ", parsed.Errors.Select(MessageOf).Distinct())}; {help}",
        };
    }

    // The parser accepts an unknown flag as a positional argument: "node rm --froce a" would remove a.
    private static string? FlagTakenAsArgument(ParseResult parsed)
    {
        var arguments = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(a => a.Tokens).ToHashSet(ReferenceEqualityComparer.Instance);

        // Elsewhere, a key or a number may start with one dash.
        var isCompose = Lineage(parsed.CommandResult.Command).Any(c => c.Name == "compose");
        return parsed.Tokens.TakeWhile(t => t.Type != TokenType.DoubleDash)
            .FirstOrDefault(t => arguments.Contains(t) && IsFlag(t.Value))?.Value;

        bool IsFlag(string word) => word is ['-', '-', ..] || (isCompose && word is ['-', _, ..]);
    }

    private static string MessageOf(ParseError error) => error.SymbolResult switch
    {
        ArgumentResult { Parent: CommandResult, Tokens.Count: 0 } missing => $"missing argument {missing.Argument.Name}",
        OptionResult { Option: { ValueType.IsEnum: true } option, Tokens: [var token] } =>
            $"{option.Name}: \"{token.Value}\" must be one of {string.Join(", ", Enum.GetNames(option.ValueType)).ToLowerInvariant()}",
        _ => string.Join(' ', error.Message.Split('\n', StringSplitOptions.TrimEntries)).TrimEnd('.'),
    };

    private static IEnumerable<string> FlagsOf(Command command) => Lineage(command)
        .SelectMany(c => c.Options.Where(o => !o.Hidden && (c == command || o.Recursive)))
        .SelectMany(o => o.Aliases.Prepend(o.Name))
        .Where(name => name.StartsWith("--", StringComparison.Ordinal));

    private static IEnumerable<Command> Lineage(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent ? Lineage(parent).Append(command) : [command];
}
