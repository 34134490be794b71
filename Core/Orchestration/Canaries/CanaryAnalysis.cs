using System.Globalization;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Orchestration;

/// <summary>Promotes or rolls back a canary by its error rate. Pure.</summary>
public static class CanaryAnalysis
{
    private const ulong DefaultMinRequests = 100;

    /// <summary>The promoted or rolled back service; null while undecided.</summary>
    public static Service? Decide(Service service, IEnumerable<SwarmTask> tasks, ulong requests, ulong errors, DateTimeOffset now)
    {
        if (service is not { Canary: { } canary, DependencyWait: null, UpdateStatus.State: State.Updating, Spec.Update: { Canary: { } policy } update })
        {
            return null;
        }

        var own = tasks.Where(t => t.CanaryId() >= canary.SpecVersion).ToList();
        var isDefault = !policy.HasMaxErrorPercent && SlowStarts.HasDefaultRollback(service);
        if (isDefault && own.Exists(task => SlowStarts.MayBeUpgrading(task) && task.FailureCount() == 0))
        {
            return null;
        }

        if ((policy.HasMaxErrorPercent || update.FailureAction == UpdateConfig.Types.FailureAction.Rollback) && own.Find(t => t.FailsRollout()) is { } failed)
        {
            var cause = failed.Status.Err.Length > 0 ? failed.Status.Err : failed.Lifecycle()?.LastExit?.Describe();
            return CanaryGate.RollBack(service, $"task {failed.Id} failed: {cause}", now.ToTimestamp(), failed);
        }

        if (!policy.HasMaxErrorPercent || requests < MinRequests(policy))
        {
            return null;
        }

        var result = string.Create(CultureInfo.InvariantCulture, $"{errors} of {requests} requests failed, and the limit is {policy.MaxErrorPercent}%");
        if (errors * 100.0 > policy.MaxErrorPercent * requests)
        {
            return CanaryGate.RollBack(service, result, now.ToTimestamp());
        }

        var hasLasted = own.Exists(t => t.IsWanted() && t.IsServing() && now - t.StateTime() >= policy.Duration.ToTimeSpan());
        return hasLasted ? CanaryGate.Promote(service, $": {result}") : null;
    }

    /// <summary>The condition that ends the canary.</summary>
    internal static string Describe(CanaryPolicy policy) => policy.HasMaxErrorPercent
        ? string.Create(
            CultureInfo.InvariantCulture, $"the canary is promoted after {policy.Duration.Seconds}s and {MinRequests(policy)} routed requests, unless more than {policy.MaxErrorPercent}% fail")
        : "the canary waits for \"service promote\" or \"service rollback\"";

    private static ulong MinRequests(CanaryPolicy policy) => policy.MinRequests > 0 ? policy.MinRequests : DefaultMinRequests;
}
