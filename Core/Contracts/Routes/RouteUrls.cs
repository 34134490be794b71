namespace SwarmOrleans.Contracts;

/// <summary>Where visitors find a route.</summary>
public static class RouteUrls
{
    private const uint HttpPort = 80;
    private const uint HttpsPort = 443;

    /// <summary>Without the proxy's settings, it has the default port.</summary>
    public static string Of(ServiceRoute route, IngressSpec? proxy)
    {
        ArgumentNullException.ThrowIfNull(route);
        var scheme = route.PlainHttp ? "http" : "https";
        var port = (route.PlainHttp ? proxy?.HttpPort : proxy?.HttpsPort) ?? 0;
        var isDefault = port == 0 || port == (route.PlainHttp ? HttpPort : HttpsPort);
        return $"{scheme}://{route.Host}{(isDefault ? "" : $":{port}")}{route.Path}";
    }
}
