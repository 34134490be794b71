using System.IO.Pipelines;
using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Silo.Restoring;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Backups;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Silo.ClusterBackups;

/// <summary>Backup and restore over gRPC.</summary>
public sealed class BackupService(ISwarmStore store, ManagerOptions options) : Backups.BackupsBase
{
    /// <inheritdoc />
    public override async Task Backup(BackupRequest request, IServerStreamWriter<BackupPart> responseStream, ServerCallContext context)
    {
        var view = await ViewAsync(request.AllowStale, context.CancellationToken);
        if (view.Cluster is not { } cluster)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "this manager is starting; try again"));
        }

        var unlockKey = ClusterLocking.UnlockKeyOf(cluster)?.Text;
        var usesUnlockKey = request.Passphrase.Length == 0;
        var passphrase = usesUnlockKey ? unlockKey : request.Passphrase;
        if (passphrase is null)
        {
            throw Refused("passphrase: must be given while managers are not auto-locked");
        }

        var pipe = new Pipe();
        var writing = WriteAsync(view, passphrase, usesUnlockKey, pipe.Writer, context.CancellationToken);
        while (true)
        {
            var read = await pipe.Reader.ReadAsync(context.CancellationToken);
            foreach (var segment in read.Buffer)
            {
                await responseStream.WriteAsync(new BackupPart { Content = ByteString.CopyFrom(segment.Span) }, context.CancellationToken);
            }

            pipe.Reader.AdvanceTo(read.Buffer.End);
            if (read.IsCompleted)
            {
                await writing;
                return;
            }
        }
    }

    /// <inheritdoc />
    public override async Task<RestoreResponse> Restore(IAsyncStreamReader<RestorePart> requestStream, ServerCallContext context)
    {
        if (RestoredCluster.Occupant(await ViewAsync(allowStale: false, context.CancellationToken)) is { } occupant)
        {
            throw Refused($"this cluster is not empty: {occupant}; restore into a new one");
        }

        if (!await requestStream.MoveNext(context.CancellationToken))
        {
            throw Refused("no backup was sent");
        }

        var passphrase = requestStream.Current.Passphrase;
        var pipe = new Pipe();
        var receiving = ReceiveAsync(requestStream, pipe.Writer, context.CancellationToken);
        try
        {
            var (header, restored) = await ClusterBackup.ReadAsync(pipe.Reader.AsStream(), passphrase, context.CancellationToken);
            var cluster = restored.Current.Cluster;
            await using (restored)
            {
                await receiving;
                await RestoredCluster.StageAsync(options, restored, context.CancellationToken);
            }

            ProcessRestart.After(context.GetHttpContext());
            var now = options.TimeProvider.GetUtcNow();
            return new RestoreResponse
            {
                Backup = header,
                ValidLogins = { cluster?.Logins?.Logins.Where(l => Caller.Of(l, now) is not null) ?? [] },
                ValidAccessTokens = { AccessTokens.ValidIn(cluster, now) },
            };
        }
        catch (Exception e) when (e is InvalidDataException or UnauthorizedAccessException)
        {
            throw Refused(e.Message);
        }
        finally
        {
            // Discard the rest of the upload.
            await pipe.Reader.CompleteAsync();
        }
    }

    private static async Task ReceiveAsync(IAsyncStreamReader<RestorePart> parts, PipeWriter writer, CancellationToken cancellationToken)
    {
        do
        {
            await writer.WriteAsync(parts.Current.Content.Memory, cancellationToken);
        }
        while (await parts.MoveNext(cancellationToken));
        await writer.CompleteAsync();
    }

    private async Task WriteAsync(StoreView view, string passphrase, bool isUnlockKey, PipeWriter writer, CancellationToken cancellationToken)
    {
        Exception? failure = null;
        try
        {
            await Task.Run(
                () => ClusterBackup.WriteAsync(view, passphrase, isUnlockKey, options.TimeProvider.GetUtcNow(), writer.AsStream(leaveOpen: true), cancellationToken),
                cancellationToken);
        }
#pragma warning disable CA1031 // Whatever it is, it reaches the client through the reader.
        catch (Exception e)
#pragma warning restore CA1031
        {
            failure = e;
        }

        await writer.CompleteAsync(failure);
    }

    private async Task<StoreView> ViewAsync(bool allowStale, CancellationToken cancellationToken)
    {
        try
        {
            return allowStale && store.Leadership is { IsLeader: false, LeaderAddress: null } ? store.Current : await store.ReadAsync(cancellationToken);
        }
        catch (NotLeaderException e)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, $"{e.Message}; use --stale to back up this manager's local state"));
        }
    }

    private static RpcException Refused(string message) => new(new Status(StatusCode.FailedPrecondition, message));
}
