namespace SwarmOrleans.Cli.Progress;

/// <summary>When the wait for a service ends.</summary>
internal enum WaitGoal
{
    /// <summary>Its tasks have been healthy for the monitor period, or have exited with 0 for good.</summary>
    Converged,

    /// <summary>As <see cref="Converged"/>, but only a job or migration may exit.</summary>
    Running,

    /// <summary>As <see cref="Running"/>, without the monitor period.</summary>
    Healthy,

    /// <summary>Its new containers have started, and the old ones have stopped.</summary>
    Started,

    /// <summary>Managers no longer hold its rollout for a dependency.</summary>
    Released,
}
