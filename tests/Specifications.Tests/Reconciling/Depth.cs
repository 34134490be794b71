namespace SwarmOrleans.Tests.Specifications.Reconciling;

/// <summary>Each step multiplies the states, so the last two are left to the extended tier.</summary>
internal static class Depth
{
    public static int Of(int full) => Environment.GetEnvironmentVariable("FULL_DEPTH") == "1" ? full : full - 2;
}
