using SwarmOrleans.Contracts;

namespace SwarmOrleans.Restic;

/// <summary>Opens the repositories of a target. That does no I/O.</summary>
public interface IRepositories
{
    /// <summary>The repository with a name from <see cref="BackupNames"/>.</summary>
    IRepository Open(TargetAccess access, string name, string password);

    /// <summary>Derives from the operator's password the one that opens one repository, and no other (BAK-4).</summary>
    Task<string> DerivePasswordAsync(string password, string name, CancellationToken cancellationToken);
}

/// <summary>
/// One restic repository. A snapshot counts only once it is completed. Reads take no lock, so they write nothing to
/// the target. Every failure, also of a target that does not answer, is a <see cref="ResticException"/>.
/// </summary>
public interface IRepository
{
    /// <summary>Its locks.</summary>
    IRepositoryLocks Locks { get; }

    /// <summary>
    /// The same repository, for which listings, uploads and <see cref="ForgetAsync"/> keep a cache on this machine.
    /// They still see which files the target has, but not that one of them has become corrupt.
    /// </summary>
    /// <param name="user">Who keeps the cache. All its calls must have the same password.</param>
    IRepository WithCache(string user);

    /// <summary>Adds an <see cref="Upload.SnapshotFile"/> of another machine to the cache, if there is one.</summary>
    void AddToCache(ReadOnlyMemory<byte> snapshotFile);

    /// <summary>Creates it.</summary>
    Task CreateAsync(CancellationToken cancellationToken);

    /// <summary>Lets another password open it too.</summary>
    Task AddKeyAsync(string password, CancellationToken cancellationToken);

    /// <summary>Its snapshots.</summary>
    Task<SnapshotList> ListAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Uploads a directory, which is the only entry of the snapshot. It reads every file, except in the mode WAL: those
    /// files only grow, and their snapshot is complete at once.
    /// </summary>
    /// <param name="directory">An absolute path without symbolic links.</param>
    /// <param name="snapshot">Its time, owner, lineage and mode. With a dump's, these are its other files.</param>
    /// <param name="isLive">Files may vanish meanwhile.</param>
    /// <param name="excluded">Absolute paths to leave out. One that ends with a slash stays, but empty.</param>
    /// <param name="cancellationToken">Ends restic.</param>
    Task<Upload> UploadAsync(
        string directory,
        BackupSnapshot snapshot,
        bool isLive,
        IReadOnlyList<string> excluded,
        CancellationToken cancellationToken);

    /// <summary>Uploads one file. If <paramref name="write"/> fails, there is no snapshot.</summary>
    Task<Upload> UploadAsync(
        string file,
        Func<Stream, CancellationToken, Task> write,
        BackupSnapshot snapshot,
        CancellationToken cancellationToken);

    /// <summary>Marks an upload as complete, which gives its snapshot another ID.</summary>
    Task CompleteAsync(Upload upload, CancellationToken cancellationToken);

    /// <summary>Restores a snapshot into an empty directory, and compares the files with its checksums.</summary>
    /// <returns>The path of the snapshot's only entry.</returns>
    Task<string> RestoreAsync(string snapshotId, string directory, CancellationToken cancellationToken);

    /// <summary>Reads one file. The stream fails, and does not end, if restic cannot deliver all of it.</summary>
    Task DumpAsync(
        string snapshotId,
        string file,
        Func<Stream, CancellationToken, Task> read,
        CancellationToken cancellationToken);

    /// <summary>Removes snapshots. Their data stays until it is pruned.</summary>
    Task ForgetAsync(IReadOnlyList<string> snapshotIds, CancellationToken cancellationToken);

    /// <summary>The complete snapshots of this one's owner, lineage and series that a retention lets go.</summary>
    Task<IReadOnlyList<string>> FindExpiredAsync(
        BackupSnapshot newest, BackupSettings settings, CancellationToken cancellationToken);

    /// <summary>Removes the data that no snapshot uses. Fails while a snapshot is damaged or unreadable.</summary>
    Task PruneAsync(CancellationToken cancellationToken);

