namespace SwarmOrleans.Raft.Engine;

/// <summary>A member's election timeout in milliseconds, staggered to avoid split votes.</summary>
/// <remarks>
/// A member of the engine's gives its vote only when it would stand for election itself by now: who comes first is refused, and the first one that a majority has
/// waited as long as is elected. Of three managers that have lost one this is the second, and nobody stands against it.
/// </remarks>
internal readonly record struct StaggeredTimeout(int LowerMs, int UpperMs)
{
    // More managers than that are not useful.
    private const int Places = 7;

    /// <summary>A sixth of the timeout apart, less what chance adds, which decides between members that have the same place nevertheless.</summary>
    public static StaggeredTimeout Of(int place, int timeoutMs)
    {
        var lower = timeoutMs + (place % Places * timeoutMs / 6);
        return new StaggeredTimeout(lower, lower + (timeoutMs / 12));
    }
}
