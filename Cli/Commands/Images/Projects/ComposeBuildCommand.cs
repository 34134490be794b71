using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Building;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary><c>swarmctl compose build</c>. It needs no cluster.</summary>
internal static class ComposeBuildCommand
{
    private static readonly TimeSpan ManagerTimeout = TimeSpan.FromSeconds(5);

    public static Command Create(GlobalOptions globals, ProjectInput input)
    {
        var services = ProjectInput.ServicesArgument();
        var variables = new Option<string[]>("--build-arg") { Description = "build argument", HelpName = "NAME=VALUE" };
        var withDependencies = new Option<bool>("--with-dependencies") { Description = "also build dependencies" };
        var push = new Option<bool>("--push") { Description = "push the images that the files name to their registry" };
        Option<bool>[] passedOn =
        [
            new("--no-cache") { Description = "do not use the build cache" },
            new("--pull") { Description = "pull the newest base images" },
            new("--quiet", "-q") { Description = "do not show the output of the build" },
        ];
        var command = new Command("build", "Build images in the local engine; the next \"up\" pushes and deploys them")
        {
            services, variables, withDependencies, push,
        };
        Array.ForEach(passedOn, command.Add);
        command.SetAction(async (result, cancellationToken) =>
        {
            var named = await input.LocalKeysAsync(result, services, cancellationToken);
            var project = (await input.OpenAnywhereAsync(result, named, cancellationToken)).Read(readsContent: false);
            StackReport.Warn(globals, project.Stack.Notes.Concat(project.Unsupported));
            IEnumerable<string> keys = named.Length == 0 || result.GetValue(withDependencies)
                ? project.Services.Selected
                : named;
            var builds = project.Builds.IntersectBy(keys, build => build.Service).DistinctBy(b => b.Image).ToList();
            if (builds.Count == 0)
            {
                StackReport.Warn(globals, ["none of the services has a build section"]);
            }

            var flags = passedOn.Where(result.GetValue).Select(flag => flag.Name)
                .Concat((result.GetValue(variables) ?? []).Select(variable => $"--build-arg={WithValue(variable)}"))
                .ToList();
            var local = new LocalBuilds(globals, await FindNodesAsync(globals, result, cancellationToken));
            var ordered = builds.Select(new ParentImages(project.Builds).Link).OrderBy(b => b.Parents.Count);
            await local.ForEachAsync([.. ordered], project.ParallelLimit, BuildAsync, cancellationToken);
            foreach (var build in result.GetValue(push) ? builds : [])
            {
                await PushAsync(globals, build, cancellationToken);
            }

            async Task BuildAsync(ImageBuild build, CancellationToken stop)
            {
                await local.BuildAsync(build, flags, stop);
                await globals.Output.WriteLineAsync($"Built image {build.Image}");
            }
        });
        return command;
    }

    // A name alone takes its value from the environment.
    private static string WithValue(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { } value ? $"{variable}={value}" : variable;

    private static async Task<IReadOnlyList<Node>> FindNodesAsync(
        GlobalOptions globals, ParseResult result, CancellationToken cancellationToken)
    {
        try
        {
            var deadline = TimeProvider.System.GetUtcNow().UtcDateTime + ManagerTimeout;
            var listed = await globals.Client(result)
                .ListNodesAsync(new ListNodesRequest(), deadline: deadline, cancellationToken: cancellationToken);
            return listed.Nodes;
        }
        catch (Exception e) when (e is RpcException or CommandException && !cancellationToken.IsCancellationRequested)
        {
            await globals.Error.WriteLineAsync("No manager answers, so the default platform is the local engine's");
            return [];
        }
    }

    private static async Task PushAsync(GlobalOptions globals, ImageBuild build, CancellationToken cancellationToken)
    {
        if (!build.IsNamed)
        {
            StackReport.Warn(globals, [$"--push skips service {build.Service}, which has no image key"]);
            return;
        }

        foreach (var tag in build.Tags.Distinct())
        {
            if (await LocalDocker.TryPublishAsync(tag, cancellationToken) is { } error)
            {
                throw new CommandException($"cannot push {tag}: {error}");
            }

            await globals.Output.WriteLineAsync($"Pushed image {tag}");
        }
    }
}
