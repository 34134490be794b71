namespace SwarmOrleans.Proxy;

/// <summary>Where the proxy records its requests.</summary>
internal interface IAccessLog
{
    /// <summary>Runs on the threads that poll the sockets, so it must never block. Thread-safe.</summary>
    void Write(in AccessEntry entry);
}
