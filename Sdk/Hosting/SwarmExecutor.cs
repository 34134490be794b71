namespace Aspire.Hosting.ApplicationModel;

/// <summary>How the nodes of a swarm run their tasks.</summary>
public enum SwarmExecutor
{
    /// <summary>As containers where Docker's engine answers, else as processes.</summary>
    Auto,

    /// <summary>As containers.</summary>
    Docker,

    /// <summary>As processes of this machine.</summary>
    Process,
}
