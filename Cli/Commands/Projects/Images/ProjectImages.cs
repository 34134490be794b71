using System.CommandLine;
using SwarmOrleans.Cli.Images;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Compose.Building;
using SwarmOrleans.Contracts;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;

namespace SwarmOrleans.Cli.Commands.Projects;

/// <summary>Builds and pushes the images of a Compose project, and pins its services to their digests.</summary>
internal sealed class ProjectImages(GlobalOptions globals, ParseResult result)
{
    // A dry run builds and pushes nothing, so it cannot know the digest.
    private static readonly string UnknownDigest = ImageManifest.Sha256 + new string('0', 64);

    private readonly BuildCommits _commits = new(globals);
    private ListNodesResponse? _nodes;
    private ImageBuilder? _builder;

    public bool Rebuilds { get; init; }

    public bool NeverBuilds { get; init; }

    public bool PushesLocalImages { get; init; } = true;

    /// <summary>Takes the place of each service's <c>pull_policy</c>; null for none.</summary>
    public PullPolicy? Pull { get; init; }

    /// <summary>A service without a build of its own gets the image that another one builds under its name.</summary>
    public async Task PinAsync(
        IReadOnlyList<ImageBuild> builds,
        DeployStackRequest request,
        IReadOnlyList<ServiceState> deployed,
        CancellationToken cancellationToken)
    {
        var specs = request.Services.Append(request.OneOffService).OfType<ServiceSpec>().ToList();
        var users = specs.ToLookup(spec => spec.Task.Container.Image, StringComparer.Ordinal);
        var needed = builds.Where(build => users.Contains(build.Image)).DistinctBy(build => build.Image).ToList();
        await CapabilityCheck.RequireAsync(globals.Client(result), needed.Select(_ => NodeCapabilities.ImageStore), cancellationToken);
        var platform = needed.Count > 0 ? await DefaultPlatformAsync(cancellationToken) : null;
        request.Note ??= new ReleaseNote();
        foreach (var given in needed)
        {
            var commit = "";
            if (await AdjustAsync(BuildPlatform.WithDefault(given, platform), cancellationToken) is { } build)
            {
                var replaced = LeftoverCheck.ReplacedBy(users[build.Image], deployed.Select(s => s.Service.Spec));
                var leftovers = new LeftoverCheck(globals, result, _commits, replaced);
                (var reference, commit) = await ProvideAsync(build, leftovers, request.DryRun, cancellationToken);
                Pin(users[build.Image], reference);
            }

            foreach (var spec in users[given.Image].Where(spec => !ReferenceEquals(spec, request.OneOffService)))
            {
                request.Note.ImageCommits[spec.Annotations.Name] = commit;
            }
        }

        await DropMisleadingCommitAsync(request.Note, cancellationToken);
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

    private async Task<string?> DefaultPlatformAsync(CancellationToken cancellationToken)
    {
        if (Environment.GetEnvironmentVariable("DOCKER_DEFAULT_PLATFORM") is { Length: > 0 })
        {
            // docker reads it itself.
            return null;
        }

        return BuildPlatform.Of(await NodesAsync(cancellationToken));
    }

    private async Task<IReadOnlyList<Node>> NodesAsync(CancellationToken cancellationToken)
    {
        _nodes ??= await globals.Client(result)
            .ListNodesAsync(new ListNodesRequest(), cancellationToken: cancellationToken);
        return _nodes.Nodes;
    }

    // Null if the nodes are to pull the image instead.
    private async Task<ImageBuild?> AdjustAsync(ImageBuild build, CancellationToken cancellationToken)
    {
        if (Pull is not null && (build.PullPolicy != "build" || NeverBuilds))
        {
            build = build with { PullPolicy = Pull.Value.ToString().ToLowerInvariant() };
        }

        if (!NeverBuilds)
        {
            return build;
        }

        if (await LocalDocker.TryInspectAsync(build.Image, cancellationToken) is not null
            && await LocalDocker.FindAsync(build.Image, build.Platform, cancellationToken) is not null)
        {
            return build.PullPolicy == "build" ? build with { PullPolicy = null } : build;
        }

        if (!build.IsNamed)
        {
            var platform = build.Platform is null ? "" : $" for {build.Platform}";
            throw new CommandException(
                $"--no-build: the local engine lacks the image of service {build.Service}{platform}");
        }

        return null;
    }

    private async Task PinLocalImagesAsync(
        List<ServiceSpec> specs,
        DeployStackRequest request,
        IReadOnlyList<ServiceState> deployed,
        CancellationToken cancellationToken)
    {
        var finder = new LocalOnlyImages(globals, result, request, deployed);
        foreach (var image in await finder.FindAsync(specs, cancellationToken))
        {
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

    // An older manager would show the checkout's commit alone.
    private async Task DropMisleadingCommitAsync(ReleaseNote note, CancellationToken cancellationToken)
    {
        if (note.ImageCommits.Values.Any(commit => commit != note.GitCommit))
        {
            var managers = (await NodesAsync(cancellationToken)).Where(node => node.Role == NodeRole.Manager);
            note.GitCommit = NodeCapabilities.ImageCommits.UnsupportedError(managers) is null ? note.GitCommit : "";
        }
    }

    /// <returns>The image's reference and commit.</returns>
    private async Task<(string Reference, string Commit)> ProvideAsync(
        ImageBuild build, LeftoverCheck leftovers, bool isDryRun, CancellationToken cancellationToken)
    {
        var id = await LocalDocker.FindAsync(build.Image, build.Platform, cancellationToken);
        var isPulled = build.TriesPull(id is not null, Rebuilds);
        if (isPulled && !isDryRun)
        {
            isPulled = await TryPullAsync(build, cancellationToken);
            id = await LocalDocker.FindAsync(build.Image, build.Platform, cancellationToken);
        }

        var mustBuild = build.MustBuild(id is not null, Rebuilds)
            || (!NeverBuilds && !isPulled && await leftovers.IsLeftoverAsync(build, id!, cancellationToken));
        var commit = mustBuild ? "" : await _commits.CheckAsync(build, id!, cancellationToken);
        if (isDryRun)
        {
            return (await PlanAsync(build.Image, mustBuild ? null : id, build.Target, cancellationToken), commit);
        }

        _builder ??= await ImageBuilder.CreateAsync(
            globals.Error, await NodesAsync(cancellationToken), cancellationToken);
        if (mustBuild)
        {
            await globals.Error.WriteLineAsync($"Building {build.Service}");
            (id, commit) = await _commits.BuildAsync(_builder, build, cancellationToken);
        }
        else
        {
            await globals.Error.WriteLineAsync($"Using the local image {build.Image}; --build rebuilds it");
        }

        var pusher = new ImagePusher(globals, result) { Expires = true };
        var pushed = await pusher.PushLocalAsync(build.Image, id!, build.Target, cancellationToken);
        await _builder.ReleaseNamesAsync(build, id!, cancellationToken);
        return (pushed.Reference, commit);
    }

    private async Task<bool> TryPullAsync(ImageBuild build, CancellationToken cancellationToken)
    {
        await globals.Error.WriteLineAsync($"Pulling {build.Image}");
        var error = await LocalDocker.TryPullAsync(build.Image, build.Platform, cancellationToken);
        if (error is not null)
        {
            await globals.Error.WriteLineAsync($"Cannot pull {build.Image}: {error}");
        }

        return error is null;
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
}
