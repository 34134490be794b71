using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Images;
using SwarmOrleans.Contracts;
using ContainerSpec = SwarmOrleans.Contracts.ContainerSpec;
using Mount = Docker.DotNet.Models.Mount;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Runs programs of a server's own image, with one directory and without a network or privileges.</summary>
internal sealed class PostgresTools(DockerClient client, ImagePull images, IsolatedContainers containers)
{
    /// <summary>Where the directory is mounted.</summary>
    public const string Mounted = "/swarmorleans";

    private const long MemoryBytes = 512 << 20;
    private const long MaxProcesses = 64;

    /// <summary>The very image that the server has run if the engine has it, and otherwise that of its name.</summary>
    public async Task<string> FindImageAsync(
        PostgresServer server, ContainerSpec spec, CancellationToken cancellationToken)
    {
        var same = await Errors.TranslateAsync(
            () => client.Images.InspectImageAsync(server.ImageId, cancellationToken).OrNullAsync());
        return same?.ID ?? SwarmImage.EngineNameOf(await images.RunAsync(spec, taskId: "", cancellationToken));
    }

    public Task RemoveAsync(string key) => containers.RemoveAsync(key);

    public Task RunAsync(ToolRun run, Func<IsolatedContainer, Task> work, CancellationToken cancellationToken)
    {
        var parameters = new CreateContainerParameters
        {
            Image = run.Image,
            Entrypoint = run.Command,
            Env = [.. run.Variables, "LC_ALL=C"],
            User = run.User,
            WorkingDir = "/",
            StopSignal = "SIGKILL",
            HostConfig = new HostConfig
            {
                CapDrop = ["ALL"],
                SecurityOpt = ["no-new-privileges"],
                ReadonlyRootfs = true,
                Memory = MemoryBytes,
                PidsLimit = MaxProcesses,
                Mounts = run.Directory is null
                    ? []
                    : [new Mount { Type = "bind", Source = run.Directory, Target = Mounted }],
            },
        };
        return Errors.TranslateAsync(
            () => containers.RunAsync(run.Key, run.Title, parameters, work, cancellationToken));
    }
}

/// <summary>One container of <see cref="PostgresTools"/>. It replaces any other with its key.</summary>
internal sealed record ToolRun(string Key, string Title, string Image, string[] Command)
{
    public string? Directory { get; init; }

    public string User { get; init; } = "65534";

    public string[] Variables { get; init; } = [];
}
