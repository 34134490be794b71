using Microsoft.AspNetCore.Http;

namespace SwarmOrleans.EngineApi.Endpoints;

/// <summary>Reads route values and headers.</summary>
internal static class RequestValues
{
    /// <summary>The id or name in the path.</summary>
    public static string Id(this HttpContext context) => (string)context.Request.RouteValues["id"]!;

    /// <summary>The login for the image's registry, as the client encoded it; empty when there is none.</summary>
    public static string RegistryAuth(this HttpContext context) => context.Request.Headers["X-Registry-Auth"].ToString();
}
