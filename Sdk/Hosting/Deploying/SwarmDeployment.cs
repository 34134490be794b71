using Google.Protobuf;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>Pushes the images of a published project, creates its generated secrets, and deploys it.</summary>
internal sealed class SwarmDeployment(
    SwarmctlProcess swarmctl, ComposeProject project, string sourceDirectory, ILogger logger)
{
    private static readonly JsonParser Json = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    /// <summary>Returns each service's addresses, once all services have converged.</summary>
    public async Task<List<(string Service, string Url)>> RunAsync(string file, CancellationToken cancellationToken)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (variable, resource) in project.Images)
        {
            var image = resource.TryGetContainerImageName(out var built) ? built : ServiceEndpoints.NameOf(resource);
            variables[variable] = (await swarmctl.RunAsync(["image", "push", image, "--as", project.RepositoryOf(resource)])).Trim();
        }

        foreach (var (variable, parameter) in project.Variables)
        {
            variables[variable] = await parameter.GetValueAsync(cancellationToken) ?? "";
        }

        // The release records the application's Git commit, wherever the file was published.
        variables["SWARM_SOURCE_DIRECTORY"] = sourceDirectory;
        await CreateGeneratedAsync(cancellationToken);
        var changes = await swarmctl.RunAsync(["compose", "-f", file, "-p", project.Name, "up", "--remove-orphans"], variables);
        foreach (var line in changes.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            logger.LogInformation("{Line}", line);
        }

        return [.. project.Routes.Select(route => (route.Service, $"https://{route.Host}")), .. await PublishedAsync()];
    }

    private async Task CreateGeneratedAsync(CancellationToken cancellationToken)
    {
        var existing = project.Generated.Count == 0 ? [] : await ListAsync<Secret>("secret", "ls");
        foreach (var (name, parameter) in project.Generated)
        {
            if (existing.Exists(secret => secret.Spec.Annotations.Name == name))
            {
                logger.LogInformation("Secret {Secret} exists, and is kept in place of this machine's value of {Parameter}", name, parameter.Name);
                continue;
            }

            await swarmctl.RunAsync(["secret", "create", name], input: await parameter.GetValueAsync(cancellationToken) ?? "");
            logger.LogInformation("Created secret {Secret}", name);
        }
    }

    // A published port is open on every node.
    private async Task<IEnumerable<(string, string)>> PublishedAsync()
    {
        var names = project.Services.Where(service => service.Value!["ports"] is not null).ToDictionary(service => $"{project.Name}_{service.Key}", service => service.Key);
        if (names.Count == 0)
        {
            return [];
        }

        var node = (await ListAsync<Node>("node", "ls")).Select(n => n.ManagerStatus?.Addr).First(address => address is { Length: > 0 })!;
        return from service in await ListAsync<Service>("service", "ls")
               where names.ContainsKey(service.Spec.Annotations.Name)
               from port in service.Endpoint?.Ports ?? []
               let name = names[service.Spec.Annotations.Name]
               select (name, $"{project.Schemes.GetValueOrDefault((name, (int)port.TargetPort), "tcp")}://{node[..node.LastIndexOf(':')]}:{port.PublishedPort}");
    }

    private async Task<List<T>> ListAsync<T>(params string[] arguments)
        where T : IMessage, new() => [.. (await swarmctl.RunAsync([.. arguments, "--output", "json"])).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Json.Parse<T>)];
}
