using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Loading;

/// <summary>Folds a service's <c>env_file</c> and <c>label_file</c> into its <c>environment</c> and <c>labels</c>.</summary>
internal sealed class ServiceFiles(
    IStackFiles files, Func<string, string?> valueOf, LoadLimits limits, Warnings warnings)
{
    private VariableLog Log => warnings.Variables.Log;

    /// <summary>Gives the variables without a value that of the project's environment.</summary>
    public static StackValue Inherit(StackValue environment, Func<string, string?> valueOf, VariableLog log)
    {
        return environment is StackMap map ? map with { Entries = [.. map.Entries.Select(Fill)] } : environment;

        StackEntry Fill(StackEntry entry) => entry.Value is StackScalar { IsNull: true } bare
            ? entry with { Value = bare.NewText(log.At(bare.Location, () => valueOf(entry.Key))) }
            : entry;
    }

    /// <summary>Folds the files of all services, and records the variables that each one uses.</summary>
    public StackValue FoldAll(string project, StackValue services)
    {
        var folded = services.Children().Select(entry => entry with
        {
            Value = Log.For(ProjectNames.Service(project, entry.Key), () => Fold(entry.Value)),
        });
        return new StackMap(services.Location, [.. folded]);
    }

    private StackValue Fold(StackValue service)
    {
        if (service is not StackMap map)
        {
            return service;
        }

        map = map.Rewrite("environment", environment => Inherit(environment, valueOf, Log));
        Log.AddUsesOf(map);
        return Fold(Fold(map, "env_file", "environment"), "label_file", "labels");
    }

    private StackMap Fold(StackMap service, string fileKey, string key)
    {
        var reader = MapReader.ForProject(service, warnings);
        var own = reader.Named(key).ToList();
        var variables = new DotEnv(
            name => valueOf(name) ?? service[key].Child(name).AsText(), warnings.MissingVariables, Log);
        foreach (var item in reader.List(fileKey))
        {
            Read(fileKey, reader.MapOf(fileKey, item as StackMap ?? item.NewMap(("path", item))), variables);
        }

        variables.UseAllExcept(own.Select(entry => entry.Name));
        var all = service.NewMap([.. variables.Values.Select(v => (v.Key, limits.Count(service.NewText(v.Value)))), .. own]);
        return service.With(fileKey, null).With(key, all.Entries.Count > 0 ? all : null);
    }

    private void Read(string key, MapReader entry, DotEnv variables)
    {
        var path = entry.Text("path") ?? throw new StackFileException(entry.Location, $"{key}: a path is required");
        var (isRequired, isRaw) = (entry.Flag("required") ?? true, entry.Word("format", ("raw", true)) ?? false);
        entry.End();
        var file = new ServiceEnvFile(key, path, entry.Location, warnings)
        {
            IsRaw = isRaw,
            Decrypts = entry.Flag(SopsFile.DecryptKey),
        };
        var content = limits.Read(key, path, entry.Location, DotEnv.LargestFile, isRequired && !file.IsReplaced);
        file.AddTo(variables, content, files, valueOf);
    }
}
