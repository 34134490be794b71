using System.Buffers;
using SwarmOrleans.Raft.Engine;
using SwarmOrleans.Raft.Journaling;
using SwarmOrleans.Raft.Snapshots;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Raft;

/// <summary>The log of a manager that does not run, for reading: nothing on the disk is changed.</summary>
public sealed class StoppedLog
{
    private readonly SnapshotFiles _files;
    private readonly SnapshotDescriptor? _snapshot;

    private StoppedLog(SnapshotFiles files, SnapshotDescriptor? snapshot, IReadOnlyList<StoppedLogEntry> entries) =>
        (_files, _snapshot, Entries) = (files, snapshot, entries);

    /// <summary>Index of the last entry that the snapshot contains; 0 when there is no snapshot.</summary>
    public long SnapshotIndex => _snapshot?.Index ?? 0;

    /// <summary>The entries after the snapshot that hold something for the replica. The last ones need not be committed.</summary>
    public IReadOnlyList<StoppedLogEntry> Entries { get; }

    /// <summary>Reads a log directory.</summary>
    /// <exception cref="LogCorruptException">A file is damaged.</exception>
    /// <exception cref="DirectoryNotFoundException">There is no log.</exception>
    public static StoppedLog Open(string directory)
    {
        if (!RaftLog.Exists(directory))
        {
            throw new DirectoryNotFoundException($"{directory} has no Raft log: the node was never a manager");
        }

        var paths = new LogPaths(directory);
        var files = new SnapshotFiles(paths.Snapshots);
        var snapshot = files.LoadCurrent();
        var reader = new JournalReader(paths.Journal, snapshot?.Index ?? 0, snapshot?.Term ?? 0, new LogGuard(paths.Guard).CommittedIndex, isReadOnly: true);
        return new StoppedLog(files, snapshot, [.. Join(reader.Read())]);
    }

    /// <summary>The state in the snapshot, empty without one.</summary>
    /// <exception cref="InvalidDataException">The snapshot is damaged.</exception>
    /// <exception cref="UnknownKeyException">The keyring lacks its key.</exception>
    public async Task<SwarmStore> LoadSnapshotAsync(Keyring keyring, CancellationToken cancellationToken)
    {
        var store = new SwarmStore(new SwarmStoreOptions { ManagerId = "", BootId = "", Keyring = keyring });
        if (_snapshot is not null)
        {
            await using var stream = _files.Open(_snapshot.Index, _snapshot.Term);
            store.Install(await store.PrepareAsync(_snapshot.Index, stream, cancellationToken));
        }

        return store;
    }

    private static IEnumerable<StoppedLogEntry> Join(List<JournalEntry> entries)
    {
        var window = new EntryWindow(entries is [var first, ..] ? first.Index - 1 : 0, 0, entries);
        var last = window.LastIndex;
        for (var index = last - entries.Count + 1; index <= last;)
        {
            var parts = window.At(index, last);
            var (end, content) = (parts[^1], EntryParts.Join(parts));
            if (!end.IsConfiguration && !content.IsEmpty)
            {
                yield return new StoppedLogEntry(
                    end.Index, end.Term + LeadershipTracker.FirstTerm, content.IsSingleSegment ? content.First : content.ToArray());
            }

            index = end.Index + 1;
        }
    }
}

/// <summary>One entry, encrypted.</summary>
/// <param name="Index">Its place in the log.</param>
/// <param name="Term">Term of the leader that wrote it.</param>
/// <param name="Payload">Its content.</param>
public sealed record StoppedLogEntry(long Index, long Term, ReadOnlyMemory<byte> Payload);
