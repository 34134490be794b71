using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>How far the release of a routed service has come.</summary>
public enum SiteStage
{
    /// <summary>Tasks are still starting, or being monitored.</summary>
    Rolling,

    /// <summary>The service's own rollout waits only for its verdict.</summary>
    ServiceDue,

    /// <summary>The whole release waits only for verdicts.</summary>
    ReleaseDue,

    /// <summary>The release has succeeded within the last minutes.</summary>
    Succeeded,
}

/// <summary>What the leader has found out about a routed service. A new leader asks again.</summary>
/// <param name="Stage">The present stage.</param>
/// <param name="StageSince">When the leader first saw that stage.</param>
/// <param name="Requests">The last report of the proxies; null before the first.</param>
/// <param name="Tests">The last test of each task, by its ID.</param>
public sealed record SiteReports(
    SiteStage Stage,
    DateTimeOffset StageSince,
    ReportedRequests? Requests,
    IReadOnlyDictionary<string, TaskTest> Tests);

/// <summary>The visitors' requests to all versions of a service.</summary>
/// <param name="Groups">Their ages count from <paramref name="At"/>.</param>
/// <param name="At">When the proxies were asked.</param>
/// <param name="IsComplete">False if a proxy has not replied.</param>
public sealed record ReportedRequests(IReadOnlyList<RequestGroup> Groups, DateTimeOffset At, bool IsComplete = true);

/// <summary>One test of a task.</summary>
/// <param name="At">When it began.</param>
/// <param name="Starts">How often the task's container had been started by then.</param>
/// <param name="Answers">One for each page of the verdict; null where no proxy could ask the task.</param>
public sealed record TaskTest(DateTimeOffset At, ulong Starts, IReadOnlyList<PageAnswer?> Answers);
