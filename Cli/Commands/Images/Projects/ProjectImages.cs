using System.Collections.Concurrent;
using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Compose.Building;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Contracts;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary>Builds and pushes the images of a Compose project, and pins its services to their digests.</summary>
internal sealed class ProjectImages(GlobalOptions globals, ParseResult result)
{
    // A dry run builds and pushes nothing, so it cannot know the digest.
    private static readonly string UnknownDigest = ImageManifest.Sha256 + new string('0', 64);

    private readonly ConcurrentBag<(string Image, BuildRecord Record, string Reference)> _requested = [];
    private readonly ConcurrentDictionary<string, ProvidedImage> _provided = [];

    // The images to push, each with the local build if there is one.
    private readonly OrderedDictionary<ImageBuild, BuildRecord?> _pending = [];
    private ListNodesResponse? _nodes;
    private LocalBuilds? _builds;

    public bool Rebuilds { get; init; }

    public bool BuildsChanged { get; init; }

    public bool NeverBuilds { get; init; }

    public bool PushesLocalImages { get; init; } = true;

    /// <summary>Takes the place of each service's <c>pull_policy</c>; null for none.</summary>
    public PullPolicy? Pull { get; init; }

    /// <summary>A service without a build of its own gets the image that another one builds under its name.</summary>
    public async Task PinAsync(
        Project project,
        DeployStackRequest request,
        IReadOnlyList<ServiceState> deployed,
        CancellationToken cancellationToken)
    {
        var builds = project.Builds;
        var specs = request.Services.Append(request.OneOffService).OfType<ServiceSpec>().ToList();
        var users = specs.ToLookup(spec => spec.Task.Container.Image, StringComparer.Ordinal);
        var needed = builds.Where(build => users.Contains(build.Image)).DistinctBy(build => build.Image).ToList();
        needed = [.. needed.Select(new ParentImages(builds).Link).OrderBy(build => build.Parents.Count)];
        var running = new DeployedBuilds(globals, result, request, [.. deployed.Select(state => state.Service)]);
        request.Note ??= new ReleaseNote();
        foreach (var given in needed)
        {
            var services = running.UsersOf(users[given.Image]);
            await SelectAsync(WithPolicy(given), running, services, request.DryRun, cancellationToken);
        }

        await ProvidePendingAsync(project, request.DryRun, cancellationToken);
        foreach (var given in needed)
        {
            var provided = _provided.GetValueOrDefault(given.Image);
            var commit = provided?.Commit ?? "";
            if (provided is not null)
            {
                Pin(users[given.Image], provided.Reference);
            }

            if (provided?.Inputs is { } inputs)
            {
                request.Note.ImageInputs[provided.Reference] = inputs;
            }

            foreach (var spec in users[given.Image].Where(spec => !ReferenceEquals(spec, request.OneOffService)))
            {
                request.Note.ImageCommits[spec.Annotations.Name] = commit;
            }
        }

        if (PushesLocalImages && Pull != PullPolicy.Always)
        {
            await PinLocalImagesAsync(specs.FindAll(IsFromRegistry), request, deployed, cancellationToken);
        }

        if (Pull is { } pull)
        {
            var registries = new RegistryImages(globals, result, request.Name);
            await registries.ApplyAsync(pull, specs.FindAll(IsFromRegistry), request, deployed, cancellationToken);
        }
    }

    /// <summary>A build of <c>compose build</c> goes to a service once, so that it never undoes a later one.</summary>
    public async Task MarkDeployedAsync(DeployStackResponse response)
    {
        // Not cancelled: the deployment is stored.
        foreach (var (image, record, reference) in _requested)
        {
            var users = StackPlans.ServicesOf(response).Where(c => c.NewSpec.Task.Container.Image == reference);
            if (await BuildRecords.FindAsync(image, record.Id, CancellationToken.None) is { } stored)
            {
                var marked = stored with { DeployedTo = [.. stored.DeployedTo.Union(users.Select(c => c.Id))] };
                await _builds!.SaveAsync(image, marked, CancellationToken.None);
            }
        }
    }

    // Nodes need neither a policy nor credentials for an image in the store.
    private static void Pin(IEnumerable<ServiceSpec> specs, string reference)
    {
        foreach (var container in specs.Select(spec => spec.Task.Container))
        {
            container.Image = reference;
            container.PullPolicy = default;
            container.PullOptions = null;
        }
    }

    private static bool IsFromRegistry(ServiceSpec spec) => !SwarmImage.IsNamedBy(spec.Task.Container.Image);

    private async Task<IReadOnlyList<Node>> NodesAsync(CancellationToken cancellationToken)
    {
        _nodes ??= await globals.Client(result)
            .ListNodesAsync(new ListNodesRequest(), cancellationToken: cancellationToken);
        return _nodes.Nodes;
    }

    private ImageBuild WithPolicy(ImageBuild build)
    {
        if (Pull is not null && (build.PullPolicy != "build" || NeverBuilds))
        {
            return build with { PullPolicy = Pull.Value.ToString().ToLowerInvariant() };
        }

        return NeverBuilds && build.PullPolicy == "build" ? build with { PullPolicy = null } : build;
    }

