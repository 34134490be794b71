using Orleans;
using Orleans.Concurrency;

namespace SwarmOrleans.Silo.Grains;

/// <summary>The latest checks of a node, as encoded <c>CheckReport</c> messages. The key is the node's ID.</summary>
internal interface INodeHealthGrain : IGrainWithStringKey
{
    [AlwaysInterleave]
    Task SetReportAsync(bool isOfManager, byte[] report);

    /// <summary>That of its agent and that of its manager, as far as they are known.</summary>
    [AlwaysInterleave]
    Task<byte[][]> GetReportsAsync();
}

/// <summary>What agents have counted for a service's tasks. The key is the service's ID.</summary>
internal interface IServiceHealthGrain : IGrainWithStringKey
{
    /// <summary>The last few, oldest first: each one's Unix time, and the memory limit of its task.</summary>
    [AlwaysInterleave]
    Task<(long Second, long MemoryLimit)[]> GetOomKillsAsync();
}
