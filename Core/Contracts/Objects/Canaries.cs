namespace SwarmOrleans.Contracts;

/// <summary>Canary tasks run in slots of their own, so the replicas keep their slot numbers.</summary>
public static class Canaries
{
    /// <summary>Canary slots are numbered from one above this.</summary>
    public const ulong SlotBase = 1_000_000;

    /// <summary>Whether the task is in a canary slot.</summary>
    public static bool IsCanary(this SwarmTask task) => task is { Slot: > SlotBase, JobIteration: null };

    /// <summary>The spec version of a canary task; 0 for any other task.</summary>
    public static ulong CanaryId(this SwarmTask task) => task.IsCanary() ? task.SpecVersion?.Index ?? 0 : 0;

    /// <summary>The percentage of routed requests for the canary tasks; 0 when all tasks are equal.</summary>
    public static uint CanaryPercent(this Service service) => service is { Canary: not null, Spec.Update.Canary: { } policy } ? policy.Percent : 0;

    /// <summary>The number of canary tasks: their share of the replicas, rounded up.</summary>
    public static ulong CanaryReplicas(this Service service) =>
        service is { DependencyWait: null, Spec.Replicated: { } mode } ? ((mode.Replicas * service.CanaryPercent()) + 99) / 100 : 0;
}
