using System.Net;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using SwarmOrleans.Raft.Engine;
using SwarmOrleans.Raft.Snapshots;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Raft;

/// <summary>The log of a manager that begins with a given state instead of an empty one.</summary>
public static class SeededLog
{
    private const long FirstTerm = 1;

    /// <summary>Makes the directory, with a snapshot of the state and this manager as the only member. Start the log with <see cref="RaftLogOptions.ForceNewGroup"/>.</summary>
    public static async Task CreateAsync(string directory, IPEndPoint self, ILogSnapshot state, CancellationToken cancellationToken)
    {
        var paths = new LogPaths(directory);
        Directory.CreateDirectory(paths.Log);
        var files = new SnapshotFiles(paths.Snapshots);
        files.SetCurrent(await files.WriteAsync(state, state.Index, FirstTerm, cancellationToken));
        using var members = new MemberStorage(paths.Members);
        IClusterConfigurationStorage<EndPoint> storage = members;
        var configuration = await storage.LoadConfigurationAsync(cancellationToken);
        await storage.SaveConfigurationAsync(configuration.Add(self), state.Index, cancellationToken);
    }

    /// <summary>Reads the state back from a directory that no manager has started with yet.</summary>
    /// <exception cref="InvalidDataException">The snapshot is missing or damaged.</exception>
    public static async Task<SwarmStore> ReadAsync(string directory, Keyring keyring, CancellationToken cancellationToken)
    {
        var files = new SnapshotFiles(new LogPaths(directory).Snapshots);
        var snapshot = files.LoadCurrent() ?? throw new InvalidDataException($"{directory} has no snapshot");
        var store = new SwarmStore(new SwarmStoreOptions { ManagerId = "", BootId = "", Keyring = keyring });
        await using var stream = files.Open(snapshot.Index, snapshot.Term);
        store.Install(await store.PrepareAsync(snapshot.Index, stream, cancellationToken));
        return store;
    }
}
