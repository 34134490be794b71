using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>HTTP routes: <c>HOST[/PATH]:PORT[,OPTION...]</c>, several separated by white space.</summary>
internal static class Routes
{
    public const string Form = "HOST[/PATH]:PORT[,sticky][,strip-prefix][,plain-http][,allow=CIDR]"
        + "[,compress][,redirect=HOST]";

    private const string UnknownOption = "is not a route option: use sticky, strip-prefix, plain-http, compress, "
        + "redirect=HOST or allow=CIDR, and separate routes with spaces";

    public static IEnumerable<ServiceRoute> Parse(string field, string text) =>
        [.. string.Join(',', text.Split(',', StringSplitOptions.TrimEntries)).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).DefaultIfEmpty("").Select(r => ParseOne(field, r))];

    public static string Format(ServiceRoute route) => route.Name
        + (route.TargetPort == 0 ? "" : $":{route.TargetPort}")
        + (route.Sticky ? ",sticky" : "")
        + (route.StripPrefix ? ",strip-prefix" : "")
        + (route.PlainHttp ? ",plain-http" : "")
        + (route.Compress ? ",compress" : "")
        + (route.IsForwarded ? "" : $",redirect={route.Redirect}")
        + string.Concat(route.Allow.Select(range => $",allow={range}"));

    /// <summary>The host and path at the start of a route, in their stored form.</summary>
    public static string NameOf(string text) => text.Split(':', ',')[0].TrimEnd('/').ToLowerInvariant();

    private static ServiceRoute ParseOne(string field, string text)
    {
        var parts = text.Split(',');
        var isRedirect = parts.Skip(1).Any(option => option.Split('=')[0] == "redirect");
        var number = parts[0].Split(':') switch
        {
            [_, var given] => given,
            [_] when isRedirect => "0",
            _ => "",
        };
        if (!uint.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var port))
        {
            throw new InvalidValueException(field, text, "is not of the form HOST[/PATH]:PORT, such as shop.example.com/api:8080");
        }

        var name = NameOf(text);
        var host = name.Split('/')[0];
        var route = new ServiceRoute { Host = host, Path = name[host.Length..], TargetPort = port };
        foreach (var option in parts.Skip(1))
        {
            switch (option.Split('=', 2))
            {
                case ["sticky"]:
                    route.Sticky = true;
                    break;
                case ["strip-prefix"]:
                    route.StripPrefix = true;
                    break;
                case ["plain-http"]:
                    route.PlainHttp = true;
                    break;
                case ["allow", var range]:
                    route.Allow.Add(range);
                    break;
                case ["compress"]:
                    route.Compress = true;
                    break;
                case ["redirect", ""] or ["redirect"]:
                    throw new InvalidValueException(field, text, $"is invalid: {RouteSyntax.RedirectRule}");
                case ["redirect", _] when !route.IsForwarded:
                    throw new InvalidValueException(field, text, "is invalid: redirect is given twice");
                case ["redirect", var destination]:
                    route.Redirect = destination.ToLowerInvariant();
                    break;
                default:
                    throw new InvalidValueException(field, option, UnknownOption);
            }
        }

        return RouteSyntax.ErrorOf(route) is { } rule ? throw new InvalidValueException(field, text, $"is invalid: {rule}") : route;
    }
}
