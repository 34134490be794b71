using SwarmOrleans.Contracts;
using SwarmOrleans.Proxy.Authenticating;

namespace SwarmOrleans.Proxy;

/// <summary>What the routes of one version of a service share.</summary>
internal sealed class RoutedService
{
    /// <param name="spec">As the agent has sent it.</param>
    /// <param name="previous">The version that it replaces, whose proven passwords stay.</param>
    public RoutedService(ProxyService spec, RoutedService? previous)
    {
        Spec = spec;

        // A manager of 0.6.0 puts protected routes into FullRoutes, and refusals into Routes.
        Routes = spec.FullRoutes.Count > 0 ? spec.FullRoutes : spec.Routes;
        ResponseHeaders = [.. spec.ResponseHeaders];
        if (Routes.Any(route => route.IsAuthenticated))
        {
            Identity = new IdentityHeaders(Routes.SelectMany(route => route.AuthHeaders));
        }

        foreach (var (secret, passwords) in spec.Passwords)
        {
            var known = previous?.Passwords.GetValueOrDefault(secret);
            Passwords[secret] = known?.Spec.Equals(passwords) == true ? known : new PasswordTable(passwords);
        }
    }

    public ProxyService Spec { get; }

    public IReadOnlyList<ServiceRoute> Routes { get; }

    public KeyValuePair<string, string>[] ResponseHeaders { get; }

    /// <summary>Null for a service without authentication.</summary>
    public IdentityHeaders? Identity { get; }

    /// <summary>By the secret's name.</summary>
    public Dictionary<string, PasswordTable> Passwords { get; } = [];

    /// <summary>Whether one of its own checks sends this method and target.</summary>
    public bool IsHealthRequest(string method, string target)
    {
        // The proxy asks this for every request, so the loop allocates nothing.
        var checks = Spec.HealthRequests;
        for (var index = 0; index < checks.Count; index++)
        {
            var check = checks[index];
            var hasMethod = check.Length > method.Length
                && check[method.Length] == ' '
                && check.StartsWith(method, StringComparison.Ordinal);
            if (hasMethod && check.AsSpan(method.Length + 1).SequenceEqual(target))
            {
                return true;
            }
        }

        return false;
    }
}