    private async Task PinLocalImagesAsync(
        List<ServiceSpec> specs,
        DeployStackRequest request,
        IReadOnlyList<ServiceState> deployed,
        CancellationToken cancellationToken)
    {
        var finder = new LocalOnlyImages(globals, result, request, deployed) { Pull = Pull };
        foreach (var image in await finder.FindAsync(specs, cancellationToken))
        {
            foreach (var spec in image.Users.Where(spec => !ReferenceEquals(spec, request.OneOffService)))
            {
                request.Note.ImageCommits[spec.Annotations.Name] = "";
            }

            if (image.Id is null)
            {
                Pin(image.Users, image.Target.ToString());
            }
            else if (!request.DryRun)
            {
                var pusher = new ImagePusher(globals, result) { Expires = true };
                var pushed = await pusher.PushLocalAsync(image.Name, image.Id, image.Target, cancellationToken);
                Pin(image.Users, pushed.Reference);
            }
            else
            {
                Pin(image.Users, await PlanAsync(image.Name, image.Id, image.Target, cancellationToken));
            }
        }
    }

    // Keeps the deployed image, adds one to the pending ones, or leaves it to the nodes to pull.
    private async Task SelectAsync(
        ImageBuild build,
        DeployedBuilds running,
        List<Service> users,
        bool isDryRun,
        CancellationToken cancellationToken)
    {
        _builds ??= new LocalBuilds(globals, await NodesAsync(cancellationToken));
        var checkout = await _builds.ReadInputsAsync(build, cancellationToken);
        if (build.MustBuild(Rebuilds))
        {
            _pending.Add(build, null);
            return;
        }

        var platform = _builds.PlatformOf(build);
        var selection = new BuildSelection(globals, new ImagePusher(globals, result), _builds, build, checkout)
        {
            Users = users,
            Deployed = await running.FindAsync(users, build.Target, platform, cancellationToken),
        };
        var source = BuildsChanged
            ? await selection.SelectProvenAsync(cancellationToken)
            : await selection.SelectAsync(NeverBuilds, isDryRun, cancellationToken);
        switch (source)
        {
            case ImageSource.Deployed:
                // Edits that were deployed may have been committed since.
                var kept = selection.Deployed!;
                var isCommitted = kept.Inputs?.Files == checkout.Files
                    && kept.Inputs.CommittedFiles != checkout.CommittedFiles
                    && checkout is { IsEdited: false, CommittedFiles.Length: > 0 };
                _provided[build.Image] = new ProvidedImage(kept.Reference, "", isCommitted ? checkout : kept.Inputs);
                break;
            case ImageSource.Local:
                _pending.Add(build, selection.Local);
                break;
            case ImageSource.Build when !NeverBuilds:
                _pending.Add(build, null);
                break;
            case ImageSource.Build when build.IsNamed:
                break;
            default:
                var wanted = platform is null ? build.Service : $"{build.Service} for {platform}";
                throw new CommandException($"--no-build: the local engine lacks the image of service {wanted}");
        }
    }

    private async Task ProvidePendingAsync(Project project, bool isDryRun, CancellationToken cancellationToken)
    {
        if (!isDryRun && _builds is not null)
        {
            await _builds.ForEachAsync([.. _pending.Keys], project.ParallelLimit, PushAsync, cancellationToken);
            return;
        }

        foreach (var (build, local) in _pending)
        {
            var planned = await PlanAsync(build.Image, local?.Id, build.Target, cancellationToken);
            _provided[build.Image] = new ProvidedImage(planned, local?.Commit ?? "", local?.Inputs);
        }
    }

    // Without a local image, it builds one.
    private async Task PushAsync(ImageBuild build, CancellationToken cancellationToken)
    {
        var builds = _builds!;
        var local = _pending[build];
        await using var engine = new EngineConnection();
        engine.DialAhead();
        if (local is null)
        {
            if (!globals.Live.IsOn)
            {
                await globals.Error.WriteLineAsync($"Building {build.Service}");
            }

            local = await builds.BuildAsync(build, flags: null, cancellationToken);
        }

        // By its ID, since another job on this engine may move the tag.
        var pusher = new ImagePusher(globals, result) { Expires = true };
        var pushed = await pusher.PushLocalAsync(engine, local.Id, local.Id, build.Target, cancellationToken);
        await builds.ReleaseAsync(build, local.Id, cancellationToken);
        if (local.IsRequested)
        {
            _requested.Add((build.Image, local, pushed.Reference));
        }

        _provided[build.Image] = new ProvidedImage(pushed.Reference, local.Commit, local.Inputs);
    }

    // The id is null for an image that would be built.
    private async Task<string> PlanAsync(
        string image, string? id, SwarmImage target, CancellationToken cancellationToken)
    {
        var pusher = new ImagePusher(globals, result);
        if (id is not null && await pusher.FindAsync(image, id, target, cancellationToken) is { } pushed)
        {
            return pushed.ToString();
        }

        var verb = id is null ? "build and push" : "push";
        await globals.Error.WriteLineAsync($"Would {verb} image {image}; the plan assumes that it changes");
        return $"{image}@{UnknownDigest}";
    }

    private sealed record ProvidedImage(string Reference, string Commit, BuildInputs? Inputs);
}
