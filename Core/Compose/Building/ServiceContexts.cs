using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Building;

/// <summary>Links each build to those that its <c>service:</c> contexts name.</summary>
internal sealed class ServiceContexts(List<ImageBuild> builds, StackValue? services)
{
    public const string Prefix = "service:";

    private readonly Dictionary<string, ImageBuild?> _linked = [];

    /// <exception cref="StackFileException">A context names no build, or leads back to its own.</exception>
    public ImageBuild Link(ImageBuild build)
    {
        if (!_linked.TryAdd(build.Service, null))
        {
            return _linked[build.Service] ?? throw Invalid(build, $"the build of {build.Service} depends on itself");
        }

        var bases = new List<ImageBuild>();
        foreach (var (_, context) in build.PairsOf("--build-context"))
        {
            if (context.StartsWith(Prefix, StringComparison.Ordinal))
            {
                var named = builds.Find(other => other.Service == context[Prefix.Length..])
                    ?? throw Invalid(build, $"{context} must name an enabled service with a build section");
                var linked = Link(named);
                bases.AddRange(linked.Bases.Append(linked));
            }
        }

        return _linked[build.Service] = build with { Bases = [.. bases.DistinctBy(other => other.Service)] };
    }

    private StackFileException Invalid(ImageBuild build, string rule) =>
        new(services.Child(build.Service).Child("build")!.Location, $"build.additional_contexts: {rule}");
}
