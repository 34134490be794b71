using System.Globalization;
using System.Net.Http.Headers;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>The headers that tell a task about the client.</summary>
internal static class ForwardingHeaders
{
    // Some servers read an underscore as a hyphen.
    private static readonly string[] Reserved = ["X-Forwarded-", "X-Real-IP", "Forwarded"];

    /// <summary>Replaces those that the client sent.</summary>
    public static void Set(HttpRequestHeaders headers, HttpRequest request, ClientInfo client, ServiceRoute route)
    {
        foreach (var (name, _) in request.Headers)
        {
            if (name is ['X' or 'x' or 'F' or 'f', ..] && IsReserved(name.Replace('_', '-')) && headers.NonValidated.Contains(name))
            {
                headers.Remove(name);
            }
        }

        var host = request.Headers.Host.ToString();
        headers.TryAddWithoutValidation(ClientInfo.ForHeader, client.ForwardedFor);
        headers.TryAddWithoutValidation(ClientInfo.ProtoHeader, client.IsHttps ? "https" : "http");
        headers.TryAddWithoutValidation("X-Forwarded-Host", host);
        headers.TryAddWithoutValidation("X-Forwarded-Port", new HostString(host).Port?.ToString(CultureInfo.InvariantCulture) ?? (client.IsHttps ? "443" : "80"));
        headers.TryAddWithoutValidation("X-Real-IP", client.Address.ToString());
        if (route.StripPrefix)
        {
            headers.TryAddWithoutValidation("X-Forwarded-Prefix", route.Path);
        }
    }

    private static bool IsReserved(string name) => Array.Exists(Reserved, prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));
}
