using System.CommandLine;
using System.CommandLine.Parsing;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>The flags that keep <c>compose up</c> attached until a container exits.</summary>
internal sealed class AbortFlags
{
    /// <summary>The time that such a command gets after a signal to stop its services.</summary>
    public static readonly TimeSpan SignalTimeout = TimeSpan.FromMinutes(2);

    private const string Abort = "--abort-on-container-exit";
    private const string Source = "--exit-code-from";

    private static readonly string[] Excluded = ["--detach", "--wait", "--wait-timeout", "--no-wait", "--keep-exited"];

    private readonly Option<bool> _abort = new(Abort)
    {
        Description = "show the logs until a container exits, then stop the services and exit with its status",
    };

    private readonly Option<string?> _source = new(Source)
    {
        Description = $"exit with the status of this service; implies {Abort}",
        HelpName = "SERVICE",
    };

    public static bool AreGiven(ParseResult result) => FlagsOf(result).Any(flag => flag is Abort or Source);

    public void AddTo(Command command)
    {
        command.Add(_abort);
        command.Add(_source);
    }

    /// <summary>Null without the flags.</summary>
    /// <param name="result">The command line.</param>
    /// <param name="project">The files.</param>
    /// <param name="named">The services on the command line.</param>
    /// <param name="keys">The services that the command deploys.</param>
    public AbortRule? Read(ParseResult result, Project project, string[] named, IReadOnlyCollection<string> keys)
    {
        if (!AreGiven(result))
        {
            return null;
        }

        if (FlagsOf(result).Intersect(Excluded).FirstOrDefault() is { } other)
        {
            throw new CommandException($"{other} cannot be combined with {Abort} or {Source}");
        }

        var source = result.GetValue(_source) is { } word ? ProjectNames.KeyOf(project, word) : null;
        if (source is not null && !keys.Contains(source))
        {
            throw new InvalidValueException(Source, source, "must name a service that this command deploys");
        }

        var own = named.Length > 0 ? named : keys;
        var watched = own.Where(key => named.Length > 0 || IsAttached(key)).Append(source).OfType<string>();
        var specs = project.Stack.Services.IntersectBy(keys.Select(NameOf), spec => spec.Annotations.Name).ToList();
        var rule = new AbortRule([.. watched.Select(NameOf)], source is null ? null : NameOf(source), specs)
        {
            Stopped = [.. own.Union(watched).Select(NameOf)],
        };
        var idle = specs.Where(spec => spec.Replicated?.Replicas == 0).Select(spec => spec.Annotations.Name).ToList();
        if (!rule.Watched.Except(idle).Any() || idle.Contains(rule.Source ?? ""))
        {
            throw new CommandException($"{(source is null ? Abort : Source)}: there is no container to wait for");
        }

        return rule;

        string NameOf(string key) => ProjectNames.Service(project.Name, key);

        bool IsAttached(string key) => project.Model["services"].Child(key).Child("attach").AsText() != "false";
    }

    private static IEnumerable<string> FlagsOf(ParseResult result) =>
        from given in result.CommandResult.Children.OfType<OptionResult>()
        where !given.Implicit && (given.Option is not Option<bool> flag || result.GetValue(flag))
        select given.Option.Name;
}
