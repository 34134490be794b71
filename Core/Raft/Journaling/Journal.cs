using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace SwarmOrleans.Raft.Journaling;

/// <summary>
/// The write-ahead log: records in fixed-size segment files, with group commit. A record supersedes all earlier records from its index on. One spare segment is
/// preallocated: on a full disk, writes fill it, then the <see cref="JournalReserve"/>, and then block.
/// </summary>
internal sealed partial class Journal : IAsyncDisposable
{
    private static readonly TimeSpan PauseWithoutRoom = TimeSpan.FromSeconds(1);

    private readonly string _directory;
    private readonly List<(string Path, long LastIndex)> _closed;
    private readonly ILogger _logger;
    private readonly SemaphoreSlim _writing = new(1);
    private readonly CancellationTokenSource _stop = new();
    private readonly DiskThread _disk = new();
    private readonly Lock _lock = new();
    private readonly JournalReserve _reserve;
    private readonly Task _refilling;
    private ArrayBufferWriter<byte> _waiting = new();
    private ArrayBufferWriter<byte> _spare = new();
    private JournalFile? _file;
    private Task<JournalFile> _next;
    private long _nextNumber;
    private long _waitingTicket;
    private long _waitingLastIndex;
    private long _flushedTicket;
    private volatile Exception? _failure;

    private Journal(string directory, JournalReader reader, JournalReserve reserve, ILogger logger)
    {
        var files = reader.Files;
        (_directory, _closed, _logger) = (directory, files, logger);
        _nextNumber = files.Count == 0 ? 1 : JournalFile.NumberOf(files[^1].Path) + 1;
        if (reader.RoomOffset is { } end)
        {
            _file = JournalFile.Continue(files[^1].Path, end, files[^1].LastIndex);
            _closed.RemoveAt(_closed.Count - 1);
        }

        _reserve = reserve;
        _refilling = _reserve.RunAsync(_stop.Token);
        _next = MakeNextAsync(needed: 0);
    }

    /// <summary>True while the disk is full, and the journal lives on its reserve.</summary>
    public bool IsShortOfSpace => _reserve.IsShort;

    /// <summary>Opens a directory and reads what follows the snapshot.</summary>
    /// <exception cref="Store.Log.LogCorruptException">A file is damaged.</exception>
    public static Journal Open(
        string directory, long snapshotIndex, long snapshotTerm, long committedIndex, out List<JournalEntry> entries, ILogger? logger = null)
    {
        Directory.CreateDirectory(directory);
        var reserve = new JournalReserve(directory);

        // A new file for each start would use up the reserve in a few restarts.
        var reader = new JournalReader(directory, snapshotIndex, snapshotTerm, committedIndex)
        {
            KeepsRoom = reserve.IsShort,
        };
        entries = reader.Read();
        return new Journal(directory, reader, reserve, logger ?? NullLogger.Instance);
    }

    /// <summary>Queues an entry; returns what to give to <see cref="FlushAsync"/>.</summary>
    public long Add(JournalEntry entry)
    {
        lock (_lock)
        {
            JournalRecord.Write(_waiting, entry, isFirst: _waiting.WrittenCount == 0);
            _waitingLastIndex = Math.Max(_waitingLastIndex, entry.Index);
            return ++_waitingTicket;
        }
    }

    /// <summary>True when everything up to the ticket is on stable storage.</summary>
    public bool IsFlushed(long ticket) => Interlocked.Read(ref _flushedTicket) >= ticket;

    /// <summary>Returns when everything up to the ticket is on stable storage. Waits while the disk is full.</summary>
    /// <exception cref="IOException">It cannot be written. What waited is lost then, and nothing can follow it any more.</exception>
    public async ValueTask FlushAsync(long ticket, CancellationToken cancellationToken)
    {
        if (IsFlushed(ticket))
        {
            return;
        }

        await _writing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_failure is { } failure)
            {
                throw new IOException($"the journal in {_directory} could not be written: {failure.Message}", failure);
            }

