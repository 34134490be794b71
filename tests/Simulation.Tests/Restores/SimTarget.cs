using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Restic;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Restores;

/// <summary>The backup target. A snapshot holds a volume's content, which is a number.</summary>
internal sealed class SimTarget(SimWorld world) : IRepositories, IClusterUploads
{
    private readonly Dictionary<string, Repository> _repositories = [];

    public bool IsFailing { get; set; }

    /// <summary>It can be read, but takes no upload.</summary>
    public bool IsFull { get; set; }

    /// <summary>By snapshot ID.</summary>
    public Dictionary<string, int> Contents { get; } = [];

    public IRepository Open(TargetAccess access, string name, string password)
    {
        _repositories.TryAdd($"{access.Url}/{name}", new Repository(this));
        return _repositories[$"{access.Url}/{name}"];
    }

    /// <summary>The complete ones of the swarm's present target. A change of the list changes the target.</summary>
    public List<BackupSnapshot> SnapshotsIn(string name)
    {
        var access = world.Observer.Current.Find<BackupTarget>(BackupTarget.RowId)?.Access ?? new TargetAccess();
        return ((Repository)Open(access, name, "")).Complete;
    }

    public Task<string> DerivePasswordAsync(string password, string name, CancellationToken cancellationToken) =>
        Task.FromResult(password + name);

    public Task<Upload> UploadAsync(
        IRepository repository,
        BackupUnit unit,
        StoreView view,
        BackupTarget target,
        BackupSnapshot snapshot,
        CancellationToken cancellationToken) => repository.UploadAsync("", snapshot, false, [], cancellationToken);

    public async Task ReachAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(world.Group.Random.Next(20, 300)), world.Time, cancellationToken);
        if (IsFailing)
        {
            throw new ResticException(ResticError.Unreachable, "the target does not answer");
        }
    }

    private string NewId() => world.Ids.NewId();

    private sealed class Repository(SimTarget target) : IRepository, IRepositoryLocks
    {
        private readonly List<BackupSnapshot> _complete = [];
        private readonly List<BackupSnapshot> _incomplete = [];

        public List<BackupSnapshot> Complete => _complete;

        public IRepositoryLocks Locks => this;

        public Task CreateAsync(CancellationToken cancellationToken) => target.ReachAsync(cancellationToken);

        public Task AddKeyAsync(string password, CancellationToken cancellationToken) =>
            target.ReachAsync(cancellationToken);

        public IRepository WithCache(string user) => this;

        public void AddToCache(ReadOnlyMemory<byte> snapshotFile)
        {
        }

        Task<IReadOnlyList<RepositoryLock>> IRepositoryLocks.ListAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<RepositoryLock>>([]);

        public Task RemoveAsync(IReadOnlyCollection<RepositoryLock> abandoned, CancellationToken cancellationToken) =>
            target.ReachAsync(cancellationToken);

        public Task PruneAsync(CancellationToken cancellationToken) => target.ReachAsync(cancellationToken);

        public async Task<SnapshotList> ListAsync(CancellationToken cancellationToken)
        {
            await target.ReachAsync(cancellationToken);
            return new SnapshotList(_complete.ConvertAll(s => s.Clone()), _incomplete.ConvertAll(s => s.Id));
        }

        public async Task<Upload> UploadAsync(
            string directory,
            BackupSnapshot snapshot,
            bool isLive,
            IReadOnlyList<string> excluded,
            CancellationToken cancellationToken)
        {
            await target.ReachAsync(cancellationToken);
            if (target.IsFull)
            {
                throw new ResticException(ResticError.Unreachable, "the backup target is full");
            }

            var time = new Timestamp { Seconds = snapshot.Time.Seconds };
            var list = snapshot.Mode == BackupMode.Wal ? _complete : _incomplete;
            list.Add(new BackupSnapshot(snapshot) { Id = target.NewId(), Time = time, SizeBytes = 1 << 30 });
            return new Upload(list[^1].Id, 1, 1 << 30, 1);
        }

        public async Task CompleteAsync(Upload upload, CancellationToken cancellationToken)
        {
            await target.ReachAsync(cancellationToken);
            _complete.AddRange(_incomplete.Where(snapshot => snapshot.Id == upload.SnapshotId));
            _incomplete.RemoveAll(snapshot => snapshot.Id == upload.SnapshotId);
        }

        public async Task ForgetAsync(IReadOnlyList<string> snapshotIds, CancellationToken cancellationToken)
        {
            await target.ReachAsync(cancellationToken);
            _complete.RemoveAll(snapshot => snapshotIds.Contains(snapshot.Id));
            _incomplete.RemoveAll(snapshot => snapshotIds.Contains(snapshot.Id));
        }

        public async Task<CheckResult> CheckAsync(DataSubset data, CancellationToken cancellationToken)
        {
            await target.ReachAsync(cancellationToken);
            return CheckResult.Clean;
        }

        public Task<IReadOnlyList<string>> FindDamagedAsync(
            IReadOnlyList<string> snapshotIds, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<string>>([]);

        public Task<Upload> UploadAsync(
            string file,
            Func<Stream, CancellationToken, Task> write,
            BackupSnapshot snapshot,
            CancellationToken cancellationToken) => throw Unused();

        public Task<string> RestoreAsync(string snapshotId, string directory, CancellationToken cancellationToken) =>
            throw Unused();

        public Task DumpAsync(
            string snapshotId,
            string file,
            Func<Stream, CancellationToken, Task> read,
            CancellationToken cancellationToken) => throw Unused();

        /// <summary>Knows only keep-last and keep-hourly.</summary>
        public Task<IReadOnlyList<string>> FindExpiredAsync(
            BackupSnapshot newest, BackupSettings settings, CancellationToken cancellationToken)
        {
            var all = Enumerable.Reverse(_complete).ToList();
            var hourly = all.DistinctBy(snapshot => snapshot.Time.Seconds / 3600).Take((int)settings.KeepHourly);
            var expired = all.Skip((int)settings.KeepLast).Except(hourly);
            return Task.FromResult<IReadOnlyList<string>>([.. expired.Select(snapshot => snapshot.Id)]);
        }

        public Task MarkSeriesAsync(long series, CancellationToken cancellationToken) => throw Unused();

        public Task RepairAsync(CancellationToken cancellationToken) => throw Unused();

        private static NotSupportedException Unused() => new("the simulation has no files, damage or recovery");
    }
}
