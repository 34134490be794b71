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

        var port = route.PlainHttp ? proxy.HttpPort : proxy.HttpsPort;
        var isDefault = port == 0 || port == (route.PlainHttp ? 80 : 443);
        var url = $"{(route.PlainHttp ? "http" : "https")}://{route.Host}{(isDefault ? "" : $":{port}")}{route.Path}";
        return new ServiceAddress(url, IsLink: !route.Host.StartsWith('*'));
    }
}
