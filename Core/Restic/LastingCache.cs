using System.Security.Cryptography;
using System.Text;

namespace SwarmOrleans.Restic;

/// <summary>
/// A cache that one user of a repository keeps between runs of restic (BAK-106). It only saves downloads, so a disk
/// that fails here fails no run.
/// </summary>
/// <param name="root">The directory of all caches.</param>
/// <param name="name">Tells it from the others.</param>
/// <param name="time">The clock.</param>
internal sealed class LastingCache(string root, string name, TimeProvider time)
{
    /// <summary>A larger one is deleted.</summary>
    public const long MaxBytes = 512 << 20;

    private const string Folder = "restic-kept";
    private const string KeyFile = "key";
    private const int IdLength = 64;
    private const int MaxSnapshotBytes = 64 << 10;

    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromDays(1);

    // restic before 0.17 keeps the snapshots that another machine has removed.
    private static readonly TimeSpan MaxFileAge = TimeSpan.FromDays(7);

    private readonly string _path = Path.Combine(root, Folder, IdOf(Encoding.UTF8.GetBytes(name)));

    public bool Exists => Directory.Exists(_path);

    /// <summary>The key that the user's password opens; empty if it is unknown.</summary>
    public string KeyId
    {
        get
        {
            var id = "";
            Try(() => id = File.ReadAllText(Path.Combine(_path, KeyFile)));
            return id.All(char.IsAsciiHexDigit) ? id : "";
        }

        set => Try(() => File.WriteAllText(Path.Combine(_path, KeyFile), value));
    }

    /// <summary>Deletes the caches that are unused or too large, and the old files of the others.</summary>
    public static void CleanUp(string root, DateTimeOffset now) => Try(() =>
    {
        foreach (var directory in new DirectoryInfo(Path.Combine(root, Folder)).GetDirectories())
        {
            Try(() => Shrink(directory, now));
        }
    });

    /// <summary>Null if another run is using it, or it cannot be created.</summary>
    public CacheDirectory? TryUse()
    {
        CacheDirectory? used = null;
        Try(() =>
        {
            used = CacheDirectory.Keep(_path);
            Directory.SetLastWriteTimeUtc(_path, time.GetUtcNow().UtcDateTime);
        });
        return used;
    }

    /// <summary>The encrypted file of a snapshot, whose ID may be shortened; empty if it is not here.</summary>
    public byte[] ReadSnapshot(string id)
    {
        byte[] content = [];
        Try(() =>
        {
            if (RepositoryFolder() is { } folder && Directory.GetFiles(FolderOf(folder, id), $"{id}*") is [var file])
            {
                content = File.ReadAllBytes(file);
            }
        });
        return content;
    }

    /// <summary>Any content is safe: its name is its hash, and restic reads only what the target lists.</summary>
    public void AddSnapshot(ReadOnlyMemory<byte> content)
    {
        if (content.Length is 0 or > MaxSnapshotBytes || !Exists)
        {
            return;
        }

        using var used = TryUse();
        if (used is null)
        {
            return;
        }

        var id = IdOf(content.Span);
        Try(() =>
        {
            if (RepositoryFolder() is { } folder)
            {
                var directory = Directory.CreateDirectory(FolderOf(folder, id));
                File.WriteAllBytes(Path.Combine(directory.FullName, id), content.Span);
            }
        });
    }

    private static string IdOf(ReadOnlySpan<byte> content) => Convert.ToHexStringLower(SHA256.HashData(content));

    private static string FolderOf(string repository, string id) => Path.Combine(repository, "snapshots", id[..2]);

    private static void Shrink(DirectoryInfo directory, DateTimeOffset now)
    {
        var isUnused = (now.UtcDateTime - directory.LastWriteTimeUtc).Duration() > MaxIdleTime;
        using var used = CacheDirectory.Keep(directory.FullName);
        var files = directory.GetFiles("*", SearchOption.AllDirectories);
        if (isUnused || files.Sum(file => file.Length) > MaxBytes)
        {
            used.Discard();
            return;
        }

        foreach (var file in files.Where(file => file.Name is KeyFile or { Length: IdLength }))
        {
            if (now.UtcDateTime - file.LastWriteTimeUtc > MaxFileAge)
            {
                file.Delete();
            }
        }
    }

    private static void Try(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // restic downloads what the cache lacks.
        }
    }

    // restic names it by the repository's ID and touches it in each run. A repository that is created again has two.
    private string? RepositoryFolder() => Directory.GetDirectories(_path).MaxBy(Directory.GetLastWriteTimeUtc);
}
