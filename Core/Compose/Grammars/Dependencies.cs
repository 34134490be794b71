using SwarmOrleans.Contracts;
using Condition = SwarmOrleans.Contracts.ServiceDependency.Types.Condition;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Service dependencies: <c>SERVICE[:CONDITION[:optional]]</c>.</summary>
internal static class Dependencies
{
    public static ServiceDependency Parse(string field, string text) => text.Split(':') is [not "", ..] and ([_] or [_, _] or [_, _, "optional"]) and var parts
        ? new ServiceDependency { Service = parts[0], Condition = parts.Length > 1 ? ConditionOf(field, parts[1]) : Condition.Started, Optional = parts.Length > 2 }
        : throw new InvalidValueException(field, text, "is not of the form SERVICE[:CONDITION[:optional]]");

    public static string Format(ServiceDependency dependency) =>
        $"{dependency.Service}:{dependency.Condition.ToString().ToLowerInvariant()}{(dependency.Optional ? ":optional" : "")}";

    /// <summary>Takes the short names and those of Compose.</summary>
    public static Condition ConditionOf(string field, string text) => text switch
    {
        "started" or "service_started" => Condition.Started,
        "healthy" or "service_healthy" => Condition.Healthy,
        "completed" or "service_completed_successfully" => Condition.Completed,
        _ => throw new InvalidValueException(field, text, "must be started, healthy or completed"),
    };
}
