using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Tells a manager whether this node has a client's project directory.</summary>
public static class ProjectDirectoryHandler
{
    /// <summary>Answers one request. An agent in a container shares the host's PID namespace, and sees the host's files through process 1.</summary>
    public static async Task ServeAsync(
        NodeStream stream, Func<CancellationToken, Task<bool>>? isInContainer, CancellationToken cancellationToken)
    {
        var request = await stream.ReceiveAsync<LocateDirectoryRequest>(cancellationToken);
        var root = isInContainer is not null && await isInContainer(cancellationToken) ? "/proc/1/root" : "";
        await stream.SendAsync(DirectoryProbe.Check(request, root), cancellationToken);
    }
}
