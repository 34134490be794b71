using System.Security.Cryptography;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;
using SwarmOrleans.Silo.OffsiteBackups;
using Verb = SwarmOrleans.Contracts.WalCommand.Types.Verb;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>A machine other than the leader's, which uploads random bytes with the real restic.</summary>
internal sealed class BucketAgents(DirectoryInfo directory, TimeProvider time) : IWalAgents, IBackupAgents
{
    private const int SegmentBytes = 16 << 20;

    private readonly string _files = directory.CreateSubdirectory("_data").FullName;
    private readonly ResticRepositories _restic =
        new(TimeProvider.System) { CacheRoot = Path.Combine(directory.FullName, "cache") };

    /// <summary>What its spool has.</summary>
    public WalSpan Span { get; private set; } = new();

    /// <summary>Adds bytes to its volume, which is also its spool.</summary>
    public void Write(int bytes)
    {
        File.AppendAllBytes(Path.Combine(_files, $"{Span.End / SegmentBytes}"), RandomNumberGenerator.GetBytes(bytes));
        Span = new WalSpan(Span)
        {
            End = Span.End + (ulong)bytes,
            LastRecord = Span.End,
            Until = time.GetUtcNow().ToTimestamp(),
            Digest = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(32)),
        };
    }

    /// <summary>Begins a spool, or takes it back.</summary>
    public void Reset(string chainId, ulong end) =>
        Span = new WalSpan { ChainId = chainId, End = end, Server = new() { SegmentBytes = SegmentBytes } };

    public async Task<WalReply> RunAsync(string nodeId, WalCommand command, CancellationToken cancellationToken)
    {
        if (command.Verb == Verb.Trim)
        {
            Span = new WalSpan(Span) { Start = command.Position - (command.Position % SegmentBytes) };
        }

        var reply = new WalReply { Span = Span, SpoolBytes = (long)Span.End, RoomBytes = long.MaxValue };
        if (command.Verb == Verb.Upload)
        {
            var repository = Open(command.Access, command.Item, BackupMode.Wal);
            var snapshot = new BackupSnapshot(command.Item.Snapshot) { Wal = Span };
            reply.SnapshotFile = await SpoolUpload.RunAsync(repository, _files, snapshot, cancellationToken);
        }

        return reply;
    }

    public async Task<BackupReply> RunAsync(string nodeId, BackupCommand command, CancellationToken cancellationToken)
    {
        var item = command.Items.Single();
        var repository = Open(command.Access, item, command.Mode);
        if (command.Mode == BackupMode.Base)
        {
            var upload = await repository.UploadAsync(
                BackupNames.DumpFile,
                (output, stop) => output.WriteAsync(RandomNumberGenerator.GetBytes(1 << 20), stop).AsTask(),
                item.Snapshot,
                cancellationToken);
            var wal = new WalSpan(Span) { Start = Span.LastRecord };
            await repository.CompleteAsync(upload with { Wal = wal }, cancellationToken);
        }
        else
        {
            var upload = await repository.UploadAsync(_files, item.Snapshot, isLive: false, [], cancellationToken);
            await repository.CompleteAsync(upload, cancellationToken);
        }

        return new BackupReply { Items = { new BackupReply.Types.Item { Volume = item.Volume } } };
    }

    public Task<BackupReply> RunStagedAsync(
        string nodeId, BackupCommand command, WhileStopped whileStopped, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task RelayAsync(
        string serverNodeId,
        string receiverNodeId,
        WalCommand receive,
        Func<WalProbe, CancellationToken, Task> supervise,
        CancellationToken cancellationToken) => throw new NotSupportedException();

    private IRepository Open(TargetAccess access, BackupItem item, BackupMode mode) =>
        _restic.Open(access, BackupNames.RepositoryOf(item.Volume, mode), item.Password);
}
