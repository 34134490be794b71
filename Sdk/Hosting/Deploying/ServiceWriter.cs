using System.Text.Json.Nodes;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>Turns the projects and containers of an application into Compose services.</summary>
internal sealed class ServiceWriter
{
    private readonly SwarmEnvironmentResource _environment;
    private readonly DistributedApplicationExecutionContext _execution;
    private readonly List<IResource> _resources;
    private readonly ComposeProject _project;
    private readonly ValueReader _values;
    private readonly StartOrder _order;

    private ServiceWriter(SwarmEnvironmentResource environment, DistributedApplicationModel model, DistributedApplicationExecutionContext execution)
    {
        (_environment, _execution, _resources, _project) = (environment, execution, environment.ResourcesIn(model), new ComposeProject(environment.RequireStackName()));
        (_values, _order) = (new ValueReader(_resources, _project.Errors), new StartOrder(_resources, _project));
    }

    public static async Task<ComposeProject> WriteAsync(
        SwarmEnvironmentResource environment, DistributedApplicationModel model, DistributedApplicationExecutionContext execution, string directory, CancellationToken cancellationToken)
    {
        var writer = new ServiceWriter(environment, model, execution);
        var files = new ServiceFiles(writer._project, environment.AppHostDirectory, directory);
        foreach (var resource in writer._resources)
        {
            var service = await writer.WriteAsync(resource, cancellationToken);
            Set(service, "volumes", files.MountsOf(resource));
            Set(service, "configs", await files.ConfigsOfAsync(resource, execution.Services, cancellationToken));
            writer._project.Services[ServiceEndpoints.NameOf(resource)] = service;
            writer.Complete(resource, service);
        }

        new Postgres(writer._project, writer._resources, writer._order).AddJobs(model);
        writer._project.Errors.ThrowIfAny();
        writer._project.Configure(environment);
        writer.AddDotNetDefaults();
        writer._project.Prune();

        // A .NET project is an executable too, but has an image.
        foreach (var executable in model.Resources.OfType<ExecutableResource>().Except(model.GetComputeResources()))
        {
            if (!executable.IsExcludedFromPublish())
            {
                writer._project.Warnings.Add($"{executable.Name} is an executable, and is not deployed");
            }
        }

        return writer._project;
    }

    private static void Set(JsonObject map, string key, JsonNode? value)
    {
        if (value is not (null or JsonObject { Count: 0 } or JsonArray { Count: 0 }))
        {
            map[key] = value;
        }
    }

    public static JsonArray ListOf(IEnumerable<string> texts) => [.. texts.Select(text => JsonValue.Create(text))];

    private async Task<JsonObject> WriteAsync(IResource resource, CancellationToken cancellationToken)
    {
        var (service, labels) = (new JsonObject { ["image"] = ImageOf(resource), ["restart"] = _order.IsJob(resource) ? "no" : "unless-stopped" }, new JsonObject());
        Set(service, "entrypoint", ListOf((resource as ContainerResource)?.Entrypoint is { } entrypoint ? [ComposeProject.Escape(entrypoint)] : []));
        Set(service, "command", ListOf(await ArgumentsOfAsync(resource, cancellationToken)));
        await AddEnvironmentAsync(resource, service, labels, cancellationToken);
        AddEndpoints(resource, service, labels);
        Set(service, "healthcheck", StartOrder.HealthCommandOf(resource) is { } command
            ? new JsonObject { ["test"] = ListOf(["CMD", .. command.Select(ComposeProject.Escape)]), ["interval"] = "5s", ["retries"] = 12, ["start_period"] = "10m" }
            : null);
        Set(service, "depends_on", _order.DependenciesOf(resource));
        var deploy = new JsonObject();
        Set(deploy, "replicas", resource.GetReplicaCount() is not 1 and var replicas ? replicas : null);

        // Two versions of a web server can run side by side; two of a worker or a database may not.
        var overlaps = !_order.IsJob(resource) && !resource.TryGetContainerMounts(out _) && ServiceEndpoints.Of(resource).Exists(e => e.UriScheme == "http");
        Set(deploy, "update_config", overlaps ? new JsonObject { ["order"] = "start-first", ["failure_action"] = "rollback" } : null);
        Set(deploy, "labels", labels);
        Set(service, "deploy", deploy);
        return service;
    }

    private void Complete(IResource resource, JsonObject service)
    {
        var labels = service.Labels();
        if (Readiness.WordsOf(resource, _order) is { Count: > 0 } endpoints)
        {
            // A resource may declare an endpoint on which it never listens, unless its author has asked for a check.
            var isOptional = !endpoints.Exists(word => word.Contains('/', StringComparison.Ordinal));
            var suffix = (_order.ReachesData(resource) ? " migrates" : "") + (isOptional ? " optional" : "");
            labels[ServiceMaps.ReadyLabel] = ComposeProject.Escape(string.Join(' ', endpoints) + suffix);
        }

        if (_order.IsManual(resource))
        {
            labels[ServiceMaps.ExplicitStartLabel] = "true";
        }
        else if (resource.HasAnnotationOfType<ExplicitStartupAnnotation>())
        {
            _project.Warnings.Add($"{resource.Name} has an explicit start, but another resource waits for it, "
                + "so each deployment starts it");
        }

        if (Postgres.HasData(resource))
        {
            labels[ServiceMaps.DefaultBackupLabel] = "postgres";
        }
        else if (Postgres.IsServer(resource))
        {
            _project.Warnings.Add($"{resource.Name} has no data volume, so it can lose its data; call WithDataVolume");
        }

        service.Map("environment");
        foreach (var annotation in resource.Annotations.OfType<ServiceAnnotation>())
        {
            annotation.Configure(resource, service);
        }

        _environment.Dashboard?.Connect(_project, resource, service);
        _project.Warnings.AddRange(AnnotationTable.WarningsOf(resource, service));
        _project.Warnings.AddRange(Readiness.WarningsOf(resource));
    }

