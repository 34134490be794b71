using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Finds the mount point of a path on the host, and whether it has data.</summary>
/// <param name="root">What leads to the host's root directory; empty if that is the agent's.</param>
/// <param name="mountTable">The host's mountinfo file.</param>
/// <param name="time">Clock.</param>
internal sealed class HostSources(string root, string mountTable, TimeProvider time)
{
    private const int MaxLinks = 40;
    private const int MaxDirectories = 1000;

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(1);

    private static readonly string[] SharedTypes =
        ["nfs", "nfs4", "cifs", "smb3", "ceph", "fuse.ceph-fuse", "fuse.glusterfs", "gfs2", "ocfs2", "lustre"];

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Task> _hanging = [];

    /// <summary>This machine. An agent's container shares the host's PID namespace.</summary>
    public static HostSources Local { get; } = OwnContainer.ReadId() is null
        ? new("", "/proc/self/mountinfo", TimeProvider.System)
        : new("/proc/1/root", "/proc/1/mountinfo", TimeProvider.System);

    public string MountTable => mountTable;

    /// <summary>As <see cref="Observe"/>, but a network file system that hangs blocks only one thread.</summary>
    /// <exception cref="TaskException">The file system does not answer.</exception>
    public async Task<ObservedSource?> ObserveAsync(string path, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_hanging.GetValueOrDefault(path) is { IsCompleted: false })
            {
                throw NoAnswer(path);
            }

            _hanging.Remove(path);
        }

        var reading = Task.Factory.StartNew(
            () => Observe(path), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        if (await reading.WithinAsync(ReadTimeout, time, cancellationToken))
        {
            return await reading;
        }

        lock (_lock)
        {
            _hanging[path] = reading;
        }

        throw NoAnswer(path);
    }

    /// <summary>Null if the path cannot be read.</summary>
    public ObservedSource? Observe(string path)
    {
        try
        {
            var source = new ObservedSource { Path = Resolve(path) };

            // A disk that is unmounted meanwhile must not lend its files to the directory below it.
            do
            {
                source.MountPoint = MountPointOf(source.Path);
                source.IsMissing = IsMissing(root + source.Path);
                source.IsEmpty = source.IsMissing || !HasFile(root + source.Path);
            }
            while (source.MountPoint != MountPointOf(source.Path));

            Describe(source);
            return source;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>A host's path as this process reaches it, without symbolic links.</summary>
    public string PathOf(string path) => root + Resolve(path);

    /// <summary>Whether a path exists, and is no directory.</summary>
    public bool IsFile(string path) => File.Exists(root + path);

    /// <summary>Creates a directory with the mode that the engine gives to a missing bind source.</summary>
    /// <exception cref="TaskException">That fails.</exception>
    public void Create(string path)
    {
        try
        {
            if (IsMissing(root + path))
            {
                Directory.CreateDirectory(root + path).UnixFileMode = (UnixFileMode)0b111_101_101;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new TaskException($"cannot create {path}: {e.Message}", isTemporary: true, inner: e);
        }
    }

    private static TaskException NoAnswer(string path) =>
        new($"the file system of {path} does not answer", isTemporary: true);

    // Unlike Path.Exists, it fails for a path that cannot be read.
    private static bool IsMissing(string path)
    {
        try
        {
            _ = File.GetAttributes(path);
            return false;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return true;
        }
    }

    private void Describe(ObservedSource source)
    {
        var path = root + source.Path;
        source.IsFile = File.Exists(path);
        source.IsSpecial = source.IsFile && KindOf(path) != FileKind.Regular;
        source.IsShared = SharedTypes.Contains(MountPoints.Locate(source.Path, File.ReadLines(mountTable))?.Type);
        if (LostBindSources.IsClearedAtBoot(source.Path))
        {
            source.BootId = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
        }

        if (Directory.Exists(path))
        {
            BindLineage.Add(source, path);
        }

        // Other machines write to a shared file system unseen.
        source.LastChange = source.IsShared ? long.MaxValue : LastChangeOf(source);
    }

    private static FileKind KindOf(string path)
    {
        using var parent = Entry.OpenRoot(Path.GetDirectoryName(path)!);
        return parent.StatusOf(Path.GetFileName(path))?.Kind ?? FileKind.Regular;
    }

    private long LastChangeOf(ObservedSource source)
    {
        try
        {
            var path = root + source.Path;
            var last = source.IsEmpty ? 0 : FileTrees.LastChangeOf(path, isIgnored: BuiltFiles.In(path));
            if (last > 0 || source.IsEmpty)
            {
                return last;
            }

            // A deletion that is under way may have removed the data, and not yet the pages and logs.
            var age = time.GetUtcNow() - FileTrees.LastRearrangementOf(path);
            return age.Duration() < SettlingTime ? DataMounts.UnsettledFiles : DataMounts.OnlyBuiltFiles;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return long.MaxValue;
        }
    }

    private static bool HasFile(string path)
    {
        if (!Directory.Exists(path))
        {
            return true;
        }

        var entries = new DirectoryInfo(path).EnumerateFileSystemInfos("*", SearchOption.AllDirectories);
        return entries.Where((item, i) => i >= MaxDirectories || item is not DirectoryInfo { LinkTarget: null }).Any();
    }

    // An automount point stays in the table without its disk.
    private string MountPointOf(string path)
    {
        var mounts = File.ReadLines(mountTable).Where(line => !line.Contains(" - autofs ", StringComparison.Ordinal));
        return MountPoints.Within("", mounts)
            .FindLast(point => $"{path}/".StartsWith($"{point}/", StringComparison.Ordinal)) ?? "/";
    }

    // Unlike realpath, it follows a link to a directory that is missing.
    private string Resolve(string path)
    {
        var resolved = "/";
        var links = 0;
        List<string> parts = [.. LocalMounts.Normalize(path).Split('/')];
        while (parts.Count > 0)
        {
            var next = LocalMounts.Normalize($"{resolved}/{parts[0]}");
            parts.RemoveAt(0);
            if (next == "/" || new FileInfo(root + next).LinkTarget is not { } target)
            {
                resolved = next;
                continue;
            }

            if (++links > MaxLinks)
            {
                throw new IOException($"{path} has too many levels of symbolic links");
            }

            parts.InsertRange(0, target.Split('/'));
            resolved = target.StartsWith('/') ? "/" : resolved;
        }

        return resolved;
    }
}
