using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Loading;

/// <summary>Folds a service's <c>env_file</c> and <c>label_file</c> into its <c>environment</c> and <c>labels</c>.</summary>
internal sealed class ServiceFiles(Func<string, string?> valueOf, LoadLimits limits, Warnings warnings)
{
    /// <summary>Gives the variables without a value that of the project's environment.</summary>
    public static StackValue Inherit(StackValue environment, Func<string, string?> valueOf) => environment is StackMap map
        ? map with { Entries = [.. map.Entries.Select(e => e.Value is StackScalar { IsNull: true } ? e with { Value = e.Value.NewText(valueOf(e.Key)) } : e)] }
        : environment;

    public StackValue Fold(StackValue service) =>
        service is StackMap map ? Fold(Fold(map.Rewrite("environment", e => Inherit(e, valueOf)), "env_file", "environment"), "label_file", "labels") : service;

    private StackMap Fold(StackMap service, string fileKey, string key)
    {
        var reader = MapReader.ForProject(service, warnings);
        var own = reader.Named(key).ToList();
        var variables = new DotEnv(name => valueOf(name) ?? service[key].Child(name).AsText(), warnings.MissingVariables);
        foreach (var item in reader.List(fileKey))
        {
            Read(fileKey, reader.MapOf(fileKey, item as StackMap ?? item.NewMap(("path", item))), variables);
        }

        var all = service.NewMap([.. variables.Values.Select(v => (v.Key, limits.Count(service.NewText(v.Value)))), .. own]);
        return service.With(fileKey, null).With(key, all.Entries.Count > 0 ? all : null);
    }

    private void Read(string key, MapReader entry, DotEnv variables)
    {
        var path = entry.Text("path") ?? throw new StackFileException(entry.Location, $"{key}: a path is required");
        var (isRequired, isRaw) = (entry.Flag("required") ?? true, entry.Word("format", ("raw", true)) ?? false);
        entry.End();
        var content = limits.Read(key, path, entry.Location, DotEnv.LargestFile, isRequired);
        if (!isRaw)
        {
            variables.Read(path, content);
            return;
        }

        var lines = StackFileException.At(entry.Location, () => new Grammars.Variables(valueOf).ParseFile(key, path, TextFiles.Decode(key, path, content)).ToList());
        foreach (var (name, value) in lines.Select(KeyValues.Split))
        {
            variables.Values[name] = value;
        }
    }
}
