using System.CommandLine;
using SwarmOrleans.Cli.Images;
using SwarmOrleans.Compose.Building;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;

namespace SwarmOrleans.Cli.Commands.Projects;

/// <summary>Finds a local image that would put an earlier build in the place of the deployed one.</summary>
/// <param name="globals">The global options.</param>
/// <param name="result">The command line.</param>
/// <param name="commits">Knows where local images come from.</param>
/// <param name="deployed">The specs whose image it would replace.</param>
internal sealed class LeftoverCheck(
    GlobalOptions globals, ParseResult result, BuildCommits commits, IReadOnlyList<ServiceSpec> deployed)
{
    /// <summary>The deployed specs of an image's users. A new name in the file asks for that very image.</summary>
    public static List<ServiceSpec> ReplacedBy(IEnumerable<ServiceSpec> users, IEnumerable<ServiceSpec> services)
    {
        return [.. services.IntersectBy(users.Select(KeyOf), KeyOf)];

        static (string Service, string? Image) KeyOf(ServiceSpec spec) =>
            (spec.Annotations.Name, spec.Annotations.Labels.GetValueOrDefault(StackNames.ImageLabel));
    }

    /// <summary>Whether the image must be rebuilt. If so, it says why.</summary>
    public async Task<bool> IsLeftoverAsync(ImageBuild build, string id, CancellationToken cancellationToken)
    {
        var running = deployed.Select(spec => SwarmImage.Of(spec.Task.Container.Image)).Distinct().ToList();
        if (running.Count == 0)
        {
            return false;
        }

        var pusher = new ImagePusher(globals, result);
        var stored = new List<StoredImage>();
        foreach (var image in running.OfType<SwarmImage>())
        {
            stored.AddRange((await pusher.ListAsync(image, cancellationToken)).Where(found => found.Id == image.Id));
        }

        var origin = await commits.OriginOfAsync(build, id, cancellationToken) with
        {
            DeployedAt = stored.Max(image => image.PushedAt?.ToDateTimeOffset()),
        };
        if (!origin.IsLeftover())
        {
            return false;
        }

        var pushed = await pusher.FindAsync(build.Image, id, build.Target, cancellationToken);
        if (pushed is not null && running.TrueForAll(image => image?.Digest == pushed.Digest))
        {
            return false;
        }

        var source = CommitTexts.Origin(origin.BuiltFrom);
        await globals.Error.WriteLineAsync(
            $"The local image {build.Image} is left over from {source}; --no-build deploys it anyway");
        return true;
    }
}
