using System.CommandLine;
using SwarmOrleans.Cli.Commands.Images;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Building;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Contracts;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary><c>swarmctl compose pull</c>. Nodes pull when a deployment gives them a task.</summary>
internal sealed class ComposePullCommand(GlobalOptions globals, ProjectInput input)
{
    private readonly Argument<string[]> _services = ProjectInput.ServicesArgument();
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "only print errors" };
    private readonly Option<bool> _includeDeps = new("--include-deps")
    {
        Description = "also check their dependencies",
    };

    private readonly Option<bool> _ignoreBuildable = new("--ignore-buildable")
    {
        Description = "skip services with a build",
    };

    private readonly Option<bool> _ignoreFailures = new("--ignore-pull-failures")
    {
        Description = "succeed even if an image is not available",
    };

    private readonly StackDeployment _deployment = new(globals, resolveImage: "always");

    public Command Create()
    {
        var command = new Command("pull", "Check the images in their registries, and say which \"up\" will update")
        {
            _services, _quiet, _includeDeps, _ignoreBuildable, _ignoreFailures, _deployment.RegistryAuthFlag,
        };
        command.SetAction(RunAsync);
        return command;
    }

    /// <summary>What the next <c>up</c> does with the newest image of a service.</summary>
    /// <param name="wanted">As the files have it.</param>
    /// <param name="newest">Its image with the digest that the registry has now.</param>
    /// <param name="deployed">The deployed image; null for none.</param>
    public static string Describe(ContainerSpec wanted, string newest, string? deployed)
    {
        if (deployed == newest)
        {
            return $"{wanted.Image} is up to date";
        }

        var digest = ImageReference.TryParse(newest)?.Digest;
        if (digest is null || wanted.Image == newest)
        {
            return $"{wanted.Image} is pinned in the files, and was not checked";
        }

        // A pushed local image comes first.
        var command = SwarmImage.IsNamedBy(deployed) && !SwarmImage.IsNamedBy(newest) ? "up --pull always" : "up";
        return $"{wanted.Image} is {ImageManifest.Abbreviate(digest)} now; nodes pull it at the next \"{command}\"";
    }

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var named = await input.KeysAsync(result, _services, cancellationToken);
        var project = (await input.OpenAsync(result, named, cancellationToken)).Read(readsContent: false);
        IEnumerable<string> keys = named.Length == 0 || result.GetValue(_includeDeps)
            ? project.Services.Selected
            : named;
        var output = result.GetValue(_quiet) ? TextWriter.Null : globals.Output;
        var pulled = new List<ServiceSpec>();
        var names = keys.Select(key => ProjectNames.Service(project.Name, key));
        foreach (var spec in project.Stack.Services.IntersectBy(names, spec => spec.Annotations.Name))
        {
            if (project.Builds.FirstOrDefault(build => build.Image == spec.Task.Container.Image) is { } build)
            {
                var outcome = await PullAsync(result, build, cancellationToken);
                await output.WriteLineAsync($"{spec.Annotations.Name}: {outcome}");
            }
            else if (spec.Task.Container.PullPolicy == PullPolicy.Never)
            {
                await output.WriteLineAsync($"{spec.Annotations.Name}: skipped, since its pull_policy is never");
            }
            else
            {
                pulled.Add(spec);
            }
        }

        var errors = await CheckAsync(result, project, pulled, output, cancellationToken);
        if (errors.Count > 0 && !result.GetValue(_ignoreFailures))
        {
            throw new CommandException(string.Join("\nError: ", errors));
        }

        StackReport.Warn(globals, errors);
    }

    private async Task<List<string>> CheckAsync(
        ParseResult result,
        Project project,
        List<ServiceSpec> specs,
        TextWriter output,
        CancellationToken cancellationToken)
    {
        var stack = project.Stack with { Services = specs };
        var request = await _deployment.RequestAsync(result, project.Name, stack, cancellationToken);
        var resolved = await new RegistryImages(globals, result, project.Name)
            .ResolveAsync(request.Services, cancellationToken);
        var client = globals.Client(result);
        var deployed = await StackServices.ListAsync(client, project.Name, leaving: false, cancellationToken);
        var errors = new List<string>();
        var moved = new RecordPullRequest { Name = project.Name };
        foreach (var spec in specs)
        {
            var name = spec.Annotations.Name;
            var container = spec.Task.Container;
            if (resolved[container.Image].Pinned is not { } newest)
            {
                errors.Add($"{name}: cannot pull {container.Image}: {resolved[container.Image].Error}");
                continue;
            }

            var former = deployed.FirstOrDefault(service => service.Spec.Annotations.Name == name)?.Spec.Task.Container;
            await output.WriteLineAsync($"{name}: {Describe(container, newest, former?.Image)}");
            if (former?.Image != newest && container.Image != newest && !SwarmImage.IsNamedBy(newest))
            {
                moved.Tags.Add(container.Image);
            }
        }

        if (moved.Tags.Count > 0)
        {
            await new StackMemory(globals.Connect(result)).RecordPullAsync(moved, cancellationToken);
        }

        return errors;
    }

    // "up" takes the image of a service with a build from the local engine, and builds it if that lacks it.
    private async Task<string> PullAsync(ParseResult result, ImageBuild build, CancellationToken cancellationToken)
    {
        if (result.GetValue(_ignoreBuildable) || !build.TriesPull(isLocal: false, isForced: false))
        {
            return "skipped, since its image is built";
        }

        if (await LocalDocker.TryPullAsync(build.Image, build.Platform, cancellationToken) is { } error)
        {
            StackReport.Warn(globals, [$"cannot pull {build.Image}: {error}"]);
            return "not pulled; \"swarmctl compose build\" builds its image";
        }

        return $"pulled {build.Image} into the local engine; the next \"up\" pushes it";
    }
}