    // These come after all callbacks, since they depend on the variables and mounts that those may add.
    private void AddDotNetDefaults()
    {
        foreach (var resource in _resources.Where(resource => resource.Name != _environment.Dashboard?.Name))
        {
            if (_project.Services[ServiceEndpoints.NameOf(resource)] is not JsonObject service)
            {
                continue;
            }

            Silos.Complete(_project, resource, service, _order.IsJob(resource));
            if (DotNetProjects.IsProject(resource))
            {
                DotNetProjects.Complete(_project, resource, service, _order.IsJob(resource));
            }
        }
    }

    private string ImageOf(IResource resource)
    {
        if (resource.RequiresImageBuild())
        {
            return _project.AddImage(resource);
        }

        if (!resource.TryGetContainerImageName(out var image))
        {
            _project.Errors.Add(resource.Name, "it has no image; call WithImage");
        }

        return ComposeProject.Escape(image ?? "");
    }

    private async Task<List<string>> ArgumentsOfAsync(IResource resource, CancellationToken cancellationToken)
    {
        var context = new CommandLineArgsCallbackContext([], resource, cancellationToken) { ExecutionContext = _execution };
        foreach (var annotation in resource.Annotations.OfType<CommandLineArgsCallbackAnnotation>())
        {
            await annotation.Callback(context);
        }

        var arguments = await Task.WhenAll(context.Args.Select(argument => _values.ReadAsync(argument, $"an argument of {resource.Name}")));
        foreach (var secret in arguments.SelectMany(parts => parts).Where(part => part.NeedsSecret))
        {
            _project.Errors.Add(
                $"an argument of {resource.Name}",
                $"it contains parameter {secret.Parameter!.Name}, which would be visible; use WithEnvironment");
        }

        return [.. arguments.Select(_project.Interpolate)];
    }

    private async Task AddEnvironmentAsync(IResource resource, JsonObject service, JsonObject labels, CancellationToken cancellationToken)
    {
        var context = new EnvironmentCallbackContext(_execution, resource, [], cancellationToken);
        foreach (var annotation in resource.Annotations.OfType<EnvironmentCallbackAnnotation>())
        {
            await annotation.Callback(context);
        }

        var (plain, secrets, variables) = (new JsonObject(), new List<string>(), new List<string>());
        foreach (var (name, value) in context.EnvironmentVariables)
        {
            // Service discovery would prefer it.
            if (name.StartsWith("services__", StringComparison.Ordinal)
                && value is EndpointReference { Exists: true } endpoint
                && ServiceEndpoints.IsWithoutCertificate(endpoint.Resource, endpoint.EndpointAnnotation))
            {
                continue;
            }

            var parts = await _values.ReadAsync(value, $"variable {name} of {resource.Name}");
            if (!parts.Exists(part => part.NeedsSecret))
            {
                plain[name] = _project.Interpolate(parts);
                continue;
            }

            var keys = _project.AddSecret(ServiceEndpoints.NameOf(resource), name, parts);
            secrets.AddRange(keys);
            variables.Add(name.AsSpan().ContainsAny(',', '"') ? $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}={keys[0]}\"" : $"{name}={keys[0]}");
        }

        Set(service, "environment", plain);
        Set(service, "secrets", ListOf(secrets.Distinct()));
        Set(labels, "swarmorleans.secret-env", variables.Count > 0 ? ComposeProject.Escape(string.Join(',', variables)) : null);
    }

    private void AddEndpoints(IResource resource, JsonObject service, JsonObject labels)
    {
        var (name, all) = (ServiceEndpoints.NameOf(resource), resource.Annotations.OfType<EndpointAnnotation>().ToList());
        var http = all.Where(e => e.UriScheme == "http" || ServiceEndpoints.IsWithoutCertificate(resource, e)).OrderByDescending(e => e.IsExternal).FirstOrDefault();
        var hosts = resource.Annotations.OfType<RouteAnnotation>().ToList();
        hosts.AddRange(hosts.Count == 0 && http is { IsExternal: true } && _environment.Domain is { } domain ? [new($"{name}.{domain}")] : []);
        if (hosts.Count > 0 && http is null)
        {
            _project.Errors.Add(resource.Name, "it has a route, but no HTTP endpoint; call WithHttpEndpoint");
        }

        var routed = hosts.Count == 0 || http is null ? 0 : ServiceEndpoints.PortOf(resource, http);
        Set(labels, "swarmorleans.route", RouteWriter.LabelOf(_project, resource, hosts, routed));
        var published = all.Where(e => e.IsExternal).OrderBy(e => ServiceEndpoints.IsWithoutCertificate(resource, e))
            .Select(e => (Published: e.Port, Target: ServiceEndpoints.PortOf(resource, e), Suffix: e.Protocol == System.Net.Sockets.ProtocolType.Udp ? "/udp" : ""))
            .Where(port => port.Target != routed).DistinctBy(port => (port.Target, port.Suffix));
        ServiceEndpoints.Of(resource).ForEach(e => _project.Schemes[(name, ServiceEndpoints.PortOf(resource, e))] = e.UriScheme);
        Set(service, "ports", ListOf(published.Select(port => $"{(port.Published is { } number ? $"{number}:" : "")}{port.Target}{port.Suffix}")));
    }
}
