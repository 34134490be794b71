using SwarmOrleans.Compose.Merging;
using SwarmOrleans.Compose.Services;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Stacks;

/// <summary>Prints merged stack files.</summary>
public static class StackText
{
    private static readonly string[] WithVariables = ["services", "networks", "volumes", "secrets", "configs"];

    /// <summary>Resolves anchors only.</summary>
    /// <exception cref="StackFileException">A file cannot be read.</exception>
    public static string WriteRaw(IReadOnlyList<(string File, byte[] Content)> contents) => YamlText.Write(StackMerge.Read(contents));

    /// <summary>Validates the files, and resolves variables, environment files and paths, so that the output deploys to the same result from any directory.</summary>
    /// <exception cref="StackFileException">A file is invalid.</exception>
    internal static string Write(
        IReadOnlyList<(string File, byte[] Content)> contents, IStackFiles files, VariableScope scope)
    {
        var valueOf = scope.ValueOf;
        var warnings = new Warnings { Variables = scope };
        var reader = new StackReader("stack", files, valueOf) { ReadsContent = false, Warnings = warnings };
        var stack = reader.Read(contents);
        var home = new StackDirectory(files, contents[0].File);
        var variables = new Interpolation(valueOf) { IsForStack = true };
        var file = WithVariables.Aggregate(StackMerge.Read(contents), (map, key) => map.Rewrite(key, variables.Apply))
            .Rewrite("services", all => all.NewMap(all.Children().Zip(stack.Services, (e, spec) => (e.Key, (StackValue?)WithEnvironment((StackMap)e.Value, spec.Task.Container.Env)))))
            .Rewrite("services.*.volumes.*", mount => mount.Child("type").AsText() == "bind" ? ((StackMap)mount).Rewrite("source", Absolute)
                : mount.AsText()?.Split(':', 2) is [['.' or '~', ..] source, var rest] ? mount.NewText($"{home.PathOf(source)}:{rest}")
                : mount)
            .Rewrite("secrets.*.file", Absolute).Rewrite("configs.*.file", Absolute);
        return YamlText.Write(WithVariables.Aggregate(file, (map, key) => map.Rewrite(key, TreeInterpolation.Escape)));

        StackValue Absolute(StackValue path) => path.AsText() is { Length: > 0 } text && !MountReader.IsAbsolute(text) ? path.NewText(home.PathOf(text)) : path;
    }

    private static StackMap WithEnvironment(StackMap service, IEnumerable<string> variables)
    {
        var written = service["environment"];
        var isComplete = service["env_file"] is null && written.Children().All(e => e.Value.AsText() is not null)
            && written.AsItems().All(i => i.AsText()?.Contains('=', StringComparison.Ordinal) != false);
        return isComplete ? service : service.With("env_file", null).With("environment", service.NewList(variables.Select(service.NewText)));
    }
}
