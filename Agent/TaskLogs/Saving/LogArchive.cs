using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Agent.TaskLogs;

/// <summary>A node's saved logs, within their age and quota. No failure here stops the agent.</summary>
internal sealed class LogArchive(string directory, DiskBudget disks, TimeProvider time, ILogger logger)
    : IExpendableFiles
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    // Readers are told of a cut for as long as the timeline may lead them to it.
    private static readonly TimeSpan CutMemory = TimeSpan.FromDays(30);

    private readonly ConcurrentDictionary<string, ServiceLog> _services = new();
    private readonly KeyedGate _writing = new();
    private readonly AsyncSignal _changed = new();
    private readonly ExpiryClock _clock = new(time);
    private volatile SavedLogPolicy? _policy;
    private SavedLogPolicy? _storedPolicy;

    public HistoryNotes Notes { get; } = new(time, logger);

    public TimeSpan MaxAge => LogLimits.AgeOf(_policy?.Retention);

    public IEnumerable<ServiceLog> Services => _services.Values.Where(log => !IsDeleted(log.Source));

    private string PolicyPath => Path.Combine(directory, "policy");

    private long Quota => LogLimits.QuotaOf(_policy?.Retention, disks.Measure(directory));

    private long Bytes => _services.Sum(service => service.Value.DiskBytes);

    public static bool IsFileError(Exception error) => error is IOException or UnauthorizedAccessException;

    public ServiceLog? Find(string serviceId) => _services.GetValueOrDefault(serviceId);

    /// <summary>Lists the files of earlier runs.</summary>
    public void Open() => Try(() =>
    {
        var root = Directory.CreateDirectory(directory, LogSegment.OwnerOnly | UnixFileMode.UserExecute);
        foreach (var child in root.GetDirectories())
        {
            Try(() => Load(child));
        }

        _storedPolicy = MessageFile.Read(PolicyPath, SavedLogPolicy.Parser);
        _policy = _storedPolicy;
        if (_policy is null)
        {
            SetAside(PolicyPath);
        }
    });

    /// <summary>Without a policy, the last one stays.</summary>
    public void Apply(SavedLogPolicy? policy)
    {
        policy ??= _policy ?? new SavedLogPolicy();
        if (!policy.Equals(_policy))
        {
            _policy = policy;
            _changed.Set();
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        disks.Expendable = this;
        try
        {
            while (true)
            {
                await _changed.WaitAsync(Interval, time, cancellationToken);
                await TrimAsync();
                await disks.RelievePressureAsync(directory, cancellationToken);
            }
        }
        finally
        {
            disks.Expendable = null;
        }
    }

    /// <summary>Returns when the chunk is on the disk.</summary>
    /// <exception cref="IOException">It is not.</exception>
    public Task AppendAsync(SavedLogSource source, SavedLogChunk chunk, IEnumerable<LogMessage> lines)
    {
        var frame = LogFrame.Encode(chunk, lines);
        return WriteAsync(() =>
        {
            if (IsDeleted(source))
            {
                return;
            }

            var log = _services.GetOrAdd(source.ServiceId, id => new ServiceLog(Path.Combine(directory, id), source));
            if (log.Source.ServiceName != source.ServiceName || log.Source.Stack != source.Stack)
            {
                log.Describe(source);
            }

            var newest = chunk.Newest.ToDateTimeOffset();
            log.Append(frame, newest, RetentionRules.SegmentBytes(Quota), RetentionRules.SegmentSpan(MaxAge));
            KeepQuota();
        });
    }

    public Task RepairAsync(ServiceLog log, LogSegment segment) => WriteAsync(() =>
    {
        if (segment.Repair(log.DamagedPath))
        {
            Notes.Add($"a saved log of {log.Source.ServiceName} was damaged, and is set aside as {log.DamagedPath}");
        }
    });

    public Task TrimAsync() => WriteAsync(() =>
    {
        // The defaults would delete what a longer retention keeps.
        if (_policy is not { } policy)
        {
            return;
        }

        var oldest = _clock.Read() - MaxAge;
        foreach (var log in _services.Values)
        {
            Try(() => Expire(log, oldest));
        }

        KeepQuota();
        if (!ReferenceEquals(policy, _storedPolicy) && Try(() => MessageFile.Write(PolicyPath, policy)))
        {
            _storedPolicy = policy;
        }
    });

    public long BytesOn(ulong device) =>
        disks.Measure(directory) is { } disk && disk.Device == device ? Bytes - LogLimits.ReserveOn(disk) : 0;

    public Task FreeAsync(long bytes, string reason) => WriteAsync(() =>
    {
        var reserve = disks.Measure(directory) is { } disk ? LogLimits.ReserveOn(disk) : 0;
        CutTo(Math.Max(reserve, Bytes - bytes), reason);
    });

    private bool IsDeleted(SavedLogSource source) => _policy is { } policy && RetentionRules.IsDeleted(source, policy);

    private void Load(DirectoryInfo child)
    {
        var log = ServiceLog.Load(child);
        _services[child.Name] = log;
        if (log.Source.ServiceName.Length == 0)
        {
            SetAside(log.SourcePath);
        }
    }

    private void SetAside(string path)
    {
        if (File.Exists(path))
        {
            File.Move(path, $"{path}.damaged", overwrite: true);
            Notes.Add($"a file of the saved logs was damaged, and is set aside as {path}.damaged");
        }
    }

    private void Expire(ServiceLog log, DateTimeOffset oldest)
    {
        var isCutRecent = log.Source.CutAt?.ToDateTimeOffset() > oldest - CutMemory;
        if (IsDeleted(log.Source) || (log.Segments.IsEmpty && !isCutRecent))
        {
            log.Delete();
            _services.TryRemove(log.Source.ServiceId, out _);
            return;
        }

        foreach (var segment in log.Segments.Where(segment => segment.Newest <= oldest))
        {
            log.Cut(segment, "because of their age");
        }
    }

    private void KeepQuota()
    {
        if (_policy is not null)
        {
            CutTo(Quota, "to stay within the node's quota");
        }
    }

    private void CutTo(long bytes, string reason)
    {
        while (Bytes > bytes)
        {
            var (log, segment) = RetentionRules.NextToCut(_services.Values);
            Try(() => log.Cut(segment, reason));
            if (log.Segments.Contains(segment))
            {
                return;
            }

            Notes.Add($"the oldest saved logs of {log.Source.ServiceName} were deleted {reason}");
        }
    }

    private bool Try(Action work)
    {
        try
        {
            work();
            return true;
        }
        catch (Exception e) when (IsFileError(e))
        {
            Notes.Add($"cannot maintain the saved logs: {e.Message}");
            return false;
        }
    }

    private Task WriteAsync(Action write)
    {
        return _writing.RunAsync("", RunAsync, CancellationToken.None);

        Task RunAsync()
        {
            write();
            return Task.CompletedTask;
        }
    }
}
