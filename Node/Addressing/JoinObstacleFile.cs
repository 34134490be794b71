using SwarmOrleans.Security;

namespace SwarmOrleans.Daemon.Addressing;

/// <summary>Tells <c>swarmd join</c> why the service's manager cannot join the Raft group.</summary>
internal sealed class JoinObstacleFile(string stateDirectory)
{
    private readonly string _path = Path.Combine(stateDirectory, "join-obstacle.json");

    public void Save(string reason) => HintFile.TrySave(_path, reason, AddressJson.Strict.String);

    public void Delete() => File.Delete(_path);

    /// <exception cref="IOException">The service has noted an obstacle.</exception>
    public void ThrowIfPresent()
    {
        if (HintFile.Load(_path, AddressJson.Strict.String) is { } reason)
        {
            throw new IOException($"this node is in the cluster, but not yet a manager, and keeps trying: {reason}");
        }
    }
}
