namespace SwarmOrleans.Contracts;

/// <summary>The words for the result of a health check.</summary>
public static class HealthCheckRuns
{
    /// <summary>As "passed in 0.03 s".</summary>
    public static string Describe(this HealthCheckRun check)
    {
        ArgumentNullException.ThrowIfNull(check);
        var result = check.ExitCode switch
        {
            0 => "passed in",
            < 0 => "failed after",
            _ => $"failed with exit code {check.ExitCode} after",
        };
        return FormattableString.Invariant($"{result} {check.Duration?.ToTimeSpan().TotalSeconds ?? 0:0.00} s");
    }
}
