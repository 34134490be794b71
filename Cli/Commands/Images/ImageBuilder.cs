using SwarmOrleans.Compose.Building;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary>Builds images in the local engine. If that is a node's, it hands them over to its clean-up.</summary>
/// <param name="progress">Gets warnings.</param>
/// <param name="engine">The local engine.</param>
/// <param name="isOnNode">Whether the engine is a node's.</param>
/// <param name="hasBuildx">False for the classic builder.</param>
internal sealed class ImageBuilder(TextWriter progress, EngineConnection engine, bool isOnNode, bool hasBuildx)
{
    public bool HasBuildx => hasBuildx;

    public static async Task<ImageBuilder> CreateAsync(
        TextWriter progress, EngineConnection engine, IReadOnlyList<Node> nodes, CancellationToken cancellationToken)
    {
        var hasBuildx = LocalDocker.HasBuildxAsync(cancellationToken);
        var engines = nodes.Select(node => node.Description?.CleanedEngineId).Where(id => id?.Length > 0).ToList();
        var isOnNode = engines.Count > 0
            && engines.Contains(await LocalDocker.TryGetEngineIdAsync(engine, cancellationToken));
        return new ImageBuilder(progress, engine, isOnNode, await hasBuildx);
    }

    /// <returns>The image's ID.</returns>
    public async Task<string> BuildAsync(ImageBuild build, BuildOutput output, CancellationToken cancellationToken)
    {
        var docker = new LocalDocker(output, engine);
        if (!isOnNode)
        {
            return await docker.BuildAsync(build, hasBuildx, _ => Task.CompletedTask, cancellationToken);
        }

        var name = build.Target.Name;
        var start = TimeProvider.System.GetUtcNow();
        var stages = new BuildStages();
        try
        {
            // The container of a failed step would keep its image for ever.
            var tidy = build with { Arguments = ["--force-rm", .. build.Arguments] };
            var id = await docker.BuildAsync(tidy, hasBuildx, KeepStageAsync, cancellationToken);
            await TagAsync(id, BuildTag.Of(name, id));
            return id;
        }
        finally
        {
            foreach (var (id, tag) in await LocalDocker.ListTagsAsync(BuildTag.StagePattern(name)))
            {
                await TagAsync(id, BuildTag.Of(name, id));
                await LocalDocker.UntagAsync(tag);
            }
        }

        async Task KeepStageAsync(string line)
        {
            if (stages.Read(line) is { } step)
            {
                await TagAsync(step.Image, BuildTag.OfStage(name, start, step.Stage));
            }
        }
    }

    /// <summary>Hands over the names of a built image. They protect it until the image store has it.</summary>
    public async Task ReleaseNamesAsync(ImageBuild build, string id, CancellationToken cancellationToken)
    {
        if (!isOnNode || await LocalDocker.FindAsync(BuildTag.Of(build.Target.Name, id), null, cancellationToken) != id)
        {
            return;
        }

        foreach (var tag in build.Tags)
        {
            await TagAsync(id, BuildTag.Of(build.Target.Name, id, tag));
        }
    }

    // Not cancelled: an interrupted build leaves images too.
    private async Task TagAsync(string id, string tag)
    {
        if (await LocalDocker.TryTagAsync(id, tag, CancellationToken.None) is { } error)
        {
            var image = ImageManifest.Abbreviate(id);
            await progress.WriteLineAsync($"Warning: the node will not clean up image {image}: {error}");
        }
    }
}
