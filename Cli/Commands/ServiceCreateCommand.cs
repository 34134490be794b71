using System.CommandLine;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands;

/// <summary><c>swarmctl service create</c>.</summary>
internal static class ServiceCreateCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var image = new Argument<string[]>("IMAGE") { Description = "image, if --image does not give it; all that follows are arguments of its command", Arity = ArgumentArity.ZeroOrMore };
        var name = new Option<string?>("--name") { Description = "name of the service; one is made up without it" };
        var mode = new Option<string>("--mode") { Description = "replicated, global, replicated-job or global-job", DefaultValueFactory = _ => "replicated" };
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
                Annotations = new Annotations { Name = result.GetValue(name) ?? ServiceNames.MakeUp(Random.Shared) },
                Task = new TaskSpec { Container = new ContainerSpec() },
            };
            SetMode(spec, result.GetValue(mode)!);
            flags.Apply(result, spec);
            SetImage(spec.Task.Container, result.GetValue(image) ?? []);
            await registry.ApplyAsync(globals, result, spec, cancellationToken);
            var client = globals.Client(result);
            await networks.ApplyAsync(client, result, spec, cancellationToken);
            await files.ApplyAsync(client, result, spec, cancellationToken);
            await CapabilityCheck.RequireAsync(client, CapabilityCheck.NeededFor(null, spec), cancellationToken);
            if (result.GetValue(dryRun))
            {
                await PlanOutput.PlanAsync(globals, result, new PlanServiceRequest { Spec = spec }, cancellationToken);
                return;
            }

            var created = (await client.CreateServiceAsync(new CreateServiceRequest { Spec = spec }, cancellationToken: cancellationToken)).Service;
            globals.Answer(result, created, created.Id);
            await wait.WaitAsync(globals, result, created.Id, cancellationToken);
        });
        return command;
    }

    // What follows the image goes to its entrypoint.
    private static void SetImage(ContainerSpec container, string[] words)
    {
        if (words.Length > 0 && (container.Image.Length > 0 || (words.Length > 1 && container.Args.Count > 0)))
        {
            throw new CommandException($"\"{words[0]}\": {(container.Image.Length > 0 ? "the image is given by --image already" : "arguments are given by --args already")}");
        }

        if (words is [var image, .. var arguments])
        {
            container.Image = image;
            container.Args.AddRange(arguments);
        }

        if (container.Image.Length == 0)
        {
            throw new CommandException("--image is mandatory: no image is given, neither by it nor as the first argument");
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
                throw new CommandException($"--mode: \"{mode}\" is neither replicated, global, replicated-job nor global-job");
        }
    }
}
