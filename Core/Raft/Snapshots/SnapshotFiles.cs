using System.Globalization;
using System.Security.Cryptography;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Raft.Snapshots;

/// <summary>A member's snapshot files: <c>INDEX-TERM.snap</c>, written by atomic rename, and <c>current</c>, the descriptor of the one in use.</summary>
internal sealed class SnapshotFiles
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _directory;

    public SnapshotFiles(string directory)
    {
        _directory = directory;
        Directory.CreateDirectory(directory);

        // What a crash cut short; a download goes on where it was.
        foreach (var file in Directory.EnumerateFiles(directory).Where(f => Path.GetExtension(f) is ".part" or ".new"))
        {
            File.Delete(file);
        }
    }

    private string CurrentFile => Path.Combine(_directory, "current");

    /// <summary>The descriptor of the snapshot in use; null when there is none.</summary>
    /// <exception cref="LogCorruptException">It cannot be read, or its file is missing or has another length.</exception>
    public SnapshotDescriptor? LoadCurrent()
    {
        if (!File.Exists(CurrentFile))
        {
            return null;
        }

        SnapshotDescriptor descriptor;
        try
        {
            descriptor = SnapshotDescriptor.Parse(File.ReadAllBytes(CurrentFile));
        }
        catch (Exception e) when (e is System.Text.Json.JsonException or InvalidDataException)
        {
            throw new LogCorruptException(CurrentFile, 0, "not a snapshot descriptor", e);
        }

        var file = PathOf(descriptor.Index, descriptor.Term);
        return Has(descriptor) ? descriptor : throw new LogCorruptException(file, -1, $"the snapshot is missing or its size is not {descriptor.Length} bytes");
    }

    public bool Has(SnapshotDescriptor descriptor)
    {
        var file = new FileInfo(PathOf(descriptor.Index, descriptor.Term));
        return file.Exists && file.Length == descriptor.Length;
    }

    public FileStream Open(long index, long term) =>
        new(PathOf(index, term), FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete, 1 << 16, FileOptions.SequentialScan);

    /// <summary>Writes a captured state to a file and onto stable storage.</summary>
    public async Task<SnapshotDescriptor> WriteAsync(ILogSnapshot snapshot, long index, long term, CancellationToken cancellationToken)
    {
        var partial = PathOf(index, term) + ".part";
        try
        {
            await using var stream = new SnapshotStream(partial);
            await snapshot.WriteAsync(stream, cancellationToken);
            var hash = stream.Complete();
            File.Move(partial, PathOf(index, term), overwrite: true);
            return new SnapshotDescriptor(index, term, stream.Length, hash);
        }
        catch
        {
            // On a full disk it is in the way of everything else.
            File.Delete(partial);
            throw;
        }
    }

    /// <summary>Completes a download that <paramref name="pull"/> continues from the offset it is given.</summary>
    /// <exception cref="InvalidDataException">What was received is not what the descriptor says.</exception>
    public async Task ReceiveAsync(
        SnapshotDescriptor descriptor, Func<long, Stream, CancellationToken, Task> pull, CancellationToken cancellationToken)
    {
        var partial = PathOf(descriptor.Index, descriptor.Term) + ".pull";
        await using (var stream = new FileStream(partial, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, 1 << 16))
        {
            stream.Seek(0, SeekOrigin.End);
            await pull(stream.Position, stream, cancellationToken);
            stream.Flush(flushToDisk: true);
        }

        if (new FileInfo(partial).Length != descriptor.Length || await HashAsync(partial, cancellationToken) != descriptor.Sha256)
        {
            File.Delete(partial);
            throw new InvalidDataException($"the snapshot of entry {descriptor.Index} arrived damaged");
        }

        File.Move(partial, PathOf(descriptor.Index, descriptor.Term), overwrite: true);
    }

    /// <summary>Makes the snapshot the one that the next start loads.</summary>
    public void SetCurrent(SnapshotDescriptor descriptor)
    {
        // Entries that the snapshot contains are deleted next: both names must be on the disk by then.
        DurableFile.Replace(CurrentFile, descriptor.ToBytes(), OwnerOnly);
    }

    /// <summary>
    /// Deletes what is older than <paramref name="current"/>, and downloads of it that were given up. A file that is being sent stays readable until it is closed.
    /// </summary>
    public void DeleteOlder(SnapshotDescriptor current)
    {
        var keep = PathOf(current.Index, current.Term);
        foreach (var file in Directory.EnumerateFiles(_directory, "*.snap").Where(f => f != keep && IndexOf(f) <= current.Index)
            .Concat(Directory.EnumerateFiles(_directory, "*.pull").Where(f => IndexOf(f) <= current.Index)))
        {
            File.Delete(file);
        }
    }

    private static long IndexOf(string file) => long.Parse(Path.GetFileName(file).Split('-')[0], CultureInfo.InvariantCulture);

    private static async Task<string> HashAsync(string file, CancellationToken cancellationToken)
    {
        await using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.Read, 1 << 20, FileOptions.SequentialScan);
        return Convert.ToHexString(await SHA256.HashDataAsync(stream, cancellationToken));
    }

    private string PathOf(long index, long term) => Path.Combine(_directory, $"{index}-{term}.snap");
}
