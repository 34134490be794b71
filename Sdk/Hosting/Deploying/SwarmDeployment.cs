using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>Plans a published project. Only then it pushes images, creates generated secrets, and deploys.</summary>
internal sealed class SwarmDeployment(
    SwarmctlProcess swarmctl, ComposeProject project, string sourceDirectory, ILogger logger)
{
    private const string ContentLabel = "aspire.image-content";

    // The release records the application's Git commit, wherever the file was published.
    private readonly Dictionary<string, string> _variables = new() { ["SWARM_SOURCE_DIRECTORY"] = sourceDirectory };
    private readonly List<(string Variable, string? Content)> _unpushed = [];
    private readonly List<NewKey> _newKeys = [];
    private List<string> _missingSecrets = [];

    /// <summary>The base of the project's relative paths.</summary>
    public required string Directory { get; init; }

    public required ParameterValues Parameters { get; init; }

    public bool ReplacesEnvironment { get; init; }

    /// <summary>Adds a data protection key to each web project, which stays inactive for this long.</summary>
    public TimeSpan? KeyRotation { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Prints the plan, and changes nothing.</summary>
    public async Task PlanAsync(CancellationToken cancellationToken)
    {
        var services = await swarmctl.ListAsync<Service>("service");
        var deployed = services.Where(s => !s.PendingDelete).ToDictionary(s => s.Spec.Annotations.Name, s => s.Spec);
        var secrets = await swarmctl.ListAsync<Secret>("secret");
        PlanKeys(secrets, deployed);
        foreach (var (variable, resource) in project.Images)
        {
            var running = deployed.GetValueOrDefault($"{project.Name}_{ServiceEndpoints.NameOf(resource)}");
            PlanImage(variable, await ImageContent.ReadAsync(LocalImageOf(resource), cancellationToken), running);
        }

        foreach (var (variable, parameter) in project.Variables)
        {
            _variables[variable] = await Parameters.ReadAsync(parameter, cancellationToken);
        }

        _missingSecrets = [.. project.Generated.Keys.Except(secrets.Select(secret => secret.Spec.Annotations.Name))];
        var declared = project.Secrets.DeepClone();
        foreach (var name in _missingSecrets.Concat(_newKeys.Select(key => key.Name)))
        {
            project.Secrets[name[(project.Name.Length + 1)..]] = new JsonObject { ["content"] = "generated" };
        }

        WarnOfNewPasswords(await UpAsync("--dry-run"));
        project.Root["secrets"] = declared;
    }

    /// <summary>Carries out the plan, and returns once all services have converged.</summary>
    public async Task ApplyAsync(CancellationToken cancellationToken)
    {
        foreach (var (variable, content) in _unpushed)
        {
            var resource = project.Images[variable];
            var pushed = await swarmctl.RunAsync(
                ["image", "push", LocalImageOf(resource), "--as", project.RepositoryOf(resource), "--expire"]);
            SetImage(variable, content, pushed.Trim());
        }

        foreach (var (name, parameter) in project.Generated)
        {
            if (!_missingSecrets.Contains(name))
            {
                logger.LogInformation(
                    "Secret {Secret} exists, and is kept in place of this machine's value of {Parameter}",
                    name,
                    parameter.Name);
                continue;
            }

            await CreateSecretAsync(name, await Parameters.ReadAsync(parameter, cancellationToken));
        }

        foreach (var key in _newKeys)
        {
            // A first key must be active whatever the clocks say.
            var content = KeyFile.Create(Time.GetUtcNow(), key.Activation ?? DateTimeOffset.UnixEpoch);
            await CreateSecretAsync(key.Name, content, "--label", $"{KeyRings.Label}={key.Label}");
        }

        await UpAsync();
        foreach (var key in _newKeys.Where(key => key.Activation is not null))
        {
            logger.LogInformation("All tasks have key {Secret}; it is active from {Time:u}", key.Name, key.Activation);
        }
    }

    /// <summary>The routes of each service, and its published ports, which are open on every node.</summary>
    public async IAsyncEnumerable<(string Service, string Url)> ReadUrlsAsync()
    {
        var nodes = await swarmctl.ListAsync<Node>("node");
        var address = nodes.Select(n => n.ManagerStatus?.Addr).FirstOrDefault(text => text?.Length > 0) ?? "NODE:";
        var names = project.Services.ToDictionary(service => $"{project.Name}_{service.Key}", service => service.Key);
        foreach (var service in await swarmctl.ListAsync<Service>("service"))
        {
            if (!names.TryGetValue(service.Spec.Annotations.Name, out var name))
            {
                continue;
            }

            foreach (var route in service.Spec.Routes)
            {
                yield return (name, $"{(route.PlainHttp ? "http" : "https")}://{route.Name}");
            }

            foreach (var port in service.Endpoint?.Ports ?? [])
            {
                var scheme = project.Schemes.GetValueOrDefault((name, (int)port.TargetPort), "tcp");
                yield return (name, $"{scheme}://{address[..address.LastIndexOf(':')]}:{port.PublishedPort}");
            }
        }
    }

    private static string LocalImageOf(IResource resource) =>
        resource.TryGetContainerImageName(out var built) ? built : ServiceEndpoints.NameOf(resource);

    // With a part of the digest, in case another command has changed the image since.
    private static string LabelOf(string? content, string image) =>
        $"{content}@{string.Concat(image.Split(':')[^1].Take(12))}";

    private async Task CreateSecretAsync(string name, string content, params string[] flags)
    {
        string[] create = ["secret", "create", name, "--label", $"swarmorleans.retained-for={project.Name}", .. flags];
        await swarmctl.RunAsync(create, input: content);
        logger.LogInformation("Created secret {Secret}", name);
    }

    private void PlanKeys(List<Secret> secrets, Dictionary<string, ServiceSpec> deployed)
    {
        var rings = new KeyRings(project, Time.GetUtcNow() + KeyRotation);
        foreach (var service in project.KeyUsers)
        {
            if (rings.Mount(service, secrets, deployed.GetValueOrDefault($"{project.Name}_{service}")) is { } key)
            {
                _newKeys.Add(key);
            }
        }

        if (KeyRotation is not null && project.KeyUsers.Count == 0)
        {
            logger.LogWarning("No key is rotated, since no web project gets its data protection keys from the swarm");
        }
    }

    private void PlanImage(string variable, string? content, ServiceSpec? running)
    {
        var image = running?.Task.Container?.Image ?? "";
        var recorded = running?.Annotations.Labels.GetValueOrDefault(ContentLabel);
        if (content is null || recorded != LabelOf(content, image))
        {
            var repository = project.RepositoryOf(project.Images[variable]);
            logger.LogInformation("Would push image {Image}; its digest is not known yet", repository);
            _unpushed.Add((variable, content));
            image = $"{repository}@sha256:{new string('0', 64)}";
        }

        SetImage(variable, content, image);
    }

    private void SetImage(string variable, string? content, string image)
    {
        _variables[variable] = image;
        var service = project.Services[ServiceEndpoints.NameOf(project.Images[variable])];
        service?.Labels()[ContentLabel] = LabelOf(content, image);
    }

    // New content of a secret gets its name with a suffix.
    private void WarnOfNewPasswords(string plan)
    {
        foreach (var (name, service) in project.Services.Where(service => service.Value?["volumes"] is not null))
        {
            var entries = $"{service!.Labels()[ServiceMaps.SecretEnvLabel]}".Split(',').Select(text => text.Split('='));
            if (entries.FirstOrDefault(entry => entry[0] == "POSTGRES_PASSWORD") is [_, var key]
                && plan.Contains($"create secret {project.Name}_{key}-", StringComparison.Ordinal))
            {
                logger.LogWarning(
                    "{Name} gets another password, but its data keeps the old one until you run ALTER ROLE", name);
            }
        }
    }

    private Task<string> UpAsync(params string[] flags)
    {
        List<string> up = ["compose", "-f", "-", "--project-directory", Directory, "-p", project.Name, "up", .. flags];
        if (ReplacesEnvironment)
        {
            up.Add("--replace-environment");
        }

        return swarmctl.RunAsync([.. up, "--remove-orphans"], _variables, project.ToString());
    }
}
