using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Web.Swarm;

namespace SwarmOrleans.Web.Charts;

/// <summary>The latest samples, by the ID of their service.</summary>
public sealed class ServiceUsages(IReadOnlyDictionary<string, CurrentUsage?> usages)
{
    /// <summary>The sums over the tasks that run. They are marked as lower bounds if a task has no sample.</summary>
    public (string Cpu, string Memory) Of(params IReadOnlyList<ServiceSummary> services)
    {
        var live = services.SelectMany(service => service.LiveTasks).Select(task => task.Id).ToHashSet();
        var points = services.SelectMany(service => usages.GetValueOrDefault(service.Service.Id)?.Tasks ?? [])
            .Where(sample => live.Contains(sample.TaskId))
            .Select(sample => sample.Usage)
            .OfType<UsagePoint>()
            .ToList();
        if (points.Count == 0)
        {
            return ("–", "–");
        }

        var bound = points.Count < live.Count ? "≥ " : "";
        return (
            bound + ChartUnit.Percent.Format(points.Sum(point => point.NanoCpus / 1e7)),
            bound + ChartUnit.Bytes.Format(points.Sum(point => (double)point.MemoryBytes)));
    }
}
