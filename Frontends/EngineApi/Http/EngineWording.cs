using System.Text.RegularExpressions;
using Grpc.Core;

namespace SwarmOrleans.EngineApi.Http;

/// <summary>Refusals that the swarm words otherwise than an engine, where clients look for the engine's text.</summary>
internal static partial class EngineWording
{
    private static readonly (Regex Ours, string Engine, StatusCode? Code)[] Texts =
    [
        (Conflict(), "name conflicts with an existing object: $1 already exists", null),
        (ServiceName(), "name must be valid as a DNS name component", null),
        (PayloadName(), "invalid name", null),
        (Unchangeable(), "", null),
        (Payload(), "", null),
        (Ports(), "EndpointSpec: ", null),
        (Constraint(), "constraint expected", StatusCode.Unknown),
    ];

    /// <summary>The status as an engine gives it.</summary>
    public static Status Of(Status status)
    {
        foreach (var (ours, engine, code) in Texts)
        {
            if (ours.IsMatch(status.Detail))
            {
                return new Status(code ?? status.StatusCode, ours.Replace(status.Detail, engine));
            }
        }

        return status;
    }

    [GeneratedRegex("^name conflicts with an existing object: (service .+) is [0-9a-z]{25}$")]
    private static partial Regex Conflict();

    [GeneratedRegex("^meta: name .* must be valid as a DNS name component$", RegexOptions.Singleline)]
    private static partial Regex ServiceName();

    [GeneratedRegex("^spec\\.annotations\\.name: invalid name")]
    private static partial Regex PayloadName();

    [GeneratedRegex("^(meta|mode|spec): (?=renaming services|service mode change|only updates to Labels)")]
    private static partial Regex Unchangeable();

    [GeneratedRegex("^spec\\.data: (?=secret |config )")]
    private static partial Regex Payload();

    [GeneratedRegex("^endpoint: ")]
    private static partial Regex Ports();

    [GeneratedRegex("^placement: constraint '.*': constraint expected", RegexOptions.Singleline)]
    private static partial Regex Constraint();
}
