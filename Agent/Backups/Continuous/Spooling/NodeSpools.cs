using System.Collections.Concurrent;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Agent.Backups;

/// <summary>The spools of a node. Each is a volume that no prune removes.</summary>
internal sealed class NodeSpools(VolumeAccess volumes)
{
    private readonly ConcurrentDictionary<string, (SpoolDirectory Files, WalSpool Spool)> _open = new();
    private readonly KeyedGate _gate = new();
    private string? _root;

    public async Task<SpoolDirectory> DirectoryAsync(string chainId, CancellationToken cancellationToken) =>
        new(Path.Combine(await RootAsync(cancellationToken), NameOf(chainId), DiskPlace.DataName));

    public Task CreateAsync(string chainId, CancellationToken cancellationToken) =>
        volumes.Engine.CreateUnprunableAsync(NameOf(chainId), cancellationToken);

    public Task DropAsync(string chainId, CancellationToken cancellationToken)
    {
        return _gate.RunAsync(chainId, RemoveAsync, cancellationToken);

        Task RemoveAsync()
        {
            _open.TryRemove(chainId, out _);
            return volumes.Engine.RemoveAsync(NameOf(chainId), cancellationToken);
        }
    }

    /// <summary>Runs one operation at a time on a spool, which need not exist.</summary>
    public async Task<WalReply> UseAsync(
        string chainId, Func<WalSpool, WalReply> operation, CancellationToken cancellationToken)
    {
        var directory = await DirectoryAsync(chainId, cancellationToken);
        var reply = new WalReply();
        await _gate.RunAsync(chainId, () => Task.Run(Use, cancellationToken), cancellationToken);
        reply.RoomBytes = await RoomAsync(cancellationToken);
        return reply;

        void Use()
        {
            if (!_open.TryRemove(chainId, out var open) || !directory.Exists)
            {
                open = (directory, new WalSpool(directory));
            }

            using (open.Files)
            {
                reply = operation(open.Spool);
                reply.SpoolBytes = reply.Span is null ? 0 : directory.Bytes;
            }

            if (directory.Exists)
            {
                _open[chainId] = open;
            }
        }
    }

    /// <summary>Has unused images removed if need be, and fails unless a spool may grow by that much.</summary>
    public async Task MakeRoomAsync(long bytes, CancellationToken cancellationToken)
    {
        await volumes.Disks.MakeRoomAsync(await RootAsync(cancellationToken), DiskUse.Spool, bytes, cancellationToken);
        await RequireRoomAsync(bytes, cancellationToken);
    }

    public async Task RequireRoomAsync(long bytes, CancellationToken cancellationToken)
    {
        var room = await RoomAsync(cancellationToken);
        if (room < bytes)
        {
            throw new BackupException(
                $"its disk is too full for the WAL spool; free at least {((bytes - room) >> 20) + 1} MiB");
        }
    }

    private static string NameOf(string chainId)
    {
        if (chainId.Length == 0 || !chainId.All(char.IsAsciiLetterOrDigit))
        {
            throw new BackupException("the ID of a chain must consist of letters and digits");
        }

        return LocalVolumeAgent.SpoolPrefix + chainId;
    }

    private async Task<long> RoomAsync(CancellationToken cancellationToken) =>
        volumes.Disks.Measure(await RootAsync(cancellationToken)) is { } usage
            ? DiskLimits.AvailableFor(DiskUse.Spool, usage)
            : long.MaxValue;

    private async Task<string> RootAsync(CancellationToken cancellationToken)
    {
        _root ??= VolumeFiles.RealPath((await volumes.Engine.DescribeAsync(cancellationToken)).Root);
        return _root ?? throw new BackupException("swarmd cannot access the engine's volumes");
    }
}
