using System.Collections.Concurrent;
using Microsoft.Win32.SafeHandles;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>Queues entries for a thread that stores them. What the queue or the disk refuses is counted.</summary>
internal sealed class AccessLogWriter : IAccessLog, IDisposable
{
    /// <summary>The memory that waiting entries may keep alive: that of about 25,000 ordinary requests.</summary>
    public const int MaxQueuedBytes = 8 << 20;

    private const int BytesPerEntry = 256;
    private const int BatchSize = 1024;

    private static readonly TimeSpan FlushInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentQueue<AccessEntry> _queue = new();
    private readonly AccessEntry[] _batch = new AccessEntry[BatchSize];
    private readonly AutoResetEvent _wake = new(false);
    private readonly ManualResetEventSlim _closing = new(false, spinCount: 0);
    private readonly AccessLogFile _file;
    private readonly Thread _thread;
    private int _queuedBytes;
    private long _dropped;
    private volatile Setting _wanted;
    private Setting _applied;

    public AccessLogWriter(AccessLogFile file)
    {
        _file = file;
        _thread = new Thread(Run) { IsBackground = true, Name = "access log" };
        _thread.Start();
    }

    private enum Setting
    {
        Unknown,
        On,
        Off,
    }

    public SafeFileHandle Handle => _file.Handle;

    private bool HasWork =>
        Volatile.Read(ref _queuedBytes) > 0 || Volatile.Read(ref _dropped) > 0 || _applied != _wanted;

    /// <summary>Needs root. Null if the file cannot be opened: the proxy then serves without a log.</summary>
    public static AccessLogWriter? TryOpen(string stateDirectory, TimeProvider time)
    {
        try
        {
            var path = AccessLogRing.PathIn(stateDirectory);
            return new AccessLogWriter(new AccessLogFile(path, AccessLogRing.DefaultCapacity, time));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"swarmd {ProxyProtocol.Command}: cannot open the access log: {e.Message}");
            return null;
        }
    }

    public void Write(in AccessEntry entry)
    {
        var size = SizeOf(entry);
        var queued = Interlocked.Add(ref _queuedBytes, size);
        if (queued > MaxQueuedBytes)
        {
            Interlocked.Increment(ref _dropped);
            Interlocked.Add(ref _queuedBytes, -size);
            return;
        }

        _queue.Enqueue(entry);
        if (queued == size)
        {
            _wake.Set();
        }
    }

    /// <summary>Turns the log on, or off and clears it. It does not wait for the disk.</summary>
    public void Apply(ProxySettings? settings)
    {
        if (settings is null)
        {
            return;
        }

        var wanted = settings.DisableAccessLog ? Setting.Off : Setting.On;
        if (_wanted != wanted)
        {
            _wanted = wanted;
            _wake.Set();
        }
    }

    /// <summary>Stores what is queued, unless the disk hangs.</summary>
    public void Dispose()
    {
        _closing.Set();
        _wake.Set();
        _thread.Join(CloseTimeout);
    }

    private static int SizeOf(in AccessEntry entry) =>
        BytesPerEntry + (sizeof(char) * (entry.Method.Length + entry.Host.Length + entry.Target.Length));

    // .NET reports EFBIG as an argument that is out of range.
    private static bool IsDiskError(Exception e) =>
        e is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException;

    private void Run()
    {
        var isLast = false;
        while (!isLast)
        {
            if (!HasWork && !_closing.IsSet)
            {
                _wake.WaitOne();
            }

            isLast = _closing.Wait(FlushInterval);
            int count;
            do
            {
                count = TakeBatch();
                Store(_batch.AsSpan(0, count));
                Array.Clear(_batch, 0, count);
                StoreDropped();
            }
            while (count == BatchSize);
        }

        _file.Dispose();
    }

    private int TakeBatch()
    {
        var count = 0;
        var bytes = 0;
        while (count < BatchSize && _queue.TryDequeue(out _batch[count]))
        {
            bytes += SizeOf(_batch[count]);
            count++;
        }

        Interlocked.Add(ref _queuedBytes, -bytes);
        return count;
    }

    private void Store(ReadOnlySpan<AccessEntry> entries)
    {
        try
        {
            var wanted = _wanted;
            if (_applied != wanted)
            {
                _file.SetOff(wanted == Setting.Off);
                _applied = wanted;
            }

            while (!entries.IsEmpty)
            {
                entries = entries[_file.Append(entries)..];
            }
        }
        catch (Exception e) when (IsDiskError(e))
        {
            Interlocked.Add(ref _dropped, entries.Length);
        }
    }

    private void StoreDropped()
    {
        var dropped = Volatile.Read(ref _dropped);
        if (dropped == 0)
        {
            return;
        }

        try
        {
            _file.AddDropped(dropped);
            Interlocked.Add(ref _dropped, -dropped);
        }
        catch (Exception e) when (IsDiskError(e))
        {
            // The count stays in memory for the next round.
        }
    }
}
