using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using ImagesClient = SwarmOrleans.Contracts.Images.ImagesClient;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;
using StacksRpc = SwarmOrleans.Contracts.Stacks;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary>An image that its services get from the image store, although they have no build.</summary>
/// <param name="Name">As the files name it.</param>
/// <param name="Id">In the local engine; null if an earlier deployment has pushed it.</param>
/// <param name="Target">Its name in the store, with its digest if it is there already.</param>
/// <param name="Users">The services.</param>
internal sealed record LocalOnlyImage(string Name, string? Id, SwarmImage Target, List<ServiceSpec> Users);

/// <summary>Finds the images of a deployment that the local engine has, and did not get from a registry.</summary>
internal sealed class LocalOnlyImages(
    GlobalOptions globals, ParseResult result, DeployStackRequest request, IReadOnlyList<ServiceState> deployed)
{
    private static readonly TimeSpan EngineTimeout = TimeSpan.FromSeconds(15);

    private bool _isEngineSilent;
    private HashSet<string>? _unchanged;

    /// <summary>Takes the place of each service's <c>pull_policy</c>; null for none.</summary>
    public PullPolicy? Pull { get; init; }

    /// <summary>Under the project's name, where a deployer may push and no build of a service does.</summary>
    public static SwarmImage TargetOf(string project, string image)
    {
        var own = SwarmImage.For(image)!;
        var target = new SwarmImage($"{project}/local/{own.Name}", own.Tag ?? ImageReference.DefaultTag, null);
        if (SwarmImage.Of(target.ToString()) is not null)
        {
            return target;
        }

        return target with { Name = $"{string.Concat(project.Where(char.IsAsciiLetterOrDigit))}/local/{own.Name}" };
    }

    public async Task<List<LocalOnlyImage>> FindAsync(List<ServiceSpec> specs, CancellationToken cancellationToken)
    {
        var found = new List<LocalOnlyImage>();
        var candidates = specs.Where(spec => spec.Task.Container.PullPolicy != PullPolicy.Always);
        foreach (var users in candidates.GroupBy(spec => spec.Task.Container.Image))
        {
            if (ImageReference.TryParse(users.Key) is not { IsPinned: false } reference)
            {
                continue;
            }

            var target = TargetOf(request.Name, users.Key);
            if (await InspectAsync(users.Key, cancellationToken) is not { } local)
            {
                foreach (var spec in users)
                {
                    if (await PushedEarlierAsync(spec, target, cancellationToken) is { } earlier)
                    {
                        found.Add(earlier);
                    }
                }
            }
            else if (await MayPushAsync(reference, local, cancellationToken)
                && await ChooseAsync(reference, local, [.. users], cancellationToken) is { Count: > 0 } changing)
            {
                found.Add(new LocalOnlyImage(users.Key, local.Id, target, changing));
            }
        }

        return found;
    }

    private ServiceSpec? DeployedSpecOf(ServiceSpec spec) =>
        deployed.FirstOrDefault(state => state.Name == spec.Annotations.Name)?.Service.Spec;

    // A deployment from a machine without the image must not take it away.
    private async Task<LocalOnlyImage?> PushedEarlierAsync(
        ServiceSpec spec, SwarmImage target, CancellationToken cancellationToken)
    {
        var image = spec.Task.Container.Image;
        var stored = SwarmImage.Of(DeployedSpecOf(spec)?.Task.Container?.Image);
        if (stored is null || stored with { Digest = null } != target)
        {
            return null;
        }

        var name = spec.Annotations.Name;
        if (!NeverPulls(spec) && await HasRegistryMovedOnAsync(spec, stored, cancellationToken))
        {
            await globals.Error.WriteLineAsync($"Using the registry's image {image} for {name}: it is newer");
            return null;
        }

        await globals.Error.WriteLineAsync($"Using the pushed image {image} for {name}; --pull always replaces it");
        return new LocalOnlyImage(image, Id: null, stored, [spec]);
    }

    private async Task<bool> HasRegistryMovedOnAsync(
        ServiceSpec spec, SwarmImage stored, CancellationToken cancellationToken)
    {
        var image = spec.Task.Container.Image;
        var registry = new RegistryImages(globals, result, request.Name) { LocalImages = { [image] = "" } };
        if ((await registry.ResolveAsync([spec], cancellationToken))[image].Lookup?.CreatedAt is not { } createdAt)
        {
            return false;
        }

        var pushed = await new ImagePusher(globals, result).ListAsync(stored, cancellationToken);
        return pushed.Exists(own => own.Id == stored.Id && own.PushedAt < createdAt);
    }

    private async Task<LocalImage?> InspectAsync(string image, CancellationToken cancellationToken)
    {
        if (_isEngineSilent)
        {
            return null;
        }

        using var deadline = new CancellationTokenSource(EngineTimeout, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            return await LocalDocker.TryInspectAsync(image, either.Token);
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            _isEngineSilent = true;
            StackReport.Warn(globals, ["the local engine does not answer, so none of its images is pushed"]);
            return null;
        }
    }

    private async Task<bool> MayPushAsync(
        ImageReference reference, LocalImage local, CancellationToken cancellationToken)
    {
        // Other image stores give every image a digest, so only the registry can tell.
        if (local.HasDigestIn(reference) && await LocalDocker.HasClassicStoreAsync(cancellationToken))
        {
            return false;
        }

        return !await IsInStoreAsync(reference, cancellationToken);
    }

    // Returns the services that get the local image.
    private async Task<List<ServiceSpec>> ChooseAsync(
        ImageReference reference, LocalImage local, List<ServiceSpec> users, CancellationToken cancellationToken)
    {
        var digest = local.DigestIn(reference);
        if (digest is null && users.TrueForAll(NeverPulls))
        {
            return await WithoutSettledAsync(users, cancellationToken);
        }

        var image = reference.ToString();
        var registry = new RegistryImages(globals, result, request.Name) { LocalImages = { [image] = digest ?? "" } };
        var answer = (await registry.ResolveAsync(users, cancellationToken))[image];
        var (builtAt, _) = await LocalDocker.TimesOfAsync(local.Id, cancellationToken);
        var chosen = new List<ServiceSpec>();
        foreach (var spec in users)
        {
            var former = DeployedSpecOf(spec)?.Task.Container?.Image;
            var choice = NeverPulls(spec) && answer.Lookup is not { HasLocalImage: true }
                ? new TagChoice(TagSource.LocalOnly, "")
                : TagChoice.Of(reference, builtAt, answer, former);
            if (choice.Reason.Length > 0)
            {
                var whose = choice.Source == TagSource.Registry ? "registry's" : "local";
                await globals.Error.WriteLineAsync(
                    $"Using the {whose} image {image} for {spec.Annotations.Name}: {choice.Reason}");
            }

            switch (choice.Source)
            {
                case TagSource.LocalOnly:
                    chosen.AddRange(await WithoutSettledAsync([spec], cancellationToken));
                    break;
                case TagSource.NewerBuild:
                case TagSource.Unknown when await IsPushedAsAsync(image, local, former, cancellationToken):
                    chosen.Add(spec);
                    break;
                case TagSource.Unknown:
                    throw new CommandException($"cannot compare the local image {image} with its registry's: "
                        + $"{answer.Error}; --pull never takes the local one, and --no-push-local the registry's");
            }
        }

        return chosen;
    }

    private bool NeverPulls(ServiceSpec spec) => (Pull ?? spec.Task.Container.PullPolicy) == PullPolicy.Never;

    private async Task<bool> IsPushedAsAsync(
        string image, LocalImage local, string? reference, CancellationToken cancellationToken)
    {
        var pusher = new ImagePusher(globals, result);
        return SwarmImage.Of(reference) is { } stored
            && stored == await pusher.FindAsync(image, local.Id, TargetOf(request.Name, image), cancellationToken);
    }

    // A short name that "swarmctl image push" has given means that image.
    private async Task<bool> IsInStoreAsync(ImageReference reference, CancellationToken cancellationToken)
    {
        if (reference.Name.Contains('/', StringComparison.Ordinal))
        {
            return false;
        }

        var listed = await new ImagesClient(globals.Connect(result))
            .ListImagesAsync(new ListImagesRequest { Name = reference.Name }, cancellationToken: cancellationToken);
        return listed.Images.Any(status => status.Image.Tags.Contains(reference.Tag ?? ImageReference.DefaultTag));
    }

    // A service that runs the nodes' own image is not restarted only to get the pushed one.
    private async Task<List<ServiceSpec>> WithoutSettledAsync(
        List<ServiceSpec> users, CancellationToken cancellationToken)
    {
        var changing = new List<ServiceSpec>();
        foreach (var spec in users)
        {
            var name = spec.Annotations.Name;
            if (RunsImageOfNodes(spec) && (await UnchangedAsync(cancellationToken)).Contains(name))
            {
                var text = $"{name} keeps the image {spec.Task.Container.Image} of its nodes";
                StackReport.Warn(globals, [$"{text}; --force-recreate gives it that of the local engine"]);
            }
            else
            {
                changing.Add(spec);
            }
        }

        return changing;
    }

    // One whose nodes lack the image has nothing to keep.
    private bool RunsImageOfNodes(ServiceSpec spec)
    {
        var state = deployed.FirstOrDefault(candidate => candidate.Name == spec.Annotations.Name);
        return state is not null
            && !SwarmImage.IsNamedBy(state.Service.Spec.Task.Container?.Image)
            && (state.Assessment.Slots.Any(slot => slot.HasStarted)
                || state.Tasks.All(t => t.Status.State != TaskState.Rejected));
    }

    // The names of the services whose tasks the deployment would keep if no local image were pushed.
    private async Task<HashSet<string>> UnchangedAsync(CancellationToken cancellationToken)
    {
        if (_unchanged is not null)
        {
            return _unchanged;
        }

        var trial = new DeployStackRequest(request) { DryRun = true, ResolveImage = default, OneOffService = null };
        trial.StoreImages = false;
        try
        {
            var response = await new StacksRpc.StacksClient(globals.Connect(result))
                .DeployStackAsync(trial, cancellationToken: cancellationToken);
            var kept = StackPlans.ServicesOf(response).Where(c => c.NewSpec.Task.Equals(c.OldSpec?.Task));
            _unchanged = [.. kept.Select(change => change.Name)];
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.InvalidArgument or StatusCode.FailedPrecondition)
        {
            // The deployment itself reports that, with its place in the files.
            _unchanged = [];
        }

        return _unchanged;
    }
}
