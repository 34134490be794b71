using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Images;

/// <summary>Keeps a manager's blobs in step with the recorded images: copies missing ones, deletes unused ones, and verifies all once a day.</summary>
internal sealed partial class ImageUpkeep(ISwarmStore store, BlobReplica replica, TimeProvider time, ILogger<ImageUpkeep> logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PruneInterval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan ScrubInterval = TimeSpan.FromDays(1);

    private readonly ILogger _logger = logger;
    private readonly AsyncSignal _changed = new();
    private long _prunedAt = time.GetTimestamp();
    private string? _lastError;

    public Task RunAsync(CancellationToken cancellationToken) => LoopGroup.RunAsync(cancellationToken, WatchAsync, KeepAsync, ScrubAsync);

    /// <summary>False if something is left to retry.</summary>
    public async Task<bool> StepAsync(CancellationToken cancellationToken)
    {
        var error = await TryAsync(() => SweepAsync(cancellationToken), cancellationToken);
        foreach (var blob in store.Current.All<StoredImage>().OrderByDescending(image => image.PushedAt).SelectMany(image => image.Blobs).DistinctBy(blob => blob.Digest))
        {
            error = await TryAsync(() => replica.FetchAsync([blob], cancellationToken), cancellationToken) ?? error;
        }

        if (store.Leadership.IsLeader && store.Current.Count<StoredImage>() > 0 && time.GetElapsedTime(_prunedAt) >= PruneInterval)
        {
            _prunedAt = time.GetTimestamp();
            error = await TryAsync(() => PruneAsync(cancellationToken), cancellationToken) ?? error;
        }

        if (error is not null && error != _lastError)
        {
            LogBehind(error);
        }

        return (_lastError = error) is null;
    }

    // No failure here may stop the manager.
    private static async Task<string?> TryAsync(Func<Task> step, CancellationToken cancellationToken)
    {
        try
        {
            await step();
            return null;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            return e.Message;
        }
    }

    private static HashSet<string> ReferencedIn(StoreView view) => [.. view.All<StoredImage>().SelectMany(image => image.Blobs).Select(blob => blob.Digest)];

    private Task WatchAsync(CancellationToken cancellationToken) => store.FollowAsync(
        _ => _changed.Set(),
        batch =>
        {
            if (batch.Changes.Any(change => change.Kind == ObjectKind.StoredImage))
            {
                _changed.Set();
            }
        },
        cancellationToken);

    private async Task KeepAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _changed.WaitAsync(await StepAsync(cancellationToken) ? Interval : RetryInterval, time, cancellationToken);
        }
    }

    private async Task ScrubAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await time.DelayAsync(ScrubInterval, cancellationToken);
            foreach (var blob in store.Current.All<StoredImage>().SelectMany(image => image.Blobs).DistinctBy(blob => blob.Digest))
            {
                if (await TryAsync(() => replica.VerifyAsync(blob, cancellationToken), cancellationToken) is { } error)
                {
                    LogBehind(error);
                }
            }
        }
    }

    private async Task SweepAsync(CancellationToken cancellationToken)
    {
        replica.Verified.RemoveExpired();
        replica.DeleteUploadsIdleFor(ImageCatalog.GracePeriod);
        var files = replica.Directory.List().ToDictionary(blob => blob.Digest, StringComparer.Ordinal);
        if (replica.Leases.Sweep(files.Keys.ToHashSet(), ReferencedIn(store.Current)) is not { Count: > 0 } unused)
        {
            return;
        }

        // A replica that is behind must not delete the blobs of an image that it has not seen.
        foreach (var digest in unused.Except(ReferencedIn(await store.ViewAsync(cancellationToken))))
        {
            await replica.Gate.RunAsync(digest, () =>
            {
                if (!replica.Leases.IsLeased(digest))
                {
                    replica.Directory.Delete(files[digest]);
                }

                return Task.CompletedTask;
            }, cancellationToken);
        }
    }

    private async Task PruneAsync(CancellationToken cancellationToken)
    {
        foreach (var image in (await new ImageCatalog(store, time).PruneAsync(all: false, ImageCatalog.GracePeriod, cancellationToken)).Removed)
        {
            LogPruned(image);
        }
    }

    [LoggerMessage(5271, LogLevel.Warning, "cannot bring this manager's images up to date: {Reason}")]
    private partial void LogBehind(string reason);

    [LoggerMessage(5272, LogLevel.Information, "removed image {Image}, which has no tag and is not in use")]
    private partial void LogPruned(string image);
}
