using System.Collections.Concurrent;
using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Restic;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>The real backup loop and service over a fake target and agent. The loop runs only in a step.</summary>
internal sealed class BackupWorld : SynchronizationContext, IRepositories, IBackupAgents, IClusterUploads
{
    private readonly ConcurrentQueue<Action> _work = new();
    private readonly Dictionary<string, FakeRepository> _repositories = [];
    private readonly TimeProvider _time;
    private Task? _loop;

    public BackupWorld(ISwarmStore store, TimeProvider time)
    {
        var writes = new BackupWrites(store);
        Repositories = new TargetRepositories(this, store);
        var guard = new SeriesGuard(store, Repositories, writes);
        var checker = new RepositoryChecker(store, Repositories, guard, writes, time);
        var runner = new BackupRunner(store, Repositories, this, this, null!, checker, guard, time);
        var loop = new OffsiteBackupLoop(store, runner, checker, guard, time, NullLogger<OffsiteBackupLoop>.Instance);
        _time = time;
        Wal = new FakeWalAgents(this, time);
        var archive = new WalArchive(store, Repositories, guard, Wal, time);
        var receivers = new ReceiverChoice(Repositories, archive, Wal, new RandomIdSource(new Random(1)), time);
        var streams = new WalLoop(store, Wal, receivers, archive, time);
        var replays = new WalRestores(store, Repositories, archive, Wal, time);
        var verifier = new BackupVerifier(store, writes, Repositories, this, replays, time);
        var trials = new BackupTrialLoop(store, verifier, time);
        var locks = new AbandonedLockLoop(store, Repositories, writes, time, NullLogger<AbandonedLockLoop>.Instance);
        Service = new BackupControlService(store, writes, Repositories, verifier, null!, time);
        _work.Enqueue(() => _loop = LoopGroup.RunAsync(
            CancellationToken.None,
            stop => loop.RunAsync(store.Leadership.Term, stop),
            stop => streams.RunAsync(store.Leadership.Term, stop),
            stop => locks.RunAsync(store.Leadership.Term, stop),
            stop => trials.RunAsync(store.Leadership.Term, stop)));
    }

    public BackupControlService Service { get; }

    public FakeWalAgents Wal { get; }

    public TargetRepositories Repositories { get; }

    /// <summary>What the volumes hold.</summary>
    public string Content { get; set; } = "photo";

    /// <summary>What the agent reports besides its items.</summary>
    public BackupReply Reply { get; set; } = new();

    public bool DumpsLoad { get; set; } = true;

    public bool PausesFail { get; set; }

    /// <summary>What the agent finds out about a dump.</summary>
    public DumpContents? Contents { get; set; }

    public long SizeBytes { get; set; } = 200 << 20;

    /// <summary>What a scratch task does before it loads its dump.</summary>
    public Func<CancellationToken, Task> BeforeLoad { get; set; } = _ => Task.CompletedTask;

    public Func<CancellationToken, Task> BeforePause { get; set; } = _ => Task.CompletedTask;

    public FakeRepository At(string path)
    {
        _repositories.TryAdd(path, new FakeRepository());
        return _repositories[path];
    }

    public Task StepAsync()
    {
        var outer = Current;
        SetSynchronizationContext(this);
        while (_work.TryDequeue(out var work))
        {
            work();
        }

        SetSynchronizationContext(outer);
        return _loop is { IsCompleted: true } ? _loop : Task.CompletedTask;
    }

    public override void Post(SendOrPostCallback d, object? state) => _work.Enqueue(() => d(state));

    public IRepository Open(TargetAccess access, string name, string password) => At($"{access.Url}/{name}");

    public Task<string> DerivePasswordAsync(string password, string name, CancellationToken cancellationToken) =>
        Task.FromResult(password + name);

    public Task<Upload> UploadAsync(
        IRepository repository,
        BackupUnit unit,
        StoreView view,
        BackupTarget target,
        BackupSnapshot snapshot,
        CancellationToken cancellationToken) => Task.FromResult(((FakeRepository)repository).Add(snapshot, "state"));

    public async Task<BackupReply> RunAsync(string nodeId, BackupCommand command, CancellationToken cancellationToken)
    {
        if (Reply.Error.Length > 0)
        {
            throw new NodeStreamException(Reply.Error, Reply.IsTransient);
        }

        if (command is { Verb: BackupCommand.Types.Verb.Verify, Command.Length: > 0 })
        {
            await BeforeLoad(cancellationToken);
        }

        if (command.Mode == BackupMode.Pause)
        {
            await BeforePause(cancellationToken);
        }

        if (PausesFail && command.Mode == BackupMode.Pause)
        {
            throw new NodeStreamException("no staging space");
        }

        var item = Assert.Single(command.Items);
        var repository = At($"{command.Access.Url}/{BackupNames.RepositoryOf(item.Volume, item.Snapshot.Mode)}");
        if (command.Verb == BackupCommand.Types.Verb.Backup)
        {
            item.Snapshot.Contents ??= Contents;
            item.Snapshot.Wal?.Until = _time.GetUtcNow().ToTimestamp();
            repository.Add(new BackupSnapshot(item.Snapshot) { SizeBytes = SizeBytes }, Content);
        }
        else if (!repository.CanRestore((item.Snapshot.Replay?.Base ?? item.Snapshot).Id)
            || (command.Command.Length > 0 && !DumpsLoad))
        {
            throw new NodeStreamException("it has failed");
        }

        var result = new BackupReply.Types.Item { Volume = item.Volume };
        return new BackupReply(Reply) { Items = { result } };
    }

    public Task<BackupReply> RunStagedAsync(
        string nodeId, BackupCommand command, WhileStopped whileStopped, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
