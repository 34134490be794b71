using System.CommandLine;
using SwarmOrleans.Cli.Images;
using SwarmOrleans.Compose.Building;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Projects;

/// <summary>Builds and pushes the images of a Compose project, and pins its services to their digests.</summary>
internal sealed class ProjectImages(GlobalOptions globals, ParseResult result)
{
    // A dry run builds and pushes nothing, so it cannot know the digest.
    private static readonly string UnknownDigest = ImageManifest.Sha256 + new string('0', 64);

    public bool Rebuilds { get; init; }

    /// <summary>A service without a build of its own gets the image that another one builds under its name.</summary>
    public async Task PinAsync(IReadOnlyList<ImageBuild> builds, DeployStackRequest request, CancellationToken cancellationToken)
    {
        var users = request.Services.Select(service => service.Task.Container).ToLookup(container => container.Image, StringComparer.Ordinal);
        var needed = builds.Where(build => users.Contains(build.Image)).DistinctBy(build => build.Image).ToList();
        await CapabilityCheck.RequireAsync(globals.Client(result), needed.Select(_ => NodeCapabilities.ImageStore), cancellationToken);
        foreach (var build in needed)
        {
            var reference = request.DryRun ? await PlanAsync(build, cancellationToken) : await PushAsync(build, cancellationToken);
            foreach (var container in users[build.Image])
            {
                (container.Image, container.PullPolicy, container.PullOptions) = (reference, default, null);
            }
        }
    }

    private async Task<string> PlanAsync(ImageBuild build, CancellationToken cancellationToken)
    {
        var id = await LocalDocker.FindAsync(build.Image, build.Platform, cancellationToken);
        var builds = build.MustBuild(id is not null, Rebuilds);
        if (!builds && await new ImagePusher(globals, result).FindAsync(build.Image, id!, build.Target, cancellationToken) is { } pushed)
        {
            return pushed.ToString();
        }

        await globals.Error.WriteLineAsync($"Would {(builds ? "build and " : "")}push image {build.Image}; the plan assumes that it changes");
        return $"{build.Image}@{UnknownDigest}";
    }

    private async Task<string> PushAsync(ImageBuild build, CancellationToken cancellationToken)
    {
        var id = await LocalDocker.FindAsync(build.Image, build.Platform, cancellationToken);
        if (build.TriesPull(id is not null, Rebuilds))
        {
            await globals.Error.WriteLineAsync($"Pulling {build.Image}");
            if (await LocalDocker.TryPullAsync(build.Image, build.Platform, cancellationToken) is { } error)
            {
                await globals.Error.WriteLineAsync($"Cannot pull {build.Image}: {error}");
            }

            id = await LocalDocker.FindAsync(build.Image, build.Platform, cancellationToken);
        }

        if (build.MustBuild(id is not null, Rebuilds))
        {
            await globals.Error.WriteLineAsync($"Building {build.Service}");
            await new LocalDocker(globals.Error).BuildAsync(build, cancellationToken);
            id = await LocalDocker.FindAsync(build.Image, null, cancellationToken) ?? throw new CommandException($"the build of service {build.Service} has not loaded {build.Image} into the local engine");
        }
        else
        {
            await globals.Error.WriteLineAsync($"Using the local image {build.Image}; --build rebuilds it");
        }

        return (await new ImagePusher(globals, result).PushLocalAsync(build.Image, id!, build.Target, cancellationToken)).Reference;
    }
}
