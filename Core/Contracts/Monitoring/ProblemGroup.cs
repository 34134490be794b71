namespace SwarmOrleans.Contracts;

/// <summary>One event: a problem, and all that it has caused. Text for people has one entry for it.</summary>
public sealed class ProblemGroup
{
    private const int MaxNamed = 3;
    private const int MaxDepth = 32;

    private ProblemGroup(Problem root, IReadOnlyList<Problem> effects)
    {
        Root = root;
        Effects = effects;
    }

    /// <summary>The problem that no other has caused.</summary>
    public Problem Root { get; }

    /// <summary>Its direct and indirect consequences.</summary>
    public IReadOnlyList<Problem> Effects { get; }

    /// <summary>The highest of all its problems.</summary>
    public Problem.Types.Severity Severity => Effects.Append(Root).Max(problem => problem.Severity);

    /// <summary>The root's cause, and the first sites and services that it affects.</summary>
    public string Cause
    {
        get
        {
            var titles = Effects.Select(problem => problem.Object)
                .Where(item => item?.Type is ProblemObject.Types.Type.Route or ProblemObject.Types.Type.Service)
                .Where(item => !item.Equals(Root.Object))
                .OrderByDescending(item => item.Type == ProblemObject.Types.Type.Route)
                .Select(item => item.Title())
                .Distinct()
                .ToList();
            var more = titles.Count > MaxNamed ? $" and {titles.Count - MaxNamed} more" : "";
            var names = string.Join(", ", titles.Take(MaxNamed));
            return titles.Count == 0 ? Root.Cause : $"{Root.Cause}; this affects {names}{more}";
        }
    }

    /// <summary>The events, in the order of their first problems.</summary>
    public static IReadOnlyList<ProblemGroup> Of(IReadOnlyList<Problem> problems)
    {
        ArgumentNullException.ThrowIfNull(problems);
        var positions = new Dictionary<string, int>();
        for (var i = 0; i < problems.Count; i++)
        {
            positions.TryAdd(problems[i].Id, i);
        }

        var groups = new List<ProblemGroup>();
        foreach (var members in Enumerable.Range(0, problems.Count).GroupBy(i => RootOf(i, problems, positions)))
        {
            var effects = members.Where(i => i != members.Key).Select(i => problems[i]);
            groups.Add(new ProblemGroup(problems[members.Key], [.. effects]));
        }

        return groups;
    }

    /// <summary>The remedies of one of its problems as lines. An effect does not repeat those of the root.</summary>
    public IEnumerable<string> RemedyLines(Problem problem)
    {
        ArgumentNullException.ThrowIfNull(problem);
        var shown = ReferenceEquals(problem, Root) ? [] : RemediesOf(Root);
        var remedies = RemediesOf(problem);
        return remedies.Except(shown).Select(text => text == remedies[0] ? $"Remedy: {text}" : $"Or: {text}");
    }

    private static List<string> RemediesOf(Problem problem)
    {
        if (problem.Remedies.Count == 0 && problem.Remedy.Length > 0)
        {
            return [problem.Remedy];
        }

        return [.. problem.Remedies.Select(remedy => remedy.Text)];
    }

    // The problems of a cycle stand alone.
    private static int RootOf(int start, IReadOnlyList<Problem> problems, Dictionary<string, int> positions)
    {
        var current = start;
        for (var depth = 0; depth < MaxDepth; depth++)
        {
            var causedBy = problems[current].CausedBy;
            if (causedBy.Length == 0 || !positions.TryGetValue(causedBy, out var next))
            {
                return current;
            }

            current = next;
        }

        return start;
    }
}
