using System.Net;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using SwarmOrleans.Raft.Engine;
using SwarmOrleans.Raft.Snapshots;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Raft;

/// <summary>The log of a manager that begins with a given state instead of an empty one.</summary>
public static class SeededLog
{
    private const long FirstTerm = 1;

    /// <summary>Makes the directory, with a snapshot of the state and this manager as the only member. Start the log with <see cref="RaftLogOptions.ForceNewGroup"/>.</summary>
    public static async Task CreateAsync(string directory, IPEndPoint self, ILogSnapshot state, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(state);
        var paths = new LogPaths(directory);
        Directory.CreateDirectory(paths.Log);
        var files = new SnapshotFiles(paths.Snapshots);
        files.SetCurrent(await files.WriteAsync(state, state.Index, FirstTerm, cancellationToken));
        using var members = new MemberStorage(paths.Members);
        IClusterConfigurationStorage<EndPoint> storage = members;
        var configuration = await storage.LoadConfigurationAsync(cancellationToken);
        await storage.SaveConfigurationAsync(configuration.Add(self), state.Index, cancellationToken);
    }
}
