using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.RegularExpressions;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Cli.CommandTree;

/// <summary>Answers a shell's <c>swarmctl [suggest:POSITION] LINE</c> with commands, flags or services.</summary>
internal sealed partial class Suggestions(Command root, GlobalOptions globals, ProjectInput project)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <returns>False for any other command line.</returns>
    public async Task<bool> TryWriteAsync(string[] args)
    {
        if (args is not [var directive, var line] || Directive().Match(directive) is not { Success: true } match)
        {
            return false;
        }

        line = line[..Math.Min(line.Length, int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture))];
        string[] words = [.. CommandLineParser.SplitCommandLine(line).Skip(1).Select(ExpandHome)];
        var typed = line.EndsWith(' ') || words.Length == 0 ? "" : words[^1];
        var found = await FindAsync(typed.Length == 0 ? words : words[..^1], typed);

        // Bash expands what it is offered, and a Compose file may be anybody's.
        var matching = found.Where(word => word.StartsWith(typed, StringComparison.Ordinal) && Plain().IsMatch(word));
        foreach (var word in matching.Distinct().Order(StringComparer.Ordinal))
        {
            globals.Output.WriteLine(word);
        }

        return true;
    }

    private static string ExpandHome(string word) => word.StartsWith("~/", StringComparison.Ordinal)
        ? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) + word[1..]
        : word;

    private static IEnumerable<Option> InheritedBy(Command command) => command.Parents.OfType<Command>()
        .SelectMany(parent => parent.Options.Where(option => option.Recursive).Concat(InheritedBy(parent)));

    private static IEnumerable<string> NamesOf(Option option) => option.Aliases.Prepend(option.Name);

    private static IEnumerable<string> ValuesOf(Symbol? symbol) =>
        symbol?.GetCompletions(CompletionContext.Empty).Select(item => item.Label.ToLowerInvariant()) ?? [];

    private async Task<IEnumerable<string>> FindAsync(string[] before, string typed)
    {
        var parsed = root.Parse(ArgumentOrder.Arrange(root, before));
        var command = parsed.CommandResult.Command;
        var options = command.Options.Concat(InheritedBy(command)).Where(option => !option.Hidden).ToList();
        var open = options.Find(option => NamesOf(option).Contains(before.LastOrDefault()));
        if (open is { Arity.MinimumNumberOfValues: > 0 })
        {
            var takesService = open.Name is "--service" or "--scale" or "--exit-code-from";
            return takesService ? await ServicesAsync(parsed) : ValuesOf(open);
        }

        if (typed.StartsWith('-'))
        {
            return options.SelectMany(NamesOf);
        }

        if (command.Subcommands.Count > 0)
        {
            // An alias is offered only where it does not keep a name from being completed.
            return command.Subcommands.Where(child => !child.Hidden).SelectMany(child =>
                child.Aliases.Prepend(child.Name).Where(n => n.StartsWith(typed, StringComparison.Ordinal)).Take(1));
        }

        var next = command.Arguments.FirstOrDefault(
            argument => (parsed.GetResult(argument)?.Tokens.Count ?? 0) < argument.Arity.MaximumNumberOfValues);
        var isService = next?.Name.StartsWith("SERVICE", StringComparison.Ordinal) == true
            || (next?.Name == "TARGET" && command.Name is "exec" or "port-forward")
            || (command.Name == "stats" && !before.Contains("--nodes"));
        return isService ? (await ServicesAsync(parsed)).Except(before) : ValuesOf(next);
    }

    private async Task<IEnumerable<string>> ServicesAsync(ParseResult parsed)
    {
        using var limit = new CancellationTokenSource(Timeout, TimeProvider.System);
        try
        {
            // A file "-" would be read from the user's keyboard.
            var readsInput = parsed.Tokens.Any(token => token.Value == StackFiles.StandardInput);
            return readsInput ? [] : await ReadServicesAsync(parsed, limit.Token).WaitAsync(limit.Token);
        }
        catch (Exception e) when (e is RpcException or CommandException or StackFileException or InvalidValueException
            or OperationCanceledException or InvalidOperationException)
        {
            return [];
        }
    }

    private async Task<IEnumerable<string>> ReadServicesAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (!HelpPages.PathOf(parsed.CommandResult.Command).StartsWith("compose ", StringComparison.Ordinal))
        {
            var all = await globals.Client(parsed).ListServicesAsync(new(), cancellationToken: cancellationToken);
            return all.Services.Select(service => service.Spec.Annotations.Name);
        }

        if (project.HasOwnFiles(parsed))
        {
            return (await project.OpenLocalAsync(parsed, [], cancellationToken)).ReadKeys();
        }

        var name = await project.ReadNameAsync(parsed, cancellationToken);
        var services = await StackServices.ListAsync(globals.Client(parsed), name, leaving: false, cancellationToken);
        return services.Select(service => StackServices.KeyOf(name, service.Spec));
    }

    [GeneratedRegex(@"^\[suggest:([0-9]{1,9})\]\z")]
    private static partial Regex Directive();

    [GeneratedRegex(@"^[\w.-]+\z")]
    private static partial Regex Plain();
}
