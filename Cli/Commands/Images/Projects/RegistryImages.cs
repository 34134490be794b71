using System.CommandLine;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;
using StacksRpc = SwarmOrleans.Contracts.Stacks;
using When = SwarmOrleans.Contracts.DeployStackRequest.Types.ResolveImage;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary>What a tag stands for now.</summary>
/// <param name="Pinned">The image with its digest; null if its registry did not say.</param>
/// <param name="Platforms">Those that it runs on.</param>
/// <param name="Error">Why it is not pinned.</param>
internal sealed record ResolvedImage(string? Pinned, IReadOnlyList<Contracts.Platform> Platforms, string Error)
{
    /// <summary>Only for a local image.</summary>
    public ImageLookup? Lookup { get; init; }
}

/// <summary>Asks registries through a manager, which reaches them as the nodes do.</summary>
internal sealed class RegistryImages(GlobalOptions globals, ParseResult result, string project)
{
    public static readonly TimeSpan RegistryTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The tags that the local engine has too, with their digest there or an empty text.</summary>
    public Dictionary<string, string> LocalImages { get; } = new(StringComparer.Ordinal);

    /// <summary>Resolves each image once, in the dry run of a stack whose services have nothing else.</summary>
    public async Task<Dictionary<string, ResolvedImage>> ResolveAsync(
        IEnumerable<ServiceSpec> specs, CancellationToken cancellationToken)
    {
        var containers = specs.Select(spec => spec.Task.Container).DistinctBy(container => container.Image).ToList();
        var resolved = new Dictionary<string, ResolvedImage>(StringComparer.Ordinal);
        if (containers.Count == 0)
        {
            return resolved;
        }

        var request = new DeployStackRequest
        {
            Name = project,
            Services = { containers.Select(ProbeOf) },
            LocalImages = { LocalImages },
            DryRun = true,
            ResolveImage = When.Always,
            ResolveTimeout = Duration.FromTimeSpan(RegistryTimeout),
        };
        var response = await new StacksRpc.StacksClient(globals.Connect(result))
            .DeployStackAsync(request, cancellationToken: cancellationToken);
        foreach (var (container, change) in containers.Zip(StackPlans.ServicesOf(response)))
        {
            var task = change.NewSpec.Task;
            var pinned = ImageReference.TryParse(task.Container.Image)?.IsPinned == true ? task.Container.Image : null;
            var prefix = $"image {container.Image} ";
            var warning = response.Warnings.FirstOrDefault(text => text.StartsWith(prefix, StringComparison.Ordinal));
            var error = warning?.Split(": ", 2)[^1] ?? "its registry was not asked";
            resolved[container.Image] = new ResolvedImage(pinned, task.Placement?.Platforms ?? [], error)
            {
                Lookup = response.ImageLookups.FirstOrDefault(lookup => lookup.Image == container.Image),
            };
        }

        return resolved;
    }

    /// <summary>Applies <c>--pull</c>. It leaves specs as a later <c>up</c> would have them, where it can.</summary>
    /// <exception cref="CommandException">The policy is always, and a registry does not answer.</exception>
    public async Task ApplyAsync(
        PullPolicy pull,
        List<ServiceSpec> specs,
        DeployStackRequest request,
        IReadOnlyList<ServiceState> deployed,
        CancellationToken cancellationToken)
    {
        request.ResolveImage = pull == PullPolicy.Never ? When.Never : When.Changed;
        if (pull == PullPolicy.Always)
        {
            var resolved = await ResolveAsync(specs, cancellationToken);
            specs.ForEach(spec => Pin(spec.Task, resolved[spec.Task.Container.Image]));
            request.Note.ResolvedImages.AddRange(resolved.Values.Select(image => image.Pinned!).Except(resolved.Keys));
        }

        foreach (var spec in specs)
        {
            var container = spec.Task.Container;
            var former = deployed.FirstOrDefault(s => s.Name == spec.Annotations.Name)?.Service.Spec.Task.Container;
            if (pull == PullPolicy.Never && !AlreadyPulls(former, container.Image))
            {
                container.PullPolicy = PullPolicy.Never;
            }
            else if (pull != PullPolicy.Never && container.PullPolicy == PullPolicy.Never)
            {
                container.PullPolicy = PullPolicy.Missing;
            }
        }
    }

    // Another policy would replace its tasks.
    private static bool AlreadyPulls(ContainerSpec? former, string image) =>
        former is { PullPolicy: not PullPolicy.Never }
        && (former.Image == image || former.Image.StartsWith($"{image}@", StringComparison.Ordinal));

    private static void Pin(TaskSpec task, ResolvedImage image)
    {
        if (image.Pinned is null)
        {
            throw new CommandException($"--pull always: cannot pull {task.Container.Image}: {image.Error}");
        }

        task.Container.Image = image.Pinned;
        if (task.Placement.Platforms.Count == 0)
        {
            task.Placement.Platforms.AddRange(image.Platforms);
        }
    }

    // The dot gives it a name that no service of the files has.
    private ServiceSpec ProbeOf(ContainerSpec container, int index) => new()
    {
        Annotations = new Annotations
        {
            Name = ProjectNames.Service(project, $"pull.{index}."),
            Labels = { [StackNames.StackLabel] = project },
        },
        Task = new TaskSpec
        {
            Container = new ContainerSpec { Image = container.Image, PullOptions = container.PullOptions },
        },
        Replicated = new ReplicatedService { Replicas = 0 },
    };
}
