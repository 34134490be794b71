using System.Text.Json.Nodes;

namespace SwarmOrleans.Compose.Building;

/// <summary>
/// A build and its bases for <c>docker buildx bake</c>. A builder outside the engine cannot see the engine's images,
/// so it has to make them all in one run. Pure.
/// </summary>
internal static class BakeFile
{
    /// <summary>The target of the build itself.</summary>
    public const string Target = "build-0";

    private static readonly string[] TextKeys = ["target", "network", "shm-size"];
    private static readonly string[] ListKeys = ["secret", "ssh", "cache-from", "cache-to"];

    public static string Of(ImageBuild build)
    {
        List<ImageBuild> all = [build, .. build.Bases];
        var targets = new JsonObject();
        foreach (var part in all)
        {
            var target = TargetOf(BuildPlatform.WithDefault(part, build.Platform));
            var contexts = part.PairsOf("--build-context");
            target["contexts"] = Map(contexts.ToDictionary(pair => pair.Key, pair => Linked(pair.Value)));
            targets[NameOf(part.Service)] = target;
        }

        targets[Target]!["tags"] = List(build.Tags);
        targets[Target]!["output"] = List(["type=docker"]);

        // Bake would evaluate templates in every text.
        return new JsonObject { ["target"] = targets }.ToJsonString()
            .Replace("${", "$${", StringComparison.Ordinal)
            .Replace("%{", "%%{", StringComparison.Ordinal);

        string NameOf(string service) => $"build-{all.FindIndex(other => other.Service == service)}";

        string Linked(string context) => context.StartsWith(ServiceContexts.Prefix, StringComparison.Ordinal)
            ? $"target:{NameOf(context[ServiceContexts.Prefix.Length..])}"
            : context;
    }

    private static JsonObject TargetOf(ImageBuild build)
    {
        var target = new JsonObject
        {
            ["context"] = build.Context,
            ["args"] = Map(build.PairsOf("--build-arg")),
            ["labels"] = Map(build.PairsOf("--label")),
            ["platforms"] = List(build.ValuesOf("--platform")),
            ["no-cache"] = build.Arguments.Contains("--no-cache"),
            ["pull"] = build.Arguments.Contains("--pull"),
        };
        if (build.ValuesOf("--file").LastOrDefault() is { } file)
        {
            target[build.Input is null ? "dockerfile" : "dockerfile-inline"] = build.Input ?? file;
        }

        if (build.PairsOf("--add-host", ':') is { Count: > 0 } hosts)
        {
            target["extra-hosts"] = Map(hosts);
        }

        foreach (var key in TextKeys.Concat(ListKeys))
        {
            var values = build.ValuesOf($"--{key}").ToList();
            if (values.Count > 0)
            {
                target[key] = ListKeys.Contains(key) ? List(values) : values[^1];
            }
        }

        return target;
    }

    private static JsonArray List(IEnumerable<string> values) => new([.. values.Select(value => (JsonNode)value)]);

    private static JsonObject Map(IDictionary<string, string> pairs) =>
        new(pairs.Select(pair => KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value)));
}
