using System.CommandLine;
using SwarmOrleans.Cli.Commands.Images;
using SwarmOrleans.Cli.Commands.Networks;
using SwarmOrleans.Cli.Commands.Secrets;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Services;

/// <summary><c>swarmctl service create</c>.</summary>
internal static class ServiceCreateCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var image = new Argument<string[]>("IMAGE") { Description = "image (alternative to --image), followed by the container's arguments", Arity = ArgumentArity.ZeroOrMore };
        var name = new Option<string?>("--name") { Description = "service name; generated if omitted" };
        var mode = new Option<string>("--mode") { Description = "service mode: replicated, global, replicated-job or global-job", DefaultValueFactory = _ => "replicated" };
        var (flags, networks, files) = (new ServiceFlags(isUpdate: false), new NetworkFlags(isUpdate: false), new FileFlags(isUpdate: false));
        var (registry, wait, dryRun) = (new RegistryFlags(), new WaitFlags(), PlanOutput.DryRun());
        var command = new Command("create", "Create a service") { image, name, mode, dryRun };
        flags.AddTo(command);
        networks.AddTo(command);
        files.AddTo(command);
        registry.AddTo(command);
        wait.AddTo(command);
        ArgumentOrder.EndOptionsAtFirstArgument(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var spec = new ServiceSpec
            {
                Annotations = new Annotations { Name = result.GetValue(name) ?? ServiceNames.Generate(Random.Shared) },
                Task = new TaskSpec { Container = new ContainerSpec() },
            };
            SetMode(spec, result.GetValue<string>(ArgumentOrder.ScheduleFlag) is not null && !SpecFlags.IsGiven(result, mode) ? "replicated-job" : result.GetValue(mode)!);
            flags.Apply(result, spec);
            SetImage(spec.Task.Container, result.GetValue(image) ?? []);
            await registry.ApplyAsync(globals, result, spec, cancellationToken);
            var client = globals.Client(result);
            await networks.ApplyAsync(client, result, spec, cancellationToken);
            await files.ApplyAsync(client, result, spec, cancellationToken);
            if (result.GetValue(dryRun))
            {
                await PlanOutput.PlanAsync(globals, result, new PlanServiceRequest { Spec = spec }, cancellationToken);
                return;
            }

            var created = (await client.CreateServiceAsync(new CreateServiceRequest { Spec = spec }, cancellationToken: cancellationToken)).Service;
            globals.WriteResult(result, created, created.Id);
            await wait.WaitAsync(globals, result, created, cancellationToken);
        });
        return command;
    }

    // What follows the image goes to its entrypoint.
    private static void SetImage(ContainerSpec container, string[] words)
    {
        if (words.Length > 0 && (container.Image.Length > 0 || (words.Length > 1 && container.Args.Count > 0)))
        {
            throw new CommandException($"\"{words[0]}\": {(container.Image.Length > 0 ? "conflicts with --image" : "conflicts with --args")}");
        }

        if (words is [var image, .. var arguments])
        {
            container.Image = image;
            container.Args.AddRange(arguments);
        }

        if (container.Image.Length == 0)
        {
            throw new CommandException("--image is mandatory unless the image is the first argument");
        }
    }

    private static void SetMode(ServiceSpec spec, string mode)
    {
        switch (mode)
        {
            case "replicated":
                spec.Replicated = new ReplicatedService { Replicas = 1 };
                break;
            case "global":
                spec.Global = new GlobalService();
                break;
            case "replicated-job":
                spec.ReplicatedJob = new ReplicatedJob { MaxConcurrent = 1, TotalCompletions = 1 };
                break;
            case "global-job":
                spec.GlobalJob = new GlobalJob();
                break;
            default:
                throw new CommandException($"--mode: \"{mode}\" must be replicated, global, replicated-job or global-job");
        }
    }
}
