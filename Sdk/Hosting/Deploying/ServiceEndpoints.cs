using System.Globalization;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>Endpoints as tasks see them: the service's name, and the port in the container.</summary>
internal static class ServiceEndpoints
{
    // The default of ASP.NET Core's images.
    private const int FirstPort = 8080;

    public static string NameOf(IResource resource) => resource.Name.ToLowerInvariant();

    /// <summary>The endpoints that a task listens on.</summary>
    public static List<EndpointAnnotation> Of(IResource resource) => [.. resource.Annotations.OfType<EndpointAnnotation>().Where(endpoint => !IsWithoutCertificate(resource, endpoint))];

    /// <summary>A project has no certificate in its container. The ingress proxy terminates TLS, and the HTTP endpoint stands in.</summary>
    public static bool IsWithoutCertificate(IResource resource, EndpointAnnotation endpoint) => resource is IDotnetProgramResource && endpoint is { UriScheme: "https", TargetPort: null };

    public static int PortOf(IResource resource, EndpointAnnotation endpoint)
    {
        var served = Of(resource);
        if (IsWithoutCertificate(resource, endpoint))
        {
            return served.Find(e => e.UriScheme == "http") is { } http ? PortOf(resource, http) : FirstPort;
        }

        var taken = served.Select(Given).OfType<int>();
        return Given(endpoint) ?? Enumerable.Range(FirstPort, served.Count).Except(taken).ElementAt(served.FindAll(e => Given(e) is null).IndexOf(endpoint));

        int? Given(EndpointAnnotation e) => e.TargetPort ?? (resource is IDotnetProgramResource ? null : e.Port);
    }

    public static string Resolve(EndpointReference reference, EndpointProperty property)
    {
        var (resource, endpoint) = (reference.Resource, reference.EndpointAnnotation);
        var (host, port, isPlain) = (NameOf(resource), PortOf(resource, endpoint).ToString(CultureInfo.InvariantCulture), IsWithoutCertificate(resource, endpoint));
        var scheme = isPlain ? "http" : endpoint.UriScheme;
        return property switch
        {
            EndpointProperty.Url => $"{scheme}://{host}:{port}",
            EndpointProperty.Host or EndpointProperty.IPV4Host => host,
            EndpointProperty.Port or EndpointProperty.TargetPort => port,
            EndpointProperty.HostAndPort => $"{host}:{port}",
            EndpointProperty.Scheme => scheme,
            EndpointProperty.TlsEnabled => (endpoint.TlsEnabled && !isPlain).ToString(),
            _ => throw new DistributedApplicationException($"endpoint {endpoint.Name} of {resource.Name}: {property} is not supported on a swarm"),
        };
    }
}
