namespace SwarmOrleans.Restic;

/// <summary>
/// The cache of one run of restic. Without one it requests every directory by itself. It is empty unless it is a
/// <see cref="LastingCache"/>, which hides damage on the target. A lock tells the caches in use from the others.
/// </summary>
internal sealed class CacheDirectory : IDisposable
{
    private const string LockFile = "in-use";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly TimeSpan MinAbandonedAge = TimeSpan.FromMinutes(1);

    private readonly FileStream _lock;
    private bool _isKept;

    private CacheDirectory(DirectoryInfo directory)
    {
        FullName = directory.FullName;
        _lock = Lock(FullName);
    }

    /// <summary>swarmd's directory for all caches.</summary>
    public static string Root => Environment.GetEnvironmentVariable("CACHE_DIRECTORY")
        ?? Path.Combine("/", Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache/swarmd");

    public string FullName { get; }

    public static CacheDirectory Create(TimeProvider time)
    {
        try
        {
            return CreateIn(Path.Combine(Root, "restic"), time.GetUtcNow());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new CacheDirectory(Directory.CreateTempSubdirectory("swarmd-restic-"));
        }
    }

    public static CacheDirectory CreateIn(string path, DateTimeOffset now)
    {
        var root = CreatePrivate(path);
        foreach (var other in root.GetDirectories())
        {
            if (now.UtcDateTime - other.LastWriteTimeUtc > MinAbandonedAge)
            {
                DeleteUnlessLocked(other.FullName);
            }
        }

        return new CacheDirectory(root.CreateSubdirectory(Path.GetRandomFileName()));
    }

    /// <summary>Locks a directory that stays after the run.</summary>
    /// <exception cref="IOException">Another run has locked it.</exception>
    public static CacheDirectory Keep(string path) => new(CreatePrivate(path)) { _isKept = true };

    public static DirectoryInfo CreatePrivate(string path) =>
        OperatingSystem.IsWindows() ? Directory.CreateDirectory(path) : Directory.CreateDirectory(path, Private);

    /// <summary>Has it deleted at the end of the run.</summary>
    public void Discard() => _isKept = false;

    public void Dispose()
    {
        _lock.Dispose();
        if (!_isKept)
        {
            DeleteUnlessLocked(FullName);
        }
    }

    private static FileStream Lock(string directory) =>
        new(Path.Combine(directory, LockFile), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);

    private static void DeleteUnlessLocked(string directory)
    {
        try
        {
            using var held = Lock(directory);
            Directory.Delete(directory, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It is in use, or a later run deletes it.
        }
    }
}
