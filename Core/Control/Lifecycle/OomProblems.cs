using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Lifecycle;

/// <summary>The kernel has killed a process of a task, which had that memory limit; 0 for none.</summary>
public readonly record struct OomKill(DateTimeOffset Time, long MemoryLimit);

/// <summary>The problem of a service whose processes keep running out of memory. Its tasks may live on. Pure.</summary>
public static class OomProblems
{
    /// <summary>This many kills within ten minutes are a problem.</summary>
    public const int MinKills = 3;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(10);

    /// <summary>The memory limit of a task; 0 for none.</summary>
    public static long LimitOf(TaskSpec? spec) => spec?.Resources?.Limits?.MemoryBytes ?? 0;

    /// <summary>Null if the service has no such problem. Kills under another limit do not count.</summary>
    public static Symptom? Of(Service service, IEnumerable<OomKill> kills, DateTimeOffset now)
    {
        var limit = LimitOf(service.Spec.Task);
        var times = kills.Where(kill => kill.MemoryLimit == limit).Select(kill => kill.Time).ToList();
        var isOff = service.PendingDelete || service.IsStopped() || service.Spec.Replicated is { Replicas: 0 };
        if (isOff || times.Count < MinKills || times[^1] - times[^MinKills] > Window || now - times[^1] > Window)
        {
            return null;
        }

        var where = limit > 0 ? $"at its memory limit of {CommandWords.OfSize(limit)}" : "as its node has no memory";
        var raise = $"service update {service.Spec.Annotations.Name} --limit-memory {CommandWords.OfSize(2 * limit)}";
        var subject = ProblemObjects.Of(service);
        var purpose = subject.Stack.Length > 0 ? "raise the limit until the next deployment" : "raise the limit";
        return new Symptom(
            ProblemKinds.OomKills,
            Severity.Warning,
            subject,
            $"the kernel keeps killing its processes (OOM) {where}, last at {times[^1]:u}",
            Remedy.Run(purpose, raise).If(limit > 0),
            Remedy.Manual("give its node more memory, or fewer tasks").If(limit == 0),
            Remedy.Manual("make the program use less memory"));
    }
}
