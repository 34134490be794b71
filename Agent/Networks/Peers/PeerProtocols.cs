namespace SwarmOrleans.Agent.Networks;

/// <summary>The agent's protocols with other nodes. Their sockets are in the router's network namespace.</summary>
internal sealed class PeerProtocols : IDisposable
{
    /// <param name="time">Clock.</param>
    /// <param name="withdraw">Called with the id of a failed task and the address of the router that reports it.</param>
    /// <param name="readmit">The same for a task that runs again.</param>
    /// <exception cref="NetworkException">The router does not exist.</exception>
    public PeerProtocols(TimeProvider time, Action<string, string> withdraw, Action<string, string>? readmit)
    {
        using var router = NetworkNamespace.Open(HostNames.RouterPath);
        Removal = new BackendRemoval(new PeerSocket(router, BackendRemoval.Port), time, withdraw) { Readmit = readmit };
        Probes = new ProbeSocket(router);
    }

    public BackendRemoval Removal { get; }

    public ProbeSocket Probes { get; }

    public void Dispose()
    {
        Removal.Dispose();
        Probes.Dispose();
    }
}
