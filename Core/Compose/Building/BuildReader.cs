using System.Text.RegularExpressions;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Building;

/// <summary>Turns the <c>build</c> sections of a loaded project into command lines of <c>docker build</c>.</summary>
internal sealed partial class BuildReader(string project, StackMap model, Func<string, string?> valueOf, Warnings warnings)
{
    public bool IgnoresServiceContexts { get; init; }

    /// <summary>Whether a build context is a URL or a Git repository, and no path.</summary>
    public static bool IsRemote(string context) =>
        context.Contains("://", StringComparison.Ordinal) || ((string[])["git@", "github.com/", "service:"]).Any(prefix => context.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>The name that <c>docker compose build</c> gives an image, or a valid one that is like it.</summary>
    public static string DefaultImageOf(string project, string key)
    {
        var name = $"{project}-{key}".ToLowerInvariant();
        var isValid = ImageReference.TryParse(name) is not null;
        return isValid ? name : ComponentOf(ProjectNames.Service(project, key));
    }

    /// <param name="specs">The specs of the model's services, in their order.</param>
    /// <param name="isIgnored">The user has asked to deploy without building.</param>
    public List<ImageBuild> Read(IReadOnlyList<ServiceSpec> specs, bool isIgnored)
    {
        var builds = new List<ImageBuild>();
        foreach (var (entry, spec) in model["services"].Children().Zip(specs))
        {
            var service = MapReader.ForProject((StackMap)entry.Value, warnings);
            if (service.Map("build") is not { } build)
            {
                continue;
            }

            if (isIgnored)
            {
                service.Unsupported("build");
                continue;
            }

            builds.Add(warnings.Variables.Log.For(
                spec.Annotations.Name, () => Read(entry.Key, spec.Task.Container.Image, service, build)));
        }

        return builds.ConvertAll(new ServiceContexts(builds, model["services"]).Link);
    }

    private static IEnumerable<string> Each(string flag, IEnumerable<string?> values) => values.Where(value => value is { Length: > 0 }).Select(value => $"{flag}={value}");

    private static string ComponentOf(string name) => Separators().Replace(name.ToLowerInvariant(), match => ValidSeparator().IsMatch(match.Value) ? match.Value : "-").Trim('.', '_', '-');

    // Commas and quotes in a path must not start another field.
    private static string Field(string text) => text.AsSpan().ContainsAny(',', '"') ? $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : text;

    // Keys such as "a..b" and "a-b" must not share an image.
    private string ComponentOfService(string key)
    {
        var component = ComponentOf(key);
        var service = ProjectNames.Service(project, key);
        var isFitted = service != StackNames.Scoped(project, key);
        var isAltered = !component.Equals(key, StringComparison.Ordinal);
        return component.Length == 0 || (isFitted && isAltered) ? ComponentOf(service) : component;
    }

    private ImageBuild Read(string key, string image, MapReader service, MapReader build)
    {
        if (ImageReference.TryParse(image) is not { Digest: null })
        {
            build.Fail($"build: \"{image}\" cannot name a built image; set image to a lowercase name without a digest");
        }

        var (context, inline, file) = (build.Text("context")!, build.Text("dockerfile_inline"), build.Text("dockerfile"));
        if (inline is not null && file is not null)
        {
            build.Fail("build: dockerfile and dockerfile_inline exclude each other");
        }

        var (platform, variables) = (PlatformOf(service, build), new Dictionary<string, string>(StringComparer.Ordinal));
        List<string> arguments =
        [
            .. Each("--tag", build.Texts("tags").Prepend(image)),
            .. Each("--file", [inline is not null ? "-" : file is null || IsRemote(context) ? file : Path.Combine(context, file)]),
            .. Each("--build-arg", build.Pairs("args").Select(a => (a.Text ?? valueOf(a.Name)) is { } value ? $"{a.Name}={value}" : null)),
            .. Each("--label", build.Pairs("labels").Select(label => $"{label.Name}={label.Text}")),
            .. Each("--platform", [platform]),
            .. Each("--secret", build.List("secrets").Select(secret => SecretOf(build, secret, variables))),
            .. OptionsOf(build),
            context,
        ];
        build.Ignore("build.", "entitlements", "isolation", "privileged", "provenance", "sbom", "ulimits");
        build.End();
        return new ImageBuild(key, image, new SwarmImage($"{ComponentOf(project)}/{ComponentOfService(key)}", ImageReference.DefaultTag, null), arguments)
        {
            Input = inline,
            Variables = variables,
            IsNamed = service.Text("image") is { Length: > 0 },
            PullPolicy = service.Text("pull_policy"),
            Platform = platform,
        };
    }

    private IEnumerable<string> OptionsOf(MapReader build)
    {
        var contexts = build.Pairs("additional_contexts").ToLookup(
            c => IgnoresServiceContexts && c.Text?.StartsWith(ServiceContexts.Prefix, StringComparison.Ordinal) == true,
            c => $"{c.Name}={c.Text}");
        if (contexts[true].Any())
        {
            build.Unsupported("additional_contexts", "build.");
        }

        return
        [
            .. Each("--target", [build.Text("target")]),
            .. Each("--network", [build.Text("network")]),
            .. Each("--shm-size", [build.Parse("shm_size", Sizes.Parse) is > 0 and var size ? $"{size}" : null]),
            .. Each("--cache-from", build.Texts("cache_from")),
            .. Each("--cache-to", build.Texts("cache_to")),
            .. Each("--build-context", contexts[false]),
            .. Each("--ssh", build.Pairs("ssh").Select(ssh => ssh.Text is null ? ssh.Name : $"{ssh.Name}={ssh.Text}")),
            .. Each("--add-host", build.Pairs("extra_hosts").Select(host => host.Text is null ? host.Name : $"{host.Name}:{host.Text}")),
            .. build.Flag("no_cache") == true ? ["--no-cache"] : (string[])[],
            .. build.Flag("pull") == true ? ["--pull"] : (string[])[],
        ];
    }

    // Like compose up, it builds for one platform.
    private static string? PlatformOf(MapReader service, MapReader build)
    {
        var (own, listed) = (service.Text("platform"), build.Texts("platforms").ToList());
        if (string.IsNullOrEmpty(own) && listed.Count > 1)
        {
            build.Unsupported("platforms", "build.");
        }

        return own is { Length: > 0 } ? own : listed is [var only] ? only : null;
    }

    private string SecretOf(MapReader build, StackValue value, Dictionary<string, string> variables)
    {
        var source = (value is StackMap ? value.Child("source") : value).AsText() ?? "";
        var (id, declared) = (Field($"id={value.Child("target").AsText() ?? source}"), model["secrets"].Child(source));
        if (declared.Child("environment").AsText() is { } variable)
        {
            // Under its own name, a stored variable such as DOCKER_HOST would configure the builder.
            var name = warnings.Variables.IsStored(variable) ? $"SWARM_BUILD_SECRET_{variable}" : variable;
            variables[name] = valueOf(variable) ?? "";
            return $"{id},{Field($"env={name}")}";
        }

        if (declared is StackMap map && MapReader.ForProject(map, warnings).Flag(SopsFile.DecryptKey) == true)
        {
            build.Fail($"build.secrets: \"{source}\" cannot be decrypted for a build; take it from a variable");
        }

        return declared.Child("file").AsText() is { } file
            ? $"{id},{Field($"src={file}")}"
            : throw new StackFileException(build.Location, $"build.secrets: \"{source}\" must be declared under secrets, with a file or an environment variable");
    }

    [GeneratedRegex("[^a-z0-9]+")]
    private static partial Regex Separators();

    [GeneratedRegex(@"^(?:[._]|__|-+)\z")]
    private static partial Regex ValidSeparator();
}
