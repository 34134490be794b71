using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;

namespace SwarmOrleans.Control;

/// <summary>Follows a request's restart links.</summary>
internal static class StackRestarts
{
    /// <summary>The services that restart because the tasks of a direct or indirect dependency are replaced.</summary>
    public static HashSet<string> After(IEnumerable<PlannedService> planned, IEnumerable<RestartLink> links)
    {
        var dependants = links.ToLookup(l => l.Dependency, l => l.Service, StringComparer.Ordinal);
        var restarted = new HashSet<string>(StringComparer.Ordinal);
        var queue = new Queue<string>(planned.Where(p => !NormalSpec.Equal(p.Spec.Task, p.Stored?.Spec.Task)).Select(p => p.Spec.Annotations.Name));
        while (queue.TryDequeue(out var dependency))
        {
            dependants[dependency].Where(restarted.Add).ToList().ForEach(queue.Enqueue);
        }

        return restarted;
    }
}
