using SwarmOrleans.Contracts;

namespace SwarmOrleans.Web.Routes;

/// <summary>The URL of a route, or a published port.</summary>
/// <param name="Text">As it is shown.</param>
/// <param name="IsLink">A browser can open it.</param>
public sealed record ServiceAddress(string Text, bool IsLink)
{
    internal static List<ServiceAddress> Of(Service service, IngressSpec? proxy)
    {
        var routes = service.ActiveSpec().Routes.Where(route => route.IsForwarded);
        var ports = (service.Endpoint?.Ports ?? []).Select(port => port.PublishedPort).Where(port => port > 0);
        return
        [
            .. routes.Select(route => Of(route, proxy)),
            .. ports.Distinct().Select(port => new ServiceAddress($"port {port}", IsLink: false)),
        ];
    }

    private static ServiceAddress Of(ServiceRoute route, IngressSpec? proxy)
    {
        if (proxy is not { Enabled: true })
        {
            return new ServiceAddress($"{route.Name} (ingress is off)", IsLink: false);
        }

        return new ServiceAddress(RouteUrls.Of(route, proxy), IsLink: !route.Host.StartsWith('*'));
    }
}
