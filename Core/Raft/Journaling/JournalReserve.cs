using System.Collections.Concurrent;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Raft.Journaling;

/// <summary>
/// Small files that become journal segments when the disk is full, so that removals still commit. They are renamed,
/// not deleted: whatever has filled the disk would take freed space first.
/// </summary>
internal sealed class JournalReserve
{
    public const int FileLength = 1 << 20;
    public const int FileCount = 4;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<string> _ready = [];
    private readonly ConcurrentQueue<string> _missing = [];
    private readonly AsyncSignal _taken = new();
    private volatile bool _isShort;

    public JournalReserve(string directory)
    {
        for (var number = 1; number <= FileCount; number++)
        {
            var path = Path.Combine(directory, "reserve", $"{number}.segment");
            var isComplete = new FileInfo(path) is { Exists: true, Length: FileLength };
            (isComplete ? _ready : _missing).Enqueue(path);
        }

        Refill();
    }

    /// <summary>True while the disk has no room to complete the reserve.</summary>
    public bool IsShort => _isShort;

    /// <summary>Gives one of the files, which holds only zeros, a new name. False if none is left.</summary>
    public bool TryMoveTo(string path)
    {
        if (!_ready.TryDequeue(out var file))
        {
            return false;
        }

        try
        {
            DurableFile.Move(file, path);
            return true;
        }
        finally
        {
            _missing.Enqueue(file);
            _taken.Set();
        }
    }

    /// <summary>Replaces the files that were used as soon as there is room, until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var due = _isShort ? Task.Delay(RetryInterval, cancellationToken) : _taken.WaitAsync(cancellationToken);
            await due.ConfigureAwait(false);
            Refill();
        }
    }

    private static bool TryAllocate(string path)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            using var file = File.OpenHandle(path, FileMode.Create, FileAccess.Write, preallocationSize: FileLength);
            RandomAccess.SetLength(file, FileLength);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private void Refill()
    {
        while (_missing.TryPeek(out var path) && TryAllocate(path))
        {
            _missing.TryDequeue(out _);
            _ready.Enqueue(path);
        }

        _isShort = !_missing.IsEmpty;
    }
}
