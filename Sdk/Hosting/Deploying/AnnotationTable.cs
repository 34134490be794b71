using System.Text.Json.Nodes;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>What a deployment does with each annotation. They go by name, because some types are not public.</summary>
internal static class AnnotationTable
{
    private const string Callback = "in PublishAsSwarmService";
    private const string NoRegistry = "images go to the swarm's image store";

    private static readonly string[] Translated =
    [
        "CommandLineArgsCallback", "ComputeEnvironment", "ConnectionProperty", "ConnectionStringRedirect",
        "ContainerFileSystemCallback", "ContainerImage", "ContainerMount", "DeploymentTarget", "Endpoint",
        "EndpointProbe", "EndpointReference", "Environment", "EnvironmentCallback", "ExplicitStartup", "HealthCheck",
        "OtlpExporter", "Replica", "ResourceRelationship", "Wait",
    ];

    // It turns them into images, steps, variables and endpoints.
    private static readonly string[] AppliedByAspire =
    [
        "ContainerBuildOptionsCallback", "ContainerFilesDestination", "ContainerFilesSource", "DefaultLaunchProfile",
        "DisableForwardedHeaders", "DockerfileBaseImage", "DockerfileBuild", "DockerfileBuilderCallback",
        "DotnetProgramBuildCompletion", "DotnetProgramBuildEnvironmentCallback", "DotnetProgramPublishing",
        "EndpointEnvironmentInjectionFilter", "ExcludeLaunchProfile", "Http2Service", "InputGenerator", "LaunchProfile",
        "ManifestPublishingCallback", "MultiThreadedBuildConfigured", "NameValidationPolicy", "PipelineConfiguration",
        "PipelineStep", "ProjectLaunchDefaults", "ReferenceEnvironmentInjection", "VolumeMountBinding",
    ];

    private static readonly string[] Local =
    [
        "AppLaunchArgument", "Ats", "CertificateTrustConfigurationCallback", "ContainerCertificatePaths",
        "ContainerLifetime", "DcpInstances", "DisplayOrder", "DotnetTool", "EmulatorResource", "ExcludeFromMcp",
        "ExcludeLifecycleCommands", "Executable", "ExecutableLaunchRecipe", "ForceProcessExecution", "Hidden",
        "HttpsCertificateConfigurationCallback", "LaunchToolArgsCallback", "McpServerEndpoint", "Persistence",
        "ProjectLaunchArgsOverride", "ProxySupport", "RequiredCommand", "ResourceCommand", "ResourceIcon",
        "ResourceSnapshot", "ResourceTypeDisplayName", "ResourceUrl", "ResourceUrlsCallback", "SupportsDebugging",
        "Terminal", "Trait",
    ];

    private static readonly Dictionary<string, string> Ignored = new()
    {
        ["CertificateAuthorityCollection"] = "certificate authorities are ignored; add them to the image",
        ["ContainerImagePullPolicy"] = $"its pull policy is ignored; set pull_policy {Callback}",
        ["ContainerImagePushOptionsCallback"] = $"its push options are ignored; {NoRegistry}",
        ["ContainerName"] = $"its container name is ignored; set container_name {Callback}",
        ["ContainerNetworkAlias"] = $"its network alias is ignored; set networks.default.aliases {Callback}",
        ["ContainerRegistryReference"] = $"its registry is ignored; {NoRegistry}",
        ["ContainerRuntimeArgsCallback"] = $"container runtime arguments are ignored; set Compose keys {Callback}",
        ["HttpsCertificate"] = "its HTTPS certificate is ignored; the ingress proxy terminates TLS",
        ["RegistryTarget"] = $"its registry is ignored; {NoRegistry}",
    };

    public static bool IsKnown(Type type) => NeedsNoWarning(type) || Ignored.ContainsKey(NameOf(type));

    /// <param name="resource">Has the annotations.</param>
    /// <param name="service">Its Compose service, after the app host's callbacks.</param>
    public static IEnumerable<string> WarningsOf(IResource resource, JsonObject service) => resource.Annotations
        .Select(annotation => annotation.GetType())
        .Where(type => !NeedsNoWarning(type) && !IsSetByCallback(NameOf(type), service))
        .Select(type => $"{resource.Name}: {Ignored.GetValueOrDefault(NameOf(type)) ?? DescribeOther(type)}")
        .Distinct();

    private static bool IsSetByCallback(string name, JsonObject service) => name switch
    {
        "ContainerImagePullPolicy" => service.ContainsKey("pull_policy"),
        "ContainerName" => service.ContainsKey("container_name"),
        "ContainerNetworkAlias" => service["networks"] is JsonObject networks
            && networks.Any(network => network.Value?["aliases"] is not null),
        _ => false,
    };

    private static string DescribeOther(Type type) => IsOfOtherTarget(type)
        ? $"{type.Name} is ignored"
        : $"{type.Name} is unknown, so it applies only where its package turns it into variables, arguments or files";

    private static bool IsOfOtherTarget(Type type) =>
        type.Assembly.GetName().Name?.Split('.') is ["Aspire", "Hosting", "Azure" or "Docker" or "Kubernetes", ..];

    // Such a package reads its annotations in its own callbacks, as that of Redis does with its persistence.
    private static bool IsOfIntegration(Type type) =>
        type.Assembly.GetName().Name?.Split('.') is ["Aspire", "Hosting", _, ..] && !IsOfOtherTarget(type);

    private static string NameOf(Type type) => type.Assembly == typeof(IResource).Assembly
        ? type.Name.Replace("Annotation", "", StringComparison.Ordinal)
        : "";

    private static bool NeedsNoWarning(Type type) =>
        type.Assembly == typeof(AnnotationTable).Assembly
        || type.IsAssignableTo(typeof(IProjectMetadata))
        || IsOfIntegration(type)
        || Translated.Concat(AppliedByAspire).Concat(Local).Contains(NameOf(type))
        || (type.BaseType is { } parent && NeedsNoWarning(parent));
}
