using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Daemon.Recovering;

/// <summary>Restores the blobs of the image store.</summary>
internal sealed class ImageRecovery(IRepository repository, string imageDirectory)
{
    private readonly string _blobs = Path.Combine(imageDirectory, "blobs");
    private readonly string _scratch = Path.Combine(imageDirectory, "recovering");

    /// <summary>Restores what belongs to a snapshot of the state.</summary>
    /// <returns>The images that still lack blobs.</returns>
    public async Task<List<StoredImage>> RunAsync(
        List<StoredImage> images, BackupSnapshot state, CancellationToken cancellationToken)
    {
        try
        {
            // An image that was pushed just before the state was backed up is only in the snapshot that follows.
            var snapshots = await ListAsync(cancellationToken);
            BackupSnapshot?[] nearest =
            [
                snapshots.LastOrDefault(snapshot => snapshot.Time <= state.Time),
                snapshots.FirstOrDefault(snapshot => snapshot.Time > state.Time),
                snapshots.Count > 0 ? snapshots[^1] : null,
            ];
            foreach (var snapshot in nearest.OfType<BackupSnapshot>().Distinct())
            {
                if (!images.TrueForAll(IsComplete))
                {
                    await RestoreAsync(snapshot, cancellationToken);
                }
            }
        }
        catch (ResticException e)
        {
            throw new IOException($"cannot restore the images: {e.Message}", e);
        }
        finally
        {
            DeleteScratch();
        }

        return images.FindAll(image => !IsComplete(image));
    }

    private async Task<IReadOnlyList<BackupSnapshot>> ListAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await repository.ListAsync(cancellationToken)).Complete;
        }
        catch (ResticException e) when (e.Error == ResticError.NoRepository)
        {
            // They were never backed up. That must not keep the volumes from being recovered.
            return [];
        }
    }

    private async Task RestoreAsync(BackupSnapshot snapshot, CancellationToken cancellationToken)
    {
        DeleteScratch();
        Directory.CreateDirectory(_scratch);
        Directory.CreateDirectory(_blobs);
        var restored = await repository.RestoreAsync(snapshot.Id, _scratch, cancellationToken);
        foreach (var path in Directory.GetFiles(restored))
        {
            using (var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite))
            {
                file.Flush(flushToDisk: true);
            }

            File.Move(path, Path.Combine(_blobs, Path.GetFileName(path)), overwrite: true);
        }

        DurableFile.FlushDirectory(_blobs);
    }

    private bool IsComplete(StoredImage image) => image.Layers.Append(image.Config).All(IsPresent);

    private bool IsPresent(ImageBlob blob)
    {
        var file = new FileInfo(Path.Combine(_blobs, blob.Digest.Split(':')[^1]));
        return file.Exists && file.Length == blob.Size;
    }

    private void DeleteScratch()
    {
        if (Directory.Exists(_scratch))
        {
            Directory.Delete(_scratch, recursive: true);
        }
    }
}
