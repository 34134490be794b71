using SwarmOrleans.Cli.Commands.Releases;
using SwarmOrleans.Cli.Commands.Stacks;
using SwarmOrleans.Cli.Images;
using SwarmOrleans.Compose.Building;
using SwarmOrleans.Orchestration;

namespace SwarmOrleans.Cli.Commands.Projects;

/// <summary>Keeps track of the commits that a project's local images were built from.</summary>
internal sealed class BuildCommits(GlobalOptions globals)
{
    private readonly BuildRecords _records = BuildRecords.OfUser();
    private readonly Dictionary<string, string> _checkouts = new(StringComparer.Ordinal);

    /// <summary>Builds an image, and records its commit.</summary>
    /// <returns>The image's id and commit.</returns>
    public async Task<(string Id, string Commit)> BuildAsync(
        ImageBuilder builder, ImageBuild build, CancellationToken cancellationToken)
    {
        var commit = await CheckoutOfAsync(build, cancellationToken);
        await builder.BuildAsync(build, cancellationToken);
        if (await LocalDocker.FindAsync(build.Image, null, cancellationToken) is not { } id)
        {
            throw new CommandException(
                $"the build of service {build.Service} has not loaded {build.Image} into the local engine");
        }

        if (commit.Length > 0 && _records.TryAdd(build.Image, id, commit) is { } error)
        {
            StackReport.Warn(globals, [$"cannot record the commit of image {build.Image}: {error}"]);
        }

        return (id, commit);
    }

    /// <summary>Warns unless an image that is used as it is comes from the checkout's commit.</summary>
    /// <returns>The image's commit; empty if it is unknown.</returns>
    public async Task<string> CheckAsync(ImageBuild build, string id, CancellationToken cancellationToken)
    {
        var commit = _records.CommitOf(build.Image, id);
        var checkout = await CheckoutOfAsync(build, cancellationToken);
        if (checkout.Length > 0 && commit != checkout)
        {
            var origin = $"image {build.Image} was built from {CommitTexts.Origin(commit)}";
            StackReport.Warn(
                globals, [$"{origin}, and may not match the checkout at {CommitTexts.Abbreviate(checkout)}"]);
        }

        return commit;
    }

    public async Task<BuildOrigin> OriginOfAsync(ImageBuild build, string id, CancellationToken cancellationToken)
    {
        var checkout = await CheckoutOfAsync(build, cancellationToken);
        var taggedAt = await LocalDocker.TaggedAtAsync(build.Image, cancellationToken);
        return new BuildOrigin(_records.CommitOf(build.Image, id), checkout, taggedAt)
        {
            CommittedAt = checkout.Length > 0 ? await GitCommit.TimeAsync(build.Context, cancellationToken) : null,
        };
    }

    private async Task<string> CheckoutOfAsync(ImageBuild build, CancellationToken cancellationToken)
    {
        if (!_checkouts.TryGetValue(build.Context, out var commit))
        {
            var isRemote = BuildReader.IsRemote(build.Context);
            commit = isRemote ? "" : await GitCommit.FindAsync(build.Context, cancellationToken);
            _checkouts[build.Context] = commit;
        }

        return commit;
    }
}
