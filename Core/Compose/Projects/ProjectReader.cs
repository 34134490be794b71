using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Loading;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Projects;

/// <summary>Reads Compose files with the meaning of <c>docker compose</c>. It connects to nothing.</summary>
internal sealed class ProjectReader(ProjectSource source, IStackFiles files)
{
    public const string NameVariable = "COMPOSE_PROJECT_NAME";

    /// <summary>The project directory in the output of <c>compose config</c>, which may be saved elsewhere.</summary>
    public const string DirectoryKey = "x-project-directory";

    private readonly List<StackMap> _documents = [.. source.Contents.SelectMany(c => YamlFile.ReadDocuments(c.File, c.Content))];

    /// <summary>From the command line, the environment, the files or the directory, in this order.</summary>
    public string ReadName()
    {
        if ((source.Name ?? source.ValueOf(NameVariable)) is { Length: > 0 } given)
        {
            return Normalize(given) == given ? given
                : throw new InvalidValueException("project name", given, "must consist of lowercase letters, digits, - and _, and start with a letter or digit");
        }

        var written = TopLevel("name") ?? Path.GetFileName(source.Directory);
        return Normalize(written) is { Length: > 0 } name ? name : throw new InvalidValueException("project name", written, "has no letter or digit; set one with -p");
    }

    /// <param name="readsContent">False to leave the files of secrets and configs unread.</param>
    /// <exception cref="StackFileException">A file is invalid.</exception>
    public Project Read(bool readsContent = true)
    {
        var (name, warnings, limits) = (ReadName(), new Warnings(), new LoadLimits(files));
        var model = new ProjectLoader(files, ValueOf, limits, warnings).Load(_documents, source.Directory, []).With("version", null)
            .Rewrite("services.*", service => UnsupportedKeys.Remove(service, source.IgnoredKeys, warnings));
        var graph = new ServiceGraph(MapReader.ForProject(model, warnings), source.Profiles, source.Services);
        model = model.Rewrite("services", all => Only(all, graph.Enabled)).Rewrite("services.*", new ServiceFiles(ValueOf, limits, warnings).Fold)
            .Rewrite("services.*", service => ((StackMap)service).With("profiles", null));
        model = model with { Entries = [new StackEntry(model.Location, "name", model.NewText(name)), .. model.With("name", null).Entries] };
        var stack = new StackReader(name, files, ValueOf) { ReadsContent = readsContent }.Read(MapReader.ForProject(model, warnings), StackDirectory.At(files, source.Directory));
        ProjectLinks.Resolve(name, model, stack.Services);
        warnings.MissingVariables.UnionWith(source.MissingVariables);
        var unsupported = UnsupportedKeys.Check(warnings, source.IgnoredKeys);
        return new Project(name, TopLevel(DirectoryKey) ?? source.Directory, model, stack with { Notes = [.. Warnings.Unset(warnings.MissingVariables), .. warnings.Notes] }, graph, unsupported);

        string? ValueOf(string variable) => variable == NameVariable ? name : source.ValueOf(variable);
    }

    public static StackMap Only(StackValue services, HashSet<string> names) => new(services.Location, [.. services.Children().Where(s => names.Contains(s.Key))]);

    private static string Normalize(string name) => string.Concat(name.ToLowerInvariant().Where(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')).TrimStart('-', '_');

    private string? TopLevel(string key) =>
        _documents.Select(d => d[key]).OfType<StackScalar>().Select(v => new Interpolation(source.ValueOf).Apply(v).AsText()).LastOrDefault(text => text is { Length: > 0 });
}
