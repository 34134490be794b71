using System.Text.Json.Nodes;
using Aspire.Hosting.Pipelines;
using SwarmOrleans.Hosting.Deploying;

namespace SwarmOrleans.Hosting;

/// <summary>A running swarm that <c>aspire deploy</c> deploys the application to.</summary>
public sealed class SwarmEnvironmentResource : Resource, IComputeEnvironmentResource
{
    internal SwarmEnvironmentResource(string name, string? stackName, string appHostDirectory, string swarmctl)
        : base(name)
    {
        (StackName, AppHostDirectory, Swarmctl) = (stackName, appHostDirectory, swarmctl);
        var steps = new SwarmPipeline(this);
        Annotations.Add(new PipelineStepAnnotation(_ => steps.Create()));
        Annotations.Add(new PipelineConfigurationAnnotation(steps.Configure));
    }

    /// <summary>The stack's name. By default it is the application's and the environment's, such as <c>shop-prod</c>; null if the app host is just called AppHost.</summary>
    public string? StackName { get; internal set; }

    /// <summary>The context of <c>swarmctl</c>; null for its current one.</summary>
    public string? Context { get; internal set; }

    /// <summary>The domain below which each external HTTP endpoint gets a route; null for none.</summary>
    public string? Domain { get; internal set; }

    internal string AppHostDirectory { get; }

    internal string Swarmctl { get; }

    /// <summary>The value of <c>--environment</c>, such as Production.</summary>
    internal string AspireEnvironment { get; set; } = "";

    internal Action<JsonObject>? ConfigureFile { get; set; }

    internal SwarmDashboard? Dashboard { get; set; }

    /// <inheritdoc />
    public ReferenceExpression GetHostAddressExpression(EndpointReference endpointReference)
    {
        ArgumentNullException.ThrowIfNull(endpointReference);
        return ReferenceExpression.Create($"{ServiceEndpoints.Resolve(endpointReference, EndpointProperty.Host)}");
    }

    /// <inheritdoc />
    public ReferenceExpression GetEndpointPropertyExpression(EndpointReferenceExpression endpointReferenceExpression)
    {
        ArgumentNullException.ThrowIfNull(endpointReferenceExpression);
        return ReferenceExpression.Create($"{ServiceEndpoints.Resolve(endpointReferenceExpression.Endpoint, endpointReferenceExpression.Property)}");
    }

    internal string RequireStackName() =>
        StackName ?? throw new DistributedApplicationException($"environment {Name}: the app host's name does not identify the application; call WithStackName");

    /// <summary>The projects and containers that are not bound to another environment.</summary>
    internal List<IResource> ResourcesIn(DistributedApplicationModel model) => [.. model.GetComputeResources().Where(r => (r.GetComputeEnvironment() ?? this) == this)];
}
