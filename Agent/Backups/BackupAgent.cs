using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;
using Verb = SwarmOrleans.Contracts.BackupCommand.Types.Verb;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Backs up, verifies and restores the node's volumes, while a manager keeps a stream open.</summary>
public sealed class BackupAgent : IAsyncDisposable
{
    private readonly KeyedGate _backups = new();
    private readonly VolumeAccess _volumes;
    private readonly IRepositories _repositories;
    private readonly ContainerPauser _pauser;
    private readonly TaskCommands _commands;
    private readonly VolumeUploader _uploader;
    private readonly VolumeDownloader _downloader;
    private readonly RestoreAgent _restores;
    private readonly ScratchLoader _scratch;
    private readonly WalAgent _wal;

    internal BackupAgent(
        VolumeAccess volumes,
        IBackupContainers containers,
        ContainerPauser pauser,
        ScratchContainers scratch,
        LoadingVolumes loading,
        ServerContainers servers,
        WalAgent wal,
        IRepositories repositories,
        TimeProvider time)
    {
        _volumes = volumes;
        _repositories = repositories;
        _pauser = pauser;
        _wal = wal;
        _commands = new TaskCommands(containers, time);
        var pausedCopy = new PausedCopy(volumes.Engine, volumes.Disks, containers, pauser, time);
        var bases = new BaseUploader(new ServerSessions(containers, time), time);
        var dumps = new DumpUploader(volumes, pausedCopy, _commands, bases);
        var redis = new RedisSaves(containers, time);
        _uploader = new VolumeUploader(volumes, repositories, containers, pausedCopy, dumps, redis, time);
        _downloader = new VolumeDownloader(volumes) { Tools = wal.Tools };
        _restores = new RestoreAgent(volumes, _downloader, _commands, repositories)
        {
            Loading = loading,
            Upgrades = new UpgradeAgent(volumes, containers, servers, _commands),
            Accounts = new OwnAccounts(volumes, servers),
        };
        _scratch = new ScratchLoader(volumes, _downloader, scratch, _commands);
    }

    /// <summary>The handler of <see cref="BackupNames.Protocol"/>.</summary>
    public async Task ServeAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        var command = await stream.ReceiveAsync<BackupCommand>(cancellationToken);
        var reply = new BackupReply();
        if (command.Stages)
        {
            var exchange = new StagedExchange(stream);
            await exchange.RunAsync(
                stop => WorkAndReplyAsync(stream, reply, inner => RunAsync(command, reply, exchange, inner), stop),
                cancellationToken);
        }
        else
        {
            await AnswerAsync(stream, reply, stop => RunAsync(command, reply, null, stop), cancellationToken);
        }
    }

    /// <summary>The handler of <see cref="BackupNames.RestoreProtocol"/>.</summary>
    public Task ServeRestoreAsync(NodeStream stream, CancellationToken cancellationToken) =>
        _restores.ServeAsync(stream, cancellationToken);

    /// <summary>The handler of <see cref="StreamNames.Wal"/>.</summary>
    public Task ServeWalAsync(NodeStream stream, CancellationToken cancellationToken) =>
        _wal.ServeAsync(stream, cancellationToken);

    /// <inheritdoc />
    public ValueTask DisposeAsync() => _pauser.DisposeAsync();

    private static bool IsValid(BackupCommand command)
    {
        var names = command.Items.Select(item => item.Volume).ToHashSet();
        var hasVolumes = command.Verb == Verb.Backup ? names.Count > 0 : names.Count == 1;
        return command.Access is not null && hasVolumes && names.Count == command.Items.Count
            && command.Items.All(item => IsSource(item) && item.Snapshot is not null);

        bool IsSource(BackupItem item)
        {
            var mayBePath = command.Verb == Verb.Verify || (command.Verb == Verb.Backup && item.Bind is not null);
            return LocalMounts.IsVolumeName(item.Volume) || (mayBePath && BindSites.IsPath(item.Volume));
        }
    }

    // The manager's answer is awaited from the start, so a stream that closes cancels the work.
    private static Task<CopyIdentity> AnswerAsync(
        NodeStream stream,
        BackupReply reply,
        Func<CancellationToken, Task> work,
        CancellationToken cancellationToken) =>
        stream.RequestAsync<CopyIdentity>(stop => WorkAndReplyAsync(stream, reply, work, stop), cancellationToken);

    private static async Task WorkAndReplyAsync(
        NodeStream stream, BackupReply reply, Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        try
        {
            await work(cancellationToken);
        }
        catch (Exception e) when (BackupException.IsExpected(e) && !cancellationToken.IsCancellationRequested)
        {
            reply.Error = e.Message;
            reply.IsTransient = BackupException.MayPass(e);
            foreach (var item in reply.Items.Where(item => item.Error.Length == 0))
            {
                item.Error = e.Message;
            }
        }

        await stream.SendAsync(reply, cancellationToken);
    }

    private Task RunAsync(
        BackupCommand command, BackupReply reply, StagedExchange? exchange, CancellationToken cancellationToken)
    {
        if (command.Verb == Verb.Check)
        {
            return _scratch.CheckAsync(command, reply, cancellationToken);
        }

        if (!IsValid(command))
        {
            throw new BackupException("invalid backup command: it needs a target, and volumes with snapshots");
        }

        return command.Verb switch
        {
            Verb.Backup => _backups.RunAsync(
                "", () => _uploader.RunAsync(command, reply, exchange, cancellationToken), cancellationToken),
            Verb.Verify => VerifyAsync(command, reply, cancellationToken),
            _ => throw new BackupException($"invalid backup command {command.Verb}"),
        };
    }

    private async Task VerifyAsync(BackupCommand command, BackupReply reply, CancellationToken cancellationToken)
    {
        if (command.IsTrial)
        {
            var (root, _) = await _volumes.Engine.DescribeAsync(cancellationToken);
            SpareResources.RequireDisk(_volumes.Disks, root, command.Items[0].Snapshot);
        }

        var isReplay = command.Items[0].Snapshot.Replay is not null;
        if (command.IsTrial && isReplay)
        {
            var memory = await File.ReadAllLinesAsync("/proc/meminfo", cancellationToken);
            SpareResources.RequireMemory(memory, WalReplayer.MemoryBytes);
        }

        if (command.Command.Length > 0 && !isReplay)
        {
            await _scratch.RunAsync(command, reply, RepositoryOf(command), cancellationToken);
        }
        else
        {
            await _downloader.VerifyAsync(command, RepositoryOf(command), cancellationToken);
        }
    }

    private IRepository RepositoryOf(BackupCommand command) => _repositories.Open(
        command.Access,
        BackupNames.RepositoryOf(command.Items[0].Volume, command.Items[0].Snapshot.Mode),
        command.Items[0].Password);
}
