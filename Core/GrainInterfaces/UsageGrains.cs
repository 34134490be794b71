using Orleans.Concurrency;

namespace SwarmOrleans.GrainInterfaces;

/// <summary>The recent samples of a node and of its tasks. The key is the node's ID.</summary>
public interface INodeUsageGrain : IGrainWithStringKey
{
    /// <summary>CPU and memory of the host, with the traffic and OOM kills of its tasks.</summary>
    [AlwaysInterleave]
    Task<UsageHistory> GetUsageAsync();

    /// <summary>The usage of one of its tasks.</summary>
    [AlwaysInterleave]
    Task<UsageHistory> GetTaskUsageAsync(string taskId);

    /// <summary>The latest samples.</summary>
    [AlwaysInterleave]
    Task<CurrentUsage> GetCurrentAsync();
}

/// <summary>A service's usage and requests, summed over all nodes. The key is the service's ID. Calls interleave, so they never delay its reconciler.</summary>
public interface IServiceUsageGrain : IGrainWithStringKey
{
    /// <summary>Records the samples that one manager has received.</summary>
    [AlwaysInterleave]
    Task AddAsync(TaskSample[] tasks, RequestSample[] requests);

    /// <summary>The total usage of its tasks.</summary>
    [AlwaysInterleave]
    Task<UsageHistory> GetUsageAsync();

    /// <summary>The latest samples of its running tasks.</summary>
    [AlwaysInterleave]
    Task<CurrentUsage> GetCurrentAsync();

    /// <summary>The requests of one of its routes, oldest first.</summary>
    [AlwaysInterleave]
    Task<RequestPoint[]> GetRequestsAsync(string route);

    /// <summary>The requests that the canary with this spec version has served.</summary>
    [AlwaysInterleave]
    Task<CanaryRequests> GetCanaryRequestsAsync(ulong specVersion);
}

/// <summary>A task's usage, wherever it runs. The key is the task's ID.</summary>
public interface ITaskUsageGrain : IGrainWithStringKey
{
    /// <summary>Its recent samples.</summary>
    [AlwaysInterleave]
    Task<UsageHistory> GetUsageAsync();
}
