using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Uploads a spool with a lasting cache, because restic reads the index of every earlier upload.</summary>
internal static class SpoolUpload
{
    /// <returns>The file of the new snapshot, for the leader's cache.</returns>
    public static async Task<ByteString> RunAsync(
        IRepository repository, string directory, BackupSnapshot snapshot, CancellationToken cancellationToken)
    {
        var cached = repository.WithCache("receiver");
        var upload = await cached.UploadAsync(directory, snapshot, isLive: false, [], cancellationToken);
        return ByteString.CopyFrom(upload.SnapshotFile.Span);
    }
}