            if (!IsFlushed(ticket))
            {
                await WriteWaitingAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _failure ??= e;
            throw;
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>Runs a write of the caller's in turn with the journal's own.</summary>
    public Task RunOnDiskThreadAsync(Action write) => _disk.RunAsync(write);

    /// <summary>Closes the file in use, so that it can be deleted as soon as nothing in it is needed.</summary>
    /// <returns>Highest index of an entry in any file; 0 when there is none.</returns>
    public async ValueTask<long> CloseFileAsync(CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            CloseFile();
            lock (_closed)
            {
                return _closed.Count == 0 ? 0 : _closed.Max(f => f.LastIndex);
            }
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>Deletes the files that hold nothing after <paramref name="index"/>.</summary>
    public void DropUpTo(long index)
    {
        lock (_closed)
        {
            // In order, so that no gap is left if this is cut short.
            while (_closed.Count > 0 && _closed[0].LastIndex <= index)
            {
                File.Delete(_closed[0].Path);
                _closed.RemoveAt(0);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        // A leader's flush may still be under way; for room it waits no longer.
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAny(_refilling).ConfigureAwait(false);
        await _writing.WaitAsync().ConfigureAwait(false);
        _file?.Dispose();
        try
        {
            var unused = await _next.ConfigureAwait(false);
            unused.Dispose();
            File.Delete(unused.Path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or OperationCanceledException)
        {
            // It could not be made; the next start tries again.
        }

        _failure ??= new ObjectDisposedException(nameof(Journal));
        _writing.Release();
        _disk.Dispose();
        _stop.Dispose();
    }

    private async ValueTask WriteWaitingAsync(CancellationToken cancellationToken)
    {
        ArrayBufferWriter<byte>? taken;
        long ticket, last;
        while (!TryTake(out taken, out ticket, out last))
        {
            await RollAsync(cancellationToken).ConfigureAwait(false);
        }

        var file = _file!;
        await _disk.RunAsync(() => file.Append(taken.WrittenSpan)).ConfigureAwait(false);
        file.LastIndex = Math.Max(file.LastIndex, last);
        taken.ResetWrittenCount();
        _spare = taken.Capacity > JournalFile.DefaultLength ? new ArrayBufferWriter<byte>() : taken;
        Interlocked.Exchange(ref _flushedTicket, ticket);
    }

    // What waits stays until there is a file for it: whoever gives up waiting for room leaves nothing half done.
    private bool TryTake([NotNullWhen(true)] out ArrayBufferWriter<byte>? taken, out long ticket, out long last)
    {
        lock (_lock)
        {
            (taken, ticket, last) = (null, _waitingTicket, _waitingLastIndex);
            if (_file?.Fits(_waiting.WrittenCount) != true)
            {
                return false;
            }

            (taken, _waiting) = (_waiting, _spare);
            _waitingLastIndex = 0;
            return true;
        }
    }

    private async ValueTask RollAsync(CancellationToken cancellationToken)
    {
        var next = await _next.WaitAsync(cancellationToken).ConfigureAwait(false);
        int bytes;
        lock (_lock)
        {
            bytes = _waiting.WrittenCount;
        }

        if (!next.Fits(bytes))
        {
            // One write longer than a file: its own file, which the prepared one makes way for.
            next.Dispose();
            File.Delete(next.Path);
            _nextNumber--;
            _next = MakeNextAsync(bytes);
            return;
        }

        CloseFile();
        _file = next;
        _next = MakeNextAsync(needed: 0);
    }

    private void CloseFile()
    {
        if (_file is not null)
        {
            lock (_closed)
            {
                _closed.Add((_file.Path, _file.LastIndex));
            }

            _file.Dispose();
            _file = null;
        }
    }

    // Filling a file with zeros takes longer than many writes: it is done before the file is needed.
    private Task<JournalFile> MakeNextAsync(long needed)
    {
        var number = _nextNumber++;
        return Task.Factory.StartNew(
            () => MakeNext(number, needed),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }

    private JournalFile MakeNext(long number, long needed)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                return CreateAnySize(number, needed);
            }
            catch (IOException e)
            {
                if (isFirst)
                {
                    LogNoRoom(_directory, e.Message);
                }

                _stop.Token.WaitHandle.WaitOne(PauseWithoutRoom);
                _stop.Token.ThrowIfCancellationRequested();
            }
        }
    }

    private JournalFile CreateAnySize(long number, long needed)
    {
        try
        {
            return JournalFile.Create(_directory, number, Math.Max(needed, JournalFile.DefaultLength));
        }
        catch (IOException) when (needed < JournalFile.DefaultLength)
        {
            // A nearly full disk may have room for less.
        }

        try
        {
            return JournalFile.Create(_directory, number, Math.Max(needed, JournalReserve.FileLength));
        }
        catch (IOException e) when (needed <= JournalReserve.FileLength)
        {
            if (JournalFile.TakeFrom(_reserve, _directory, number) is not { } reserved)
            {
                throw;
            }

            LogUsingReserve(_directory, e.Message);
            return reserved;
        }
    }

    [LoggerMessage(5450, LogLevel.Error, "the journal in {Directory} is using its reserve; free disk space: {Reason}")]
    private partial void LogUsingReserve(string directory, string reason);

    [LoggerMessage(2020, LogLevel.Error, "cannot preallocate a journal segment in {Directory}; writes will block when the current one is full: {Reason}")]
    private partial void LogNoRoom(string directory, string reason);
}
