using System.Text.Json.Nodes;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>Adds the Aspire dashboard to the model, and points the other services at it.</summary>
internal sealed class SwarmDashboard
{
    private const int WebPort = 18888;
    private const int GrpcPort = 18889;
    private const int HttpPort = 18890;
    private const string Otlp = "OTEL_EXPORTER_OTLP_";

    private readonly SwarmEnvironmentResource _environment;
    private readonly SwarmDashboardOptions _options;
    private readonly string _name;
    private readonly ParameterResource _key;
    private readonly ParameterResource _token;

    public SwarmDashboard(IResourceBuilder<SwarmEnvironmentResource> environment, SwarmDashboardOptions options)
    {
        var application = environment.ApplicationBuilder;
        var generated = new GenerateParameterDefault { MinLength = 32, Special = false };
        _environment = environment.Resource;
        _options = options;
        _name = $"{_environment.Name}-dashboard".ToLowerInvariant();
        _key = application.AddParameter($"{_name}-key", generated, secret: true).Resource;
        _token = (options.Token ?? application.AddParameter($"{_name}-token", generated, secret: true)).Resource;
        if (options.Image is { } image)
        {
            Configure(application.AddContainer(_name, image).WithComputeEnvironment(environment));
            return;
        }

        var project = DashboardProject.Write(application.AppHostDirectory, _name);
        var dashboard = application.AddDotnetProject(_name, project, launch => launch.ExcludeLaunchProfile = true);
        Configure(dashboard.WithComputeEnvironment(environment));
    }

    public string Name => _name;

    public string TokenCommand =>
        $"swarmctl cp {_environment.StackName}_{_name}:/run/secrets/{_token.Name.ToLowerInvariant()} token.txt";

    /// <summary>Adds the variables that the service lacks. One with a collector of its own gets no key.</summary>
    public void Connect(ComposeProject project, IResource resource, JsonObject service)
    {
        if (resource.Name == _name && _options.Host is null && _environment.Domain is null)
        {
            project.Errors.Add(_name, "the dashboard needs a route; call WithDomain, or set its Host");
        }

        var variables = service.Map("environment");
        var secrets = $"{service.Labels()[ServiceMaps.SecretEnvLabel]}";
        var own = secrets.Split(',').Select(entry => entry.Split('=')[0]).Concat(variables.Select(v => v.Key)).ToList();
        var exports = resource.TryGetLastAnnotation<OtlpExporterAnnotation>(out var exporter);
        if (resource.Name == _name || !(exports || resource is IDotnetProgramResource))
        {
            return;
        }

        if (own.Find(NamesCollector) is { } taken)
        {
            project.Warnings.Add($"{resource.Name} sets {taken}, so it sends nothing to the dashboard");
            return;
        }

        Add($"{Otlp}PROTOCOL", exporter?.RequiredProtocol switch
        {
            OtlpProtocol.HttpProtobuf => "http/protobuf",
            OtlpProtocol.HttpJson => "http/json",
            _ => "grpc",
        });
        Add($"{Otlp}ENDPOINT", $"http://{_name}:{($"{variables[$"{Otlp}PROTOCOL"]}" == "grpc" ? GrpcPort : HttpPort)}");
        Add("OTEL_SERVICE_NAME", resource.Name);
        var keys = project.AddSecret(_name, "headers", [new("x-otlp-api-key="), new(Parameter: _key)]);
        secrets += $",{Otlp}HEADERS={keys[0]}";
        if (!own.Contains("OTEL_RESOURCE_ATTRIBUTES"))
        {
            // In a Compose project, only a secret can be a template.
            var instance = new JsonObject { ["content"] = "service.instance.id={{.Task.Slot}}" };
            instance["template_driver"] = "golang";
            keys.Add(project.Declare(project.Secrets, $"{_name}.instance", instance));
            secrets += $",OTEL_RESOURCE_ATTRIBUTES={keys[^1]}";
        }

        service.Labels()[ServiceMaps.SecretEnvLabel] = secrets.TrimStart(',');
        foreach (var key in keys)
        {
            (service["secrets"] ??= new JsonArray()).AsArray().Add((JsonNode)key);
        }

        void Add(string name, string value)
        {
            if (!own.Contains(name))
            {
                variables[name] = value;
            }
        }
    }

    private static bool NamesCollector(string variable) =>
        variable.StartsWith(Otlp, StringComparison.Ordinal) && variable.Split('_')[^1] is "ENDPOINT" or "HEADERS";

    private void Configure<T>(IResourceBuilder<T> dashboard)
        where T : IComputeResource, IResourceWithEnvironment
    {
        dashboard.PublishAsSwarmService((_, service) => Complete(service)).WithEnvironment(context =>
        {
            var variables = context.EnvironmentVariables;
            variables.Clear();
            variables["ASPNETCORE_URLS"] = $"http://+:{WebPort}";
            variables["ASPNETCORE_FORWARDEDHEADERS_ENABLED"] = "true";
            variables["ASPIRE_DASHBOARD_APPLICATION_NAME"] = _environment.RequireStackName();
            variables["ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL"] = $"http://+:{GrpcPort}";
            variables["ASPIRE_DASHBOARD_OTLP_HTTP_ENDPOINT_URL"] = $"http://+:{HttpPort}";
            variables["DASHBOARD__FRONTEND__AUTHMODE"] = "BrowserToken";
            variables["DASHBOARD__FRONTEND__BROWSERTOKEN"] = _token;
            variables["DASHBOARD__OTLP__AUTHMODE"] = "ApiKey";
            variables["DASHBOARD__OTLP__PRIMARYAPIKEY"] = _key;
            variables["ASPIRE_DASHBOARD_API_DISABLED"] = "true";
            variables["ASPIRE_DASHBOARD_SUPPRESS_BROWSER_TOKEN_IN_OUTPUT"] = "true";
        });
    }

    private void Complete(JsonObject service)
    {
        service.Labels()["swarmorleans.route"] = $"{_options.Host ?? $"dashboard.{_environment.Domain}"}:{WebPort}";
        service["mem_limit"] = "512m";
        _options.ConfigureService?.Invoke(service);
    }
}
