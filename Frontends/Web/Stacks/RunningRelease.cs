using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Swarm;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Web.Stacks;

/// <summary>
/// The releases that a project runs. Outcomes cannot tell: a failed release is rolled back only in its failed services,
/// and a service can be changed by hand. So this compares services and containers with each release's specs. Pure.
/// </summary>
/// <param name="Numbers">Ascending; several if no one release has all that runs.</param>
/// <param name="Changed">The services that were added, changed or removed without a release.</param>
public sealed record RunningRelease(IReadOnlyList<ulong> Numbers, IReadOnlyList<string> Changed)
{
    public static RunningRelease None { get; } = new([], []);

    /// <summary>Whether all of the project is as that release has made it, apart from scaling and restarts.</summary>
    public bool IsExactly(ulong number) => Numbers is [var only] && only == number && Changed.Count == 0;

    internal static RunningRelease Of(StoreView view, string stack, IReadOnlyList<ServiceSummary> services)
    {
        // Of releases with the same specs, the last good one counts.
        var releases = view.ReleasesOf(stack)
            .OrderByDescending(release => (release.Outcome is Outcome.Succeeded or Outcome.Running, release.Number))
            .Select(release => new Candidate(release.Number, view.Find<ReleaseSpecs>(release.Id)?.Services ?? []))
            .ToList();
        if (releases.Count == 0)
        {
            return None;
        }

        // A migration that has ended runs nothing, and no rollback reverts it.
        var present = services.Where(summary => !summary.Service.PendingDelete).ToList();
        var lasting = present.FindAll(summary => !HasRunOnce(summary));
        var matches = new List<List<Candidate>>();
        var changed = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var summary in lasting.Count > 0 ? lasting : present)
        {
            foreach (var isSame in VersionsOf(summary))
            {
                matches.Add(releases.FindAll(release => release.Has(summary.Service.Id, isSame)));
                if (matches[^1].Count == 0)
                {
                    changed.Add(summary.Name);
                }
            }
        }

        var expected = releases.MaxBy(release => release.Number)!.Specs.Select(one => one.Spec.Annotations.Name);
        changed.UnionWith(expected.Except(present.Select(summary => summary.Name)));
        matches.RemoveAll(found => found.Count == 0);
        if (matches.FirstOrDefault()?.Find(release => matches.TrueForAll(m => m.Contains(release))) is not { } whole)
        {
            return new([.. matches.Select(found => found[0].Number).Distinct().Order()], [.. changed]);
        }

        return new([whole.Number], [.. changed]);
    }

    private static bool HasRunOnce(ServiceSummary summary)
    {
        var spec = summary.Service.Spec;
        var runsOnce = spec.ReplicatedJob is not null || spec.GlobalJob is not null
            || spec.Task?.Restart?.Condition == RestartPolicy.Types.RestartCondition.None;
        return spec.Schedule is null && summary.LiveTasks.Count == 0 && (runsOnce || summary.HasCompleted);
    }

    // A test for each version of the service that runs. Without a container, that is the version that would start.
    private static IEnumerable<Func<ServiceSpec, bool>> VersionsOf(ServiceSummary summary)
    {
        var active = summary.Service.ActiveSpec();
        var running = summary.LiveTasks.DistinctBy(task => task.SpecVersion?.Index).Select(task => task.Spec);
        foreach (var task in running.DefaultIfEmpty(active.Task))
        {
            var isActive = AreSame(task, active.Task);
            yield return spec => AreSame(task, spec.Task) && (!isActive || HaveSameAddresses(active, spec));
        }
    }

    private static bool HaveSameAddresses(ServiceSpec first, ServiceSpec second) =>
        first.Routes.Equals(second.Routes) && NormalSpec.Equal(first.Endpoint, second.Endpoint);

    private static bool AreSame(TaskSpec? first, TaskSpec? second) =>
        Equals(first, second) || NormalSpec.Equal(Essence(first), Essence(second));

    // A restart changes no version, and a task can outlast a change of its placement or registry credentials.
    private static TaskSpec Essence(TaskSpec? spec)
    {
        var essence = new TaskSpec(spec ?? new()) { ForceUpdate = 0, Placement = null };
        essence.Container?.PullOptions = null;
        return essence;
    }

    private sealed class Candidate(ulong number, IEnumerable<ReleasedSpec> specs)
    {
        private readonly Dictionary<string, ReleasedSpec> _specs = specs.ToDictionary(spec => spec.ServiceId);

        public ulong Number => number;

        public IEnumerable<ReleasedSpec> Specs => _specs.Values;

        public bool Has(string serviceId, Func<ServiceSpec, bool> isSame) =>
            _specs.TryGetValue(serviceId, out var released) && isSame(released.Spec);
    }
}
