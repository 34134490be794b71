using Orleans;

namespace SwarmOrleans.Silo.Grains;

/// <summary>The live state of one task. The key is the task's id. Only a user's request activates it, never a deployment.</summary>
public interface ITaskGrain : IGrainWithStringKey
{
    /// <summary>The id of the manager that holds the session of the task's node; null if none does.</summary>
    [Orleans.Concurrency.AlwaysInterleave]
    Task<string?> RouteAsync();
}

/// <summary>The live view of a task. The key is the task's ID.</summary>
internal interface ILiveTaskGrain : IGrainWithStringKey
{
    /// <summary>An encoded <c>LiveTask</c>; null if the silo's replica does not have the task.</summary>
    [Orleans.Concurrency.AlwaysInterleave]
    Task<byte[]?> GetLiveAsync();
}
