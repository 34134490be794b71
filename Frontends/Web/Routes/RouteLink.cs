using SwarmOrleans.Contracts;

namespace SwarmOrleans.Web.Routes;

/// <summary>The address of a route's page.</summary>
internal static class RouteLink
{
    public static string Of(ServiceRoute route) => $"/routes/{route.Host}{(route.Path.Length > 0 ? $"?path={Uri.EscapeDataString(route.Path)}" : "")}";

    public static string DestinationOf(ServiceRoute route) =>
        route.IsForwarded ? $"{route.TargetPort}" : $"redirect to {route.Redirect}";
}
