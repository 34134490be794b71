using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.History;

/// <summary>Measures a task by its cgroup. Without access to one, it asks the engine, or adds up the processes of a process task.</summary>
public sealed class HostUsageSource(IExecutor executor, TimeProvider time) : IUsageSource
{
    private readonly KernelFiles _kernel = new("");

    /// <inheritdoc />
    public async Task<IReadOnlyDictionary<string, TaskCounters>> ReadAsync(IReadOnlyList<ContainerStatus> containers, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(UsageSampling.Period, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var sessions = new Lazy<Dictionary<long, TaskCounters>>(_kernel.OfSessions);
        var all = new Dictionary<string, TaskCounters>();
        foreach (var container in containers)
        {
            var counters = _kernel.OfCgroup(container.Pid, container.ContainerId) ?? (executor is IEngineCounters engine
                ? await engine.ReadCountersAsync(container.ContainerId, either.Token)
                : sessions.Value.TryGetValue(container.Pid, out var session) ? session : null);
            if (counters is { } read)
            {
                all[container.ContainerId] = read with { ReadAt = time.GetTimestamp() };
            }
        }

        return all;
    }
}
