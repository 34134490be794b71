namespace SwarmOrleans.GrainInterfaces;

/// <summary>Usage is best effort: an unreachable grain counts as missing samples.</summary>
public static class UsageCalls
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Null if the silo is down, or the call fails or times out.</summary>
    public static async Task<T?> TryAsync<T>(this Func<IGrainFactory?> grains, Func<IGrainFactory, Task<T>> call, TimeProvider time)
    {
        try
        {
            return grains() is { } factory ? await call(factory).WaitAsync(CallTimeout, time) : default;
        }
#pragma warning disable CA1031 // A silo that starts, stops or dies fails calls in many ways.
        catch (Exception)
#pragma warning restore CA1031
        {
            return default;
        }
    }
}
