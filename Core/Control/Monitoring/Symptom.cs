using SwarmOrleans.Contracts;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>Something that is wrong at one moment. It is a problem once it has lasted for its delay.</summary>
public sealed record Symptom(string Kind, Severity Severity, ProblemObject Subject, string Cause, string Remedy)
{
    /// <summary>The delay of a symptom that may last for any time, as a rolling update does.</summary>
    public static readonly TimeSpan Unlimited = TimeSpan.MaxValue;

    /// <summary>Stays the same while the problem lasts.</summary>
    public string Id { get; init; } = Subject.Id.Length > 0 ? $"{Kind}/{Subject.Id}" : Kind;

    /// <summary>When it started, if the store tells.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>For how long it is normal, as a task that starts is.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>Nothing has failed lately. It stays listed in case it returns, but does not get older.</summary>
    public bool IsQuiet { get; init; }
}
