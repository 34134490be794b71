using Grpc.Core;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using Client = SwarmOrleans.Contracts.IngressControl.IngressControlClient;

namespace SwarmOrleans.Cli.Objects;

/// <summary>Where services are reached: the URLs of their routes, and their published ports.</summary>
internal sealed class ServiceAddresses(IngressSpec? proxy, bool isServed)
{
    public const string Header = "URL or ports";

    public static async Task<ServiceAddresses> ReadAsync(
        CallInvoker manager, IEnumerable<Service> services, CancellationToken cancellationToken)
    {
        var isRouted = services.Any(service => service.Spec.Routes.Count > 0);
        var proxy = isRouted ? await FindProxyAsync(new Client(manager), cancellationToken) : null;
        return new ServiceAddresses(proxy, isServed: proxy?.Enabled != false);
    }

    /// <summary>Null if the user may not read the proxy's settings.</summary>
    public static async Task<IngressSpec?> FindProxyAsync(Client client, CancellationToken cancellationToken)
    {
        try
        {
            return (await client.GetIngressAsync(new(), cancellationToken: cancellationToken)).Spec ?? new();
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
        {
            return null;
        }
    }

    public string Of(Service service, IEnumerable<PortConfig> ports)
    {
        var urls = service.Spec.Routes.Where(route => route.IsForwarded)
            .Select(route => RouteUrls.Of(route, proxy) + (isServed ? "" : " (ingress is off)"));
        var onHost = ports.Where(
            port => port is { PublishMode: PortConfig.Types.PublishMode.Host, PublishedPort: > 0 });
        string[] all = [.. urls, DockerText.PublishedPorts(ports), DockerText.TaskPorts(onHost)];
        return string.Join(", ", all.Where(text => text.Length > 0).Distinct());
    }
}
