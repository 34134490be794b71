namespace SwarmOrleans.Contracts;

/// <summary>Names of the spans that are no calls. Calls are named by <see cref="TracedCalls"/>.</summary>
public static class SpanNames
{
    /// <summary>A transaction is on its way through the log.</summary>
    public const string Commit = "commit";

    /// <summary>A service's reconciler has found something to do, and does it.</summary>
    public const string Reconcile = "reconcile service";

    /// <summary>The scheduler has decided on tasks.</summary>
    public const string Schedule = "schedule tasks";

    /// <summary>Sending assignments to a node.</summary>
    public const string Assign = "assign tasks";

    /// <summary>A node brings a task from its assignment to running.</summary>
    public const string Start = "start task";
}
