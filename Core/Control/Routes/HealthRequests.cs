using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Control.Routes;

/// <summary>Finds the requests that a service's own checks send. They are for no page (REL-14). Pure.</summary>
internal static partial class HealthRequests
{
    private const int MaxRequests = 16;

    /// <summary>Each is a method and a target, such as "GET /graphql?query=ping".</summary>
    public static IEnumerable<string> Of(ServiceSpec spec)
    {
        var command = string.Join(' ', spec.Task?.Container?.Healthcheck?.Test ?? []);
        var ofCommand = LocalUrl().Matches(command).Select(match => match.Groups[1].Value);
        var ofLabel = ReadinessLabel.Of(spec)?.Endpoints.Select(endpoint => endpoint.Path) ?? [];

        // Visitors send the same POST as a check, with another body.
        return (Posts().IsMatch(command) ? ofLabel : ofLabel.Union(ofCommand))
            .Where(target => target.Length > 1)
            .Take(MaxRequests)
            .SelectMany(target => new[] { $"GET {target}", $"HEAD {target}" });
    }

    [GeneratedRegex(@"(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])(?::[\w${}]+)?(/[\w./~%-]*(?:\?[^\s""']*)?)")]
    private static partial Regex LocalUrl();

    [GeneratedRegex(@"POST|\s(?:-d|--data[\w-]*|--json|--post-data)[\s=]")]
    private static partial Regex Posts();
}
