namespace SwarmOrleans.Restic;

/// <summary>
/// The cache of one run of restic. Without one it requests every directory by itself, and a lasting one would hide
/// damage on the target. A lock tells the caches in use from those that a crash has left.
/// </summary>
internal sealed class CacheDirectory : IDisposable
{
    private const string LockFile = "in-use";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly TimeSpan MinAbandonedAge = TimeSpan.FromMinutes(1);

    private readonly FileStream _lock;

    private CacheDirectory(DirectoryInfo directory)
    {
        FullName = directory.FullName;
        _lock = Lock(FullName);
    }

    public string FullName { get; }

    public static CacheDirectory Create(TimeProvider time)
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var root = Environment.GetEnvironmentVariable("CACHE_DIRECTORY") ?? Path.Combine("/", home, ".cache/swarmd");
        try
        {
            return CreateIn(Path.Combine(root, "restic"), time.GetUtcNow());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new CacheDirectory(Directory.CreateTempSubdirectory("swarmd-restic-"));
        }
    }

    public static CacheDirectory CreateIn(string path, DateTimeOffset now)
    {
        var root = OperatingSystem.IsWindows()
            ? Directory.CreateDirectory(path)
            : Directory.CreateDirectory(path, Private);
        foreach (var other in root.GetDirectories())
        {
            if (now.UtcDateTime - other.LastWriteTimeUtc > MinAbandonedAge)
            {
                DeleteUnlessLocked(other.FullName);
            }
        }

        return new CacheDirectory(root.CreateSubdirectory(Path.GetRandomFileName()));
    }

    public void Dispose()
    {
        _lock.Dispose();
        DeleteUnlessLocked(FullName);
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
