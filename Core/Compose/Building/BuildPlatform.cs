using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Building;

/// <summary>The platform of a build that names none. The machine that builds may have another than the nodes.</summary>
internal static class BuildPlatform
{
    /// <summary>The platform of all nodes with an engine; null if they differ.</summary>
    public static string? Of(IEnumerable<Node> nodes)
    {
        var platforms = nodes
            .Where(node => node.Description?.Platform is not null && !node.Description.RunsProcesses())
            .Select(node => NameOf(node.Description.Platform))
            .Distinct()
            .ToList();
        return platforms is [var only] ? only : null;
    }

    public static ImageBuild WithDefault(ImageBuild build, string? platform)
    {
        if (build.Platform is not null || platform is null)
        {
            return build;
        }

        return build with { Platform = platform, Arguments = [$"--platform={platform}", .. build.Arguments] };
    }

    // Nodes report the kernel's name of their architecture.
    private static string? NameOf(Platform platform) => platform.Architecture switch
    {
        "x86_64" or "amd64" => $"{platform.Os}/amd64",
        "aarch64" or "arm64" => $"{platform.Os}/arm64",
        _ => null,
    };
}