    /// <summary>Adds a series to <see cref="SnapshotList.Series"/>, with a snapshot that never expires.</summary>
    Task MarkSeriesAsync(long series, CancellationToken cancellationToken);

    /// <summary>Checks its structure, and reads a part of its data.</summary>
    Task<CheckResult> CheckAsync(DataSubset data, CancellationToken cancellationToken);

    /// <summary>
    /// Reads all data, and makes the index list only what is intact, so that the next backup uploads the rest again.
    /// It removes no snapshot.
    /// </summary>
    Task RepairAsync(CancellationToken cancellationToken);

    /// <summary>Those of the snapshots that use data which the index lacks.</summary>
    Task<IReadOnlyList<string>> FindDamagedAsync(
        IReadOnlyList<string> snapshotIds, CancellationToken cancellationToken);
}

/// <summary>The locks of one repository. Removing one sends no signal to another process (BAK-23).</summary>
public interface IRepositoryLocks
{
    /// <summary>Those that can be read.</summary>
    Task<IReadOnlyList<RepositoryLock>> ListAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Removes some locks, those that have expired, and those that dead processes of this machine have left. One can
    /// stay for as long as a live lock does.
    /// </summary>
    Task RemoveAsync(IReadOnlyCollection<RepositoryLock> abandoned, CancellationToken cancellationToken);
}

/// <summary>A snapshot that is not complete yet.</summary>
/// <param name="SnapshotId">Its ID until it is completed.</param>
/// <param name="Files">Its regular files.</param>
/// <param name="SizeBytes">Their size.</param>
/// <param name="AddedBytes">What the repository did not have, before compression.</param>
public sealed record Upload(string SnapshotId, long Files, long SizeBytes, long AddedBytes)
{
    /// <summary>The files beside a dump, which its completion makes a part of it.</summary>
    public Upload? OtherFiles { get; init; }

    /// <summary>The WAL in a base backup, which is known only at its end.</summary>
    public WalSpan? Wal { get; init; }

    /// <summary>Its encrypted file on the target; empty unless the upload has kept a cache.</summary>
    public ReadOnlyMemory<byte> SnapshotFile { get; init; }
}

/// <summary>The snapshots that swarmd has made. Those that users have made themselves are in neither list.</summary>
/// <param name="Complete">Oldest first.</param>
/// <param name="IncompleteIds">Left by failed or provisional attempts, or by dumps that have expired.</param>
public sealed record SnapshotList(IReadOnlyList<BackupSnapshot> Complete, IReadOnlyList<string> IncompleteIds)
{
    /// <summary>The marks of series, the files beside dumps, and the snapshots of users.</summary>
    public IReadOnlyList<string> OtherIds { get; init; } = [];

    /// <summary>The snapshots whose own file cannot be read, so nothing else is known of them.</summary>
    public IReadOnlyList<string> UnreadableIds { get; init; } = [];

    /// <summary>The series of recovered swarms that have written to the repository, oldest first.</summary>
    public IReadOnlyList<long> Series { get; init; } = [];

    /// <summary>All but the unreadable ones.</summary>
    public IEnumerable<string> Ids => Complete.Select(snapshot => snapshot.Id).Concat(IncompleteIds).Concat(OtherIds);
}

/// <summary>One of so many parts of a repository's data, counted from 1.</summary>
public readonly record struct DataSubset(int Part, int Parts)
{
    /// <summary>No data.</summary>
    public static DataSubset None => default;

    /// <summary>All data.</summary>
    public static DataSubset All => new(1, 1);
}

/// <summary>What a check has found.</summary>
/// <param name="Damage">The first error; empty if there is none.</param>
/// <param name="FaultyPacks">The data files that the index lists, and that are missing or corrupt.</param>
public sealed record CheckResult(string Damage, IReadOnlyList<string> FaultyPacks)
{
    /// <summary>No damage.</summary>
    public static CheckResult Clean { get; } = new("", []);
}
