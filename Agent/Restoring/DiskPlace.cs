using Google.Protobuf;
using SwarmOrleans.Agent.LocalVolumes;
using SwarmOrleans.Agent.OffsiteBackups;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Restoring;

/// <summary>
/// A place on a disk. A directory on the same file system holds the other content, the journal and the download.
/// </summary>
internal abstract class DiskPlace(string content, string directory) : ISwapPlace
{
    public const string DataName = "_data";
    public const string DownloadName = "download";
    public const string JournalName = "swarmorleans-swap";

    public abstract string Aside { get; }

    public string DownloadDirectory => Path.Combine(directory, DownloadName);

    public ulong? ContentInode => VolumeFiles.InodeOf(content);

    public ulong? AsideInode => VolumeFiles.InodeOf(AsideContent);

    public bool HasAsideData => HasData(AsideContent);

    public SwapJournal? Journal
    {
        get => File.Exists(JournalFile) ? SwapJournal.Parser.ParseFrom(File.ReadAllBytes(JournalFile)) : null;
        set => DurableFile.Replace(JournalFile, value!.ToByteArray(), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    public abstract CopyIdentity? Identity { get; set; }

    protected string Content => content;

    protected string AsideDirectory => directory;

    protected string AsideContent => Path.Combine(directory, DataName);

    private string JournalFile => Path.Combine(directory, JournalName);

    /// <summary>Creates the directory beside the content, if it is missing.</summary>
    public abstract Task CreateAsideAsync(CancellationToken cancellationToken);

    /// <summary>Moves a synced file or directory beside the content, in the place of an earlier attempt's.</summary>
    public virtual async Task PutAsideAsync(string staged, CancellationToken cancellationToken)
    {
        await VolumeFiles.RemoveAsync(AsideContent, cancellationToken);
        VolumeFiles.Exchange(staged, AsideContent);
    }

    /// <summary>Creates an empty directory that the tasks may write to as they do to the content.</summary>
    public string CreateEmptyLike(string path, BackupSnapshot dump)
    {
        // The engine recreates a deleted directory as root's, so an empty one says less than the backup.
        var followsContent = HasData(content) || dump.Ownership.Length == 0;
        Directory.CreateDirectory(path);
        DirectoryOwnership.Apply(path, followsContent ? DirectoryOwnership.Of(content) : dump.Ownership);
        return path;
    }

    /// <summary>Lets an empty directory stand for a former content that was missing, as the engine does.</summary>
    public void CompleteAside()
    {
        if (AsideInode is null && Journal is { IsNew: true })
        {
            Directory.CreateDirectory(AsideContent);
        }
    }

    public abstract Task RequireUnusedAsync(CancellationToken cancellationToken);

    public abstract Task RequireReplaceableAsync(CancellationToken cancellationToken);

    public virtual Task ExchangeAsync(CancellationToken cancellationToken)
    {
        VolumeFiles.Exchange(AsideContent, content);
        return Task.CompletedTask;
    }

    public abstract Task ClearAsync(CancellationToken cancellationToken);

    public abstract Task RemoveIfEmptyAsync(CancellationToken cancellationToken);

    public abstract Task RemoveAsideAsync(CancellationToken cancellationToken);

    protected static bool HasData(string path) =>
        Directory.Exists(path) ? VolumeFiles.HasData(path) : File.Exists(path);
}
