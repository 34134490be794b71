using System.CommandLine;
using SwarmOrleans.Cli.Commands.Stacks;
using SwarmOrleans.Cli.Images;
using SwarmOrleans.Compose.Building;

namespace SwarmOrleans.Cli.Commands.Projects;

/// <summary><c>swarmctl compose build</c>. It needs no cluster.</summary>
internal static class ComposeBuildCommand
{
    public static Command Create(GlobalOptions globals, ProjectInput input)
    {
        var services = ComposeCommands.ServicesArgument();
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
            var named = result.GetValue(services)!;
            var project = (await input.OpenAsync(result, named, cancellationToken)).Read(readsContent: false);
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
                .Concat((result.GetValue(variables) ?? []).Select(variable => $"--build-arg={variable}"))
                .ToList();
            var builder = await ImageBuilder.CreateAsync(globals.Error, globals.SocketOf(result), cancellationToken);
            var commits = new BuildCommits(globals);
            foreach (var build in builds)
            {
                // The context comes last, and a later build argument wins.
                string[] arguments = [.. build.Arguments.SkipLast(1), .. flags, build.Arguments[^1]];
                await commits.BuildAsync(builder, build with { Arguments = arguments }, cancellationToken);
                await globals.Output.WriteLineAsync($"Built image {build.Image}");
            }

            foreach (var build in result.GetValue(push) ? builds : [])
            {
                await PushAsync(globals, build, cancellationToken);
            }
        });
        return command;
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
