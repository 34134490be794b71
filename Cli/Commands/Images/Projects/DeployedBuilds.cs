using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary>A built image that services have, and what their releases say about it.</summary>
internal sealed record DeployedBuild(string Reference, StoredImage Stored, string Commit, BuildInputs? Inputs)
{
    /// <summary>The commit that the last release was deployed from, which need not be the image's.</summary>
    public string Checkout { get; init; } = "";
}

/// <summary>Finds the builds that a project's services have.</summary>
internal sealed class DeployedBuilds(
    GlobalOptions globals, ParseResult result, DeployStackRequest request, IReadOnlyList<Service> services)
{
    private IReadOnlyList<Release>? _history;

    /// <summary>The services whose file named the same image. A new name asks for that very image.</summary>
    public List<Service> UsersOf(IEnumerable<ServiceSpec> specs)
    {
        var names = specs.Select(ImageNameOf).ToHashSet();
        return [.. services.Where(service => names.Contains(ImageNameOf(service.Spec)))];
    }

    /// <summary>Their newest image; null unless the image store has all of it, for that platform.</summary>
    public async Task<DeployedBuild?> FindAsync(
        List<Service> users, SwarmImage target, string? platform, CancellationToken cancellationToken)
    {
        var pusher = new ImagePusher(globals, result);
        var found = new List<DeployedBuild>();
        foreach (var user in users.DistinctBy(service => service.Spec.Task.Container.Image))
        {
            if (SwarmImage.Of(user.Spec.Task.Container.Image) is not { } image)
            {
                continue;
            }

            var stored = (await pusher.ListAsync(image, cancellationToken)).Find(other => other.Id == image.Id);
            if (stored is null || !ImagePlatform.Allows(platform, stored.Platform?.Architecture))
            {
                continue;
            }

            if (request.DryRun || await pusher.IsCompleteAsync(stored, cancellationToken))
            {
                _history ??= await ListReleasesAsync(cancellationToken);
                found.Add(Describe(user, stored, target, _history));
            }
        }

        return found.MaxBy(build => build.Stored.PushedAt);
    }

    private static string? ImageNameOf(ServiceSpec spec) =>
        spec.Annotations.Labels.GetValueOrDefault(StackNames.ImageLabel);

    private static DeployedBuild Describe(
        Service user, StoredImage stored, SwarmImage target, IReadOnlyList<Release> history)
    {
        var reference = user.Spec.Task.Container.Image;
        var inputs = history.LastOrDefault(r => r.ImageInputs.ContainsKey(reference))?.ImageInputs[reference];

        // Commits are kept by service, so they say nothing once a service has left its release's spec.
        var wasRolledBack = user.UpdateStatus?.State >= UpdateStatus.Types.UpdateState.RollbackStarted;
        var recorded = history.TakeLast(1).SelectMany(release => release.ImageInputs.Keys).Select(SwarmImage.Of);
        var wasSetByHand = inputs is null
            && (stored.Name != target.Name || recorded.Any(image => image?.Name == target.Name));
        var commit = "";
        if (history is [.., var last] && !wasSetByHand && (!wasRolledBack || last.RollbackTo > 0))
        {
            commit = last.ImageCommits.GetValueOrDefault(user.Spec.Annotations.Name, "");
        }

        return new DeployedBuild(reference, stored, commit, inputs)
        {
            Checkout = history.Count > 0 ? history[^1].GitCommit : "",
        };
    }

    private async Task<IReadOnlyList<Release>> ListReleasesAsync(CancellationToken cancellationToken)
    {
        try
        {
            var client = new ReleaseControl.ReleaseControlClient(globals.Connect(result));
            var query = new ListReleasesRequest { Stack = request.Name };
            return (await client.ListReleasesAsync(query, cancellationToken: cancellationToken)).Releases;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return [];
        }
    }
}
