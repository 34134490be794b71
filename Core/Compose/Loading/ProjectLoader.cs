using SwarmOrleans.Compose.Merging;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Loading;

/// <summary>Loads Compose files into one tree. Each file is interpolated and has its <c>include</c> and <c>extends</c> resolved before it is merged.</summary>
internal sealed class ProjectLoader(IStackFiles files, Func<string, string?> valueOf, LoadLimits limits, Warnings warnings)
{
    private readonly Interpolation _variables = new(valueOf)
    {
        Missing = warnings.MissingVariables,
        Log = warnings.Variables.Log,
    };

    private readonly Dictionary<string, StackMap> _extendedFiles = new(StringComparer.Ordinal);

    /// <param name="documents">The files, in order.</param>
    /// <param name="directory">The base of their relative paths.</param>
    /// <param name="includers">The chain of files that include these.</param>
    public StackMap Load(IReadOnlyList<StackMap> documents, string directory, string[] includers)
    {
        var home = StackDirectory.At(files, directory);
        return documents.Aggregate(documents[0].NewMap(), (merged, document) =>
        {
            var own = Prepare(document, home);
            var included = MapReader.ForProject(own, warnings).List("include").Select(entry => Include(entry, home, includers));
            var file = included.Append(own.With("include", null)).Aggregate(ProjectMerge.Files);
            return limits.Count(ProjectMerge.Files(merged, file.Rewrite("services.*", service => Extend(service, file, [])))).WithoutTags();
        }).Rewrite("services.*.build", build => build is StackMap map && map["context"] is null ? map.With("context", map.NewText(home.PathOf("."))) : build);
    }

    // Extension fields have served as anchors by now.
    private StackMap Prepare(StackMap document, StackDirectory home) => new LongSyntax(home, limits, warnings).Apply(
        (StackMap)_variables.Apply(
            limits.Count(document) with { Entries = [.. document.Entries.Where(e => IsKept(e.Key))] }));

    private static bool IsKept(string key) =>
        key == Projects.ProjectNames.EnvironmentKey || !key.StartsWith("x-", StringComparison.Ordinal);

    private StackMap Include(StackValue value, StackDirectory home, string[] includers)
    {
        var entry = MapReader.ForProject(value as StackMap ?? value.NewMap(("path", value)), warnings);
        var names = entry.Texts("path", orOne: true).ToList();
        if (names.Count == 0 || names.Exists(n => n.Contains("://", StringComparison.Ordinal)))
        {
            entry.Fail("include: the path of a local file is required");
        }

        var paths = names.ConvertAll(home.PathOf);
        var directory = home.PathOf(entry.Text("project_directory") ?? Path.GetDirectoryName(paths[0]) ?? "/");
        var present = new List<VariableFile>();
        foreach (var file in entry.Texts("env_file", orOne: true).Select(home.PathOf).DefaultIfEmpty(Path.Combine(directory, ".env")))
        {
            var isRequired = entry.Has("env_file") && !warnings.Variables.Replaces(file);
            if (limits.Read("include.env_file", file, value.Location, DotEnv.LargestFile, isRequired) is { } content)
            {
                present.Add(new VariableFile(file, content, files));
            }
        }

        entry.End();
        var inner = warnings.Variables.Below(valueOf, present);
        var log = warnings.Variables.Log;
        var chain = LoadLimits.Follow("include", includers, paths[0], value.Location);
        return new ProjectLoader(files, inner, limits, warnings).Load([.. paths.SelectMany(p => Read("include", p, value.Location))], directory, chain)
            .Rewrite("services.*.environment", environment => ServiceFiles.Inherit(environment, inner, log))
            .Rewrite("services.*.build.args", arguments => ServiceFiles.Inherit(arguments, inner, log));
    }

    private StackValue Extend(StackValue value, StackMap file, string[] chain)
    {
        if (value is not StackMap service || service["extends"] is null or { Tag: MergeTag.Reset } || MapReader.ForProject(service, warnings).Map("extends") is not { } extends)
        {
            return value;
        }

        var (name, path) = (extends.Text("service") ?? throw new StackFileException(extends.Location, "extends: a service is required"), extends.Text("file"));
        extends.End();
        var source = path is null ? file : ExtendedFile(path, extends.Location);
        var parent = source["services"].Child(name) as StackMap ?? throw new StackFileException(extends.Location, $"extends: {source.Location.File} has no service \"{name}\"");
        var inherited = (StackMap)Extend(parent, source, LoadLimits.Follow("extends", chain, $"{name} ({source.Location.File})", extends.Location));
        return ProjectMerge.Services(limits.Count(inherited).WithoutTags(), service.With("extends", null) with { Tag = MergeTag.None });
    }

    private StackMap ExtendedFile(string path, SourceLocation location)
    {
        if (!_extendedFiles.TryGetValue(path, out var file))
        {
            _extendedFiles[path] = file = Read("extends", path, location).Select(d => Prepare(d, new StackDirectory(files, path))).Aggregate(ProjectMerge.Files);
        }

        return file;
    }

    private IReadOnlyList<StackMap> Read(string key, string path, SourceLocation location) => YamlFile.ReadDocuments(path, limits.Read(key, path, location, YamlFile.LargestFile));
}
