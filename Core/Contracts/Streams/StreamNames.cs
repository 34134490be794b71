namespace SwarmOrleans.Contracts;

/// <summary>The names of the streams to agents that have no protocol class of their own. They never change.</summary>
public static class StreamNames
{
    /// <summary>The recent requests of the node's proxy.</summary>
    public const string Requests = "request-verdicts";

    /// <summary>The test of a task's page by the node's proxy.</summary>
    public const string PageTest = "page-test";

    /// <summary>Whether a task answers HTTP or FastCGI.</summary>
    public const string BackendProbe = "backend-probe";

    /// <summary>The live view of a task.</summary>
    public const string LiveTask = "live-tasks";

    /// <summary>PostgreSQL's WAL.</summary>
    public const string Wal = "continuous-backups";

    /// <summary>The check of encrypted traffic.</summary>
    public const string TrafficCheck = "encrypt-traffic";

    /// <summary>The probe of another machine.</summary>
    public const string MachineProbe = "lost-task-fencing";
}
