using System.Globalization;
using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>HTTP routes: <c>HOST[/PATH]:PORT[,OPTION...]</c>, several separated by white space.</summary>
internal static partial class Routes
{
    public const string Form = "HOST[/PATH]:PORT[,sticky][,strip-prefix][,plain-http][,allow=CIDR]"
        + "[,compress][,redirect=HOST|/PATH|URL][,basic-auth=SECRET][,forward-auth=HOST/PATH][,auth-header=NAME]";

    private const string UnknownOption = "is not a route option: use sticky, strip-prefix, plain-http, compress, "
        + "redirect=HOST, allow=CIDR, basic-auth=SECRET, forward-auth=HOST/PATH or auth-header=NAME, "
        + "and separate routes with spaces";

    public static IEnumerable<ServiceRoute> Parse(string field, string text) =>
        [.. string.Join(',', text.Split(',', StringSplitOptions.TrimEntries)).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).DefaultIfEmpty("").Select(r => ParseOne(field, r))];

    public static string Format(ServiceRoute route) => route.Name
        + (route.TargetPort == 0 ? "" : $":{route.TargetPort}")
        + (route.Sticky ? ",sticky" : "")
        + (route.StripPrefix ? ",strip-prefix" : "")
        + (route.PlainHttp ? ",plain-http" : "")
        + (route.Compress ? ",compress" : "")
        + (route.IsForwarded ? "" : $",redirect={route.Redirect}")
        + (route.BasicAuth.Length == 0 ? "" : $",basic-auth={route.BasicAuth}")
        + (route.ForwardAuth.Length == 0 ? "" : $",forward-auth={route.ForwardAuth}")
        + string.Concat(route.AuthHeaders.Select(name => $",auth-header={name}"))
        + string.Concat(route.Allow.Select(range => $",allow={range}"));

    /// <summary>The host and path at the start of a route, in their stored form.</summary>
    public static string NameOf(string text) => text.Split(':', ',')[0].TrimEnd('/').ToLowerInvariant();

    /// <summary>The secrets that the spec's route label names, whether or not the label is valid.</summary>
    public static IEnumerable<string> LabelledSecrets(ServiceSpec spec) => SecretOption()
        .Matches(spec.Annotations.Labels.GetValueOrDefault(RouteProtection.RouteLabel) ?? "")
        .Select(match => match.Value);

    /// <summary>Changes the names of secrets in the spec's routes and in its route label.</summary>
    public static void RenameSecrets(ServiceSpec spec, Func<string, string> rename)
    {
        if (spec.Annotations?.Labels is { } labels && labels.TryGetValue(RouteProtection.RouteLabel, out var text))
        {
            labels[RouteProtection.RouteLabel] = SecretOption().Replace(text, match => rename(match.Value));
        }

        foreach (var route in spec.Routes.Where(route => route.BasicAuth.Length > 0))
        {
            route.BasicAuth = rename(route.BasicAuth);
        }
    }

    [GeneratedRegex(@"(?<=[,\s]basic-auth=)[^,\s]+")]
    private static partial Regex SecretOption();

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
                    throw new InvalidValueException(field, text, $"is invalid: {RouteSyntax.DestinationRule}");
                case ["redirect", _] when !route.IsForwarded:
                    throw new InvalidValueException(field, text, "is invalid: redirect is given twice");
                case ["redirect", var destination]:
                    var isHost = !destination.Contains('/', StringComparison.Ordinal);
                    route.Redirect = isHost ? destination.ToLowerInvariant() : destination;
                    break;
                case ["basic-auth" or "forward-auth", _] when route.IsAuthenticated:
                    throw new InvalidValueException(field, name, "can have only one basic-auth or forward-auth");
                case ["basic-auth", var inline] when inline.Contains(':', StringComparison.Ordinal):
                    throw new InvalidValueException(field, name, "has a user in basic-auth; name a secret instead");
                case ["basic-auth", { Length: > 0 } secret]:
                    route.BasicAuth = secret;
                    break;
                case ["forward-auth", { Length: > 0 } address]:
                    var authHost = AuthAddress.Of(address).Host;
                    route.ForwardAuth = authHost.ToLowerInvariant() + address[authHost.Length..];
                    break;
                case ["auth-header", var header]:
                    route.AuthHeaders.Add(header);
                    break;
                default:
                    throw new InvalidValueException(field, option, UnknownOption);
            }
        }

        return RouteSyntax.ErrorOf(route) is { } rule ? throw new InvalidValueException(field, text, $"is invalid: {rule}") : route;
    }
}
