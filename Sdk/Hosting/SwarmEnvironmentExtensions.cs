using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Aspire.Hosting.Publishing;
using SwarmOrleans.Hosting;
using SwarmOrleans.Hosting.Deploying;
using SwarmOrleans.Hosting.Programs;

namespace Aspire.Hosting;

/// <summary>Deploys an Aspire application to a swarm.</summary>
public static partial class SwarmEnvironmentExtensions
{
    /// <summary>Adds a swarm as the target of <c>aspire publish</c> and <c>aspire deploy</c>. It has no effect on a local run.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="name">The environment's name, such as <c>prod</c>.</param>
    public static IResourceBuilder<SwarmEnvironmentResource> AddSwarmEnvironment(this IDistributedApplicationBuilder builder, [ResourceName] string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        var application = NotInName().Replace(AppHostSuffix().Replace(builder.Environment.ApplicationName.ToLowerInvariant(), ""), "-").Trim('-');
        var environment = new SwarmEnvironmentResource(
            name, application.Length == 0 ? null : $"{application}-{name.ToLowerInvariant()}", builder.AppHostDirectory, SwarmPrograms.FindSwarmctl(builder.AppHostAssembly));
        environment.AspireEnvironment = builder.Environment.EnvironmentName;
        if (builder.ExecutionContext.IsRunMode)
        {
            return builder.CreateResourceBuilder(environment);
        }

        // An app host that is started without the aspire command would exit with 0 after a failed step.
        builder.Eventing.Subscribe<BeforePublishEvent>((_, _) => Task.FromResult(Environment.ExitCode = 1));
        builder.Eventing.Subscribe<AfterPublishEvent>((_, _) => Task.FromResult(Environment.ExitCode = 0));
        return builder.AddResource(environment).ExcludeFromManifest();
    }

    /// <summary>Names the stack, which also names its volumes and secrets.</summary>
    /// <param name="builder">The environment.</param>
    /// <param name="name">Lowercase letters and digits, with hyphens between them.</param>
    public static IResourceBuilder<SwarmEnvironmentResource> WithStackName(this IResourceBuilder<SwarmEnvironmentResource> builder, string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.StackName = name is { Length: > 0 and <= 40 } && NotInName().Replace(name, "-").Trim('-') == name
            ? name
            : throw new ArgumentException($"\"{name}\" must be at most 40 lowercase letters and digits, with single hyphens between them", nameof(name));
        return builder;
    }

    /// <summary>Selects the swarm by a context of <c>swarmctl</c>, instead of the current one.</summary>
    /// <param name="builder">The environment.</param>
    /// <param name="context">A name from <c>swarmctl context ls</c>.</param>
    public static IResourceBuilder<SwarmEnvironmentResource> WithContext(this IResourceBuilder<SwarmEnvironmentResource> builder, string context)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(context);
        builder.Resource.Context = context;
        return builder;
    }

    /// <summary>Gives each resource with an external HTTP endpoint the route <c>RESOURCE.DOMAIN</c>. Without a route, an external endpoint is a published port.</summary>
    /// <param name="builder">The environment.</param>
    /// <param name="domain">Such as <c>example.com</c>.</param>
    public static IResourceBuilder<SwarmEnvironmentResource> WithDomain(this IResourceBuilder<SwarmEnvironmentResource> builder, string domain)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.Domain = RequireHost(domain, nameof(domain));
        return builder;
    }

    /// <summary>Changes the generated Compose file as a whole, as for its networks and volumes.</summary>
    public static IResourceBuilder<SwarmEnvironmentResource> ConfigureComposeFile(
        this IResourceBuilder<SwarmEnvironmentResource> builder, Action<JsonObject> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.ConfigureFile += configure;
        return builder;
    }

    /// <summary>Deploys the Aspire dashboard behind a route, and sends it the telemetry of all projects.</summary>
    public static IResourceBuilder<SwarmEnvironmentResource> WithDashboard(
        this IResourceBuilder<SwarmEnvironmentResource> builder) => builder.WithDashboard(_ => { });

    /// <summary>The same, with options.</summary>
    public static IResourceBuilder<SwarmEnvironmentResource> WithDashboard(
        this IResourceBuilder<SwarmEnvironmentResource> builder, Action<SwarmDashboardOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        var options = new SwarmDashboardOptions();
        configure(options);
        options.Host = options.Host is null ? null : RequireHost(options.Host, nameof(configure));
        if (builder.ApplicationBuilder.ExecutionContext.IsPublishMode)
        {
            builder.Resource.Dashboard = new SwarmDashboard(builder, options);
        }

        return builder;
    }

    /// <summary>On a swarm, routes a host name to the resource's first HTTP endpoint.</summary>
    /// <typeparam name="T">A project or container.</typeparam>
    /// <param name="builder">The resource.</param>
    /// <param name="host">Such as <c>shop.example.com</c>.</param>
    public static IResourceBuilder<T> WithSwarmRoute<T>(this IResourceBuilder<T> builder, string host)
        where T : IComputeResource, IResourceWithEndpoints
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.WithAnnotation(new RouteAnnotation(RequireHost(host, nameof(host))));
    }

    /// <summary>On a swarm, adds a route with options to the resource's first HTTP endpoint.</summary>
    public static IResourceBuilder<T> WithSwarmRoute<T>(
        this IResourceBuilder<T> builder, string host, Action<SwarmRouteOptions> configure)
        where T : IComputeResource, IResourceWithEndpoints
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.WithAnnotation(new RouteAnnotation(RequireHost(host, nameof(host)), configure));
    }

    /// <summary>On a swarm, checks the resource's health with a command in its container. <c>WaitFor</c> and traffic then wait until that succeeds.</summary>
    /// <typeparam name="T">A project or container.</typeparam>
    /// <param name="builder">The resource.</param>
    /// <param name="command">The program and its arguments.</param>
    public static IResourceBuilder<T> WithSwarmHealthCheck<T>(this IResourceBuilder<T> builder, params string[] command)
        where T : IComputeResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.WithAnnotation(new HealthCommandAnnotation(command is { Length: > 0 } ? command : throw new ArgumentException("a program is required", nameof(command))));
    }

    private static string RequireHost(string host, string parameter) =>
        Uri.CheckHostName(host) == UriHostNameType.Dns ? host : throw new ArgumentException($"\"{host}\" must be a DNS name", parameter);

    [GeneratedRegex("[^a-z0-9]+")]
    private static partial Regex NotInName();

    [GeneratedRegex(@"apphost\z")]
    private static partial Regex AppHostSuffix();
}
