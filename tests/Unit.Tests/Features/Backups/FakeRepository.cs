using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>Each snapshot is one blob. As in restic, a blob that the index lists is not uploaded again.</summary>
internal sealed class FakeRepository : IRepository, IRepositoryLocks
{
    private readonly List<(BackupSnapshot Snapshot, string Blob)> _snapshots = [];
    private readonly HashSet<string> _index = [];
    private int _uploads;

    public HashSet<string> Lost { get; } = [];

    /// <summary>Only reading them shows it.</summary>
    public HashSet<string> Corrupt { get; } = [];

    public List<string> Unreadable { get; } = [];

    public List<long> Marks { get; } = [];

    /// <summary>The parts that checks have read.</summary>
    public List<DataSubset> Reads { get; } = [];

    public int Repairs { get; private set; }

    public int Prunes { get; private set; }

    public bool IsLocked { get; set; }

    public List<RepositoryLock> Locks { get; } = [];

    public int LockListings { get; private set; }

    /// <summary>What a prune does before it ends.</summary>
    public Func<CancellationToken, Task> BeforePrune { get; set; } = _ => Task.CompletedTask;

    IRepositoryLocks IRepository.Locks => this;

    public List<BackupSnapshot> Snapshots => _snapshots.ConvertAll(entry => entry.Snapshot);

    public int Count => _snapshots.Count;

    public Upload Add(BackupSnapshot snapshot, string blob)
    {
        var id = $"{++_uploads:x8}";
        _snapshots.Add((new BackupSnapshot(snapshot) { Id = id }, blob));
        _index.Add(blob);
        return new Upload(id, 1, 1, 1);
    }

    public bool CanRestore(string id) => _index.Except(Lost).Except(Corrupt).Contains(BlobOf(id));

    public Task<SnapshotList> ListAsync(CancellationToken cancellationToken) => Task.FromResult(
        new SnapshotList(_snapshots.ConvertAll(entry => entry.Snapshot), [])
        {
            UnreadableIds = [.. Unreadable],
            Series = [.. Marks],
        });

    public Task<CheckResult> CheckAsync(DataSubset data, CancellationToken cancellationToken)
    {
        List<string> faulty = [.. Lost];
        if (data != DataSubset.None)
        {
            if (IsLocked)
            {
                throw new ResticException(ResticError.Locked, "restic: repository is already locked");
            }

            Reads.Add(data);
            faulty.AddRange(Corrupt);
        }

        var isClean = faulty.Count + Unreadable.Count == 0 && _snapshots.TrueForAll(s => _index.Contains(s.Blob));
        return Task.FromResult(isClean ? CheckResult.Clean : new CheckResult("a pack is faulty", faulty));
    }

    public Task RepairAsync(CancellationToken cancellationToken)
    {
        _index.ExceptWith(Lost.Concat(Corrupt));
        Lost.Clear();
        Corrupt.Clear();
        return Task.FromResult(Repairs++);
    }

    public Task<IReadOnlyList<string>> FindDamagedAsync(
        IReadOnlyList<string> snapshotIds, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([.. snapshotIds.Where(id => !_index.Contains(BlobOf(id)))]);

    public Task MarkSeriesAsync(long series, CancellationToken cancellationToken)
    {
        Marks.Add(series);
        return Task.CompletedTask;
    }

    public Task ForgetAsync(IReadOnlyList<string> snapshotIds, CancellationToken cancellationToken) =>
        Task.FromResult(_snapshots.RemoveAll(entry => snapshotIds.Contains(entry.Snapshot.Id)));

    public async Task PruneAsync(CancellationToken cancellationToken)
    {
        await BeforePrune(cancellationToken);
        Prunes++;
    }

    public IRepository WithCache(string user) => this;

    public void AddToCache(ReadOnlyMemory<byte> snapshotFile)
    {
    }

    Task<IReadOnlyList<RepositoryLock>> IRepositoryLocks.ListAsync(CancellationToken cancellationToken)
    {
        LockListings++;
        return Task.FromResult<IReadOnlyList<RepositoryLock>>([.. Locks]);
    }

    public Task RemoveAsync(IReadOnlyCollection<RepositoryLock> abandoned, CancellationToken cancellationToken) =>
        Task.FromResult(Locks.RemoveAll(abandoned.Contains));

    public Task CompleteAsync(Upload upload, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task CreateAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task AddKeyAsync(string password, CancellationToken cancellationToken) => throw new NotSupportedException();

    /// <summary>Knows only keep-last.</summary>
    public Task<IReadOnlyList<string>> FindExpiredAsync(
        BackupSnapshot newest, BackupSettings settings, CancellationToken cancellationToken)
    {
        var own = Snapshots.Where(snapshot => snapshot.IsFallback == newest.IsFallback);
        return Task.FromResult<IReadOnlyList<string>>([.. own.SkipLast((int)settings.KeepLast).Select(s => s.Id)]);
    }

    public Task<Upload> UploadAsync(
        string directory,
        BackupSnapshot snapshot,
        bool isLive,
        IReadOnlyList<string> excluded,
        CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<Upload> UploadAsync(
        string file,
        Func<Stream, CancellationToken, Task> write,
        BackupSnapshot snapshot,
        CancellationToken cancellationToken) => throw new NotSupportedException();

    /// <summary>The blob becomes a directory of its name.</summary>
    public Task<string> RestoreAsync(string snapshotId, string directory, CancellationToken cancellationToken) =>
        Task.FromResult(
            Directory.CreateDirectory(Path.Combine(directory, "_data", BlobOf(snapshotId))).Parent!.FullName);

    public Task DumpAsync(
        string snapshotId,
        string file,
        Func<Stream, CancellationToken, Task> read,
        CancellationToken cancellationToken) => throw new NotSupportedException();

    private string BlobOf(string id) => _snapshots.Find(entry => entry.Snapshot.Id == id).Blob;
}
