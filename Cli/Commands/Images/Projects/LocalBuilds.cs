using System.Collections.Concurrent;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Building;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary>Builds a project's images for a swarm's nodes, and records what each was built from.</summary>
internal sealed class LocalBuilds(GlobalOptions globals, IReadOnlyList<Node> nodes)
{
    private readonly ConcurrentDictionary<string, bool> _emptySubmodules = [];
    private readonly SemaphoreSlim _parents = new(1);
    private ImageBuilder? _builder;
    private bool _isConcurrent;
    private InputReader _inputs = new();

    /// <summary>Null for the local engine's.</summary>
    public string? PlatformOf(ImageBuild build)
    {
        var chosen = Environment.GetEnvironmentVariable("DOCKER_DEFAULT_PLATFORM");
        return build.Platform ?? (string.IsNullOrEmpty(chosen) ? BuildPlatform.Of(nodes) : chosen);
    }

    /// <summary>Reads the inputs that the checkout has, and warns once of each empty submodule.</summary>
    public async Task<BuildInputs> ReadInputsAsync(ImageBuild build, CancellationToken cancellationToken)
    {
        var reader = _inputs;
        var inputs = await reader.ReadAsync(build, cancellationToken);
        foreach (var path in reader.EmptySubmodulesOf(build).Where(path => _emptySubmodules.TryAdd(path, true)))
        {
            var warning = $"the submodule {Path.GetRelativePath(".", path)} in the build context of {build.Service} is "
                + "empty, so a build lacks its files; run \"git submodule update --init --recursive\"";
            StackReport.Warn(globals, [warning]);
        }

        return inputs;
    }

    public async Task SaveAsync(string image, BuildRecord record, CancellationToken cancellationToken)
    {
        if (await BuildRecords.TryAddAsync(image, record, cancellationToken) is { } error)
        {
            var effect = record.IsRequested ? ", so \"up\" deploys it only with --no-build" : "";
            StackReport.Warn(globals, [$"cannot record the build of image {image}{effect}: {error}"]);
        }
    }

    /// <summary>Runs the work on each image, which may call the methods below, in a <see cref="BuildQueue"/>.</summary>
    public async Task ForEachAsync(
        List<ImageBuild> builds,
        string? parallelLimit,
        Func<ImageBuild, CancellationToken, Task> work,
        CancellationToken cancellationToken)
    {
        if (builds.Count == 0)
        {
            return;
        }

        var limit = BuildQueue.ParseLimit(parallelLimit, warning => StackReport.Warn(globals, [warning]));
        _isConcurrent = builds.Count > 1 && limit > 1;
        await using var engine = new EngineConnection();
        _builder = await ImageBuilder.CreateAsync(globals.Error, engine, nodes, cancellationToken);
        await new BuildQueue(limit, _builder.HasBuildx).RunAsync(builds, work, cancellationToken);
    }

    /// <param name="build">As the files have it.</param>
    /// <param name="flags">Those of <c>compose build</c>; null for the build of a deployment.</param>
    /// <param name="cancellationToken">Stops the build.</param>
    public async Task<BuildRecord> BuildAsync(
        ImageBuild build, IReadOnlyList<string>? flags, CancellationToken cancellationToken)
    {
        foreach (var parent in build.Parents)
        {
            // Two builds may need the same parent.
            await _parents.WaitAsync(cancellationToken);
            try
            {
                if (!await IsCurrentAsync(parent, cancellationToken))
                {
                    await globals.Error.WriteLineAsync($"Building {parent.Service}, which {build.Service} starts from");
                    await BuildAloneAsync(parent, flags: null, cancellationToken);
                }
            }
            finally
            {
                _parents.Release();
            }
        }

        return await BuildAloneAsync(build, flags, cancellationToken);
    }

    private async Task<bool> IsCurrentAsync(ImageBuild build, CancellationToken cancellationToken)
    {
        var id = await LocalDocker.FindAsync(build.Image, PlatformOf(build), cancellationToken);
        var built = id is null ? null : await BuildRecords.FindAsync(build.Image, id, cancellationToken);
        return InputComparison.IsProven(built?.Inputs, await ReadInputsAsync(build, cancellationToken));
    }

    private async Task<BuildRecord> BuildAloneAsync(
        ImageBuild build, IReadOnlyList<string>? flags, CancellationToken cancellationToken)
    {
        var commit = await GitCommit.FindAsync(build.Context, cancellationToken);
        var before = await ReadInputsAsync(build, cancellationToken);
        var complete = BuildPlatform.WithDefault(build, PlatformOf(build)).With(flags ?? []);
        var output = new BuildOutput(globals, build.Service, _isConcurrent);
        var id = await _builder!.BuildAsync(complete, output, cancellationToken);

        // Of a file that has changed meanwhile, the builder may have read either version.
        var reader = new InputReader();
        var after = await reader.ReadAsync(build, cancellationToken);
        _inputs = reader;
        if (after.Files != before.Files)
        {
            before.Files = "";
            before.IsEdited |= after.IsEdited || after.CommittedFiles != before.CommittedFiles;
        }

        // Git calls a checkout clean that lacks a submodule.
        if (before.IsEdited && commit.Length > 0 && commit == before.Commit)
        {
            commit += "-dirty";
        }

        before.HasExtraArguments = !complete.PairsOf("--build-arg").SequenceEqual(build.PairsOf("--build-arg"));
        var record = new BuildRecord(id, commit, before) { IsRequested = flags is not null };
        await SaveAsync(build.Image, record, cancellationToken);
        return record;
    }

    /// <summary>Lets a node's clean-up have an image that has reached the image store.</summary>
    public async Task ReleaseAsync(ImageBuild build, string id, CancellationToken cancellationToken)
    {
        await _builder!.ReleaseNamesAsync(build, id, cancellationToken);
    }
}
