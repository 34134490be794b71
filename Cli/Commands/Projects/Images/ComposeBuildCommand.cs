using System.CommandLine;
using SwarmOrleans.Cli.Commands.Stacks;
using SwarmOrleans.Cli.Images;

namespace SwarmOrleans.Cli.Commands.Projects;

/// <summary><c>swarmctl compose build</c>. It needs no cluster.</summary>
internal static class ComposeBuildCommand
{
    public static Command Create(GlobalOptions globals, ProjectInput input)
    {
        var services = ComposeCommands.ServicesArgument();
        var variables = new Option<string[]>("--build-arg") { Description = "build argument", HelpName = "NAME=VALUE" };
        var withDependencies = new Option<bool>("--with-dependencies") { Description = "also build dependencies" };
        Option<bool>[] passedOn =
        [
            new("--no-cache") { Description = "do not use the build cache" },
            new("--pull") { Description = "pull the newest base images" },
            new("--quiet", "-q") { Description = "do not show the output of the build" },
        ];
        var command = new Command("build", "Build images in the local engine; the next \"up\" pushes and deploys them")
        {
            services, variables, withDependencies,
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
            foreach (var build in builds)
            {
                // The context comes last, and a later build argument wins.
                string[] arguments = [.. build.Arguments.SkipLast(1), .. flags, build.Arguments[^1]];
                await builder.BuildAsync(build with { Arguments = arguments }, cancellationToken);
                await globals.Output.WriteLineAsync($"Built image {build.Image}");
            }
        });
        return command;
    }
}
