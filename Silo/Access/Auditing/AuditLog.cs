using System.Threading.Channels;
using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Auditing;

/// <summary>This manager's audit records. They stay out of Raft, so that a denial costs no consensus and is recorded without quorum too.</summary>
public sealed partial class AuditLog : IAsyncDisposable
{
    private const int MaxName = 200;
    private const int MaxDetail = 2000;

    private readonly Channel<Action> _writes = Channel.CreateBounded<Action>(4096);
    private readonly string _manager;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Task _writer;

    // Separate, so that a flood of denied requests cannot evict the changes.
    private readonly AuditFiles _changes;
    private readonly AuditFiles _denials;

    /// <summary>Opens the log; the first record creates the directory.</summary>
    public AuditLog(string directory, string manager, TimeProvider time, ILogger<AuditLog> logger)
    {
        (_manager, _time, _logger) = (manager, time, logger);
        (_changes, _denials) = (new AuditFiles(directory, "changes"), new AuditFiles(directory, "denials"));
        _writer = RunWritesAsync();
    }

    /// <summary>Takes over a record, dates it and queues it. Waits only while the queue is full.</summary>
    public async Task AddAsync(AuditRecord record)
    {
        (record.Time, record.Manager) = (Timestamp.FromDateTimeOffset(_time.GetUtcNow()), _manager);
        (record.User, record.Action) = (Printable(record.User, MaxName), Printable(record.Action, MaxName));
        (record.Target, record.Detail) = (Printable(record.Target, MaxName), Printable(record.Detail, MaxDetail));
        record.SshUser = Printable(record.SshUser, MaxName);
        var user = record.ShownUser;
        LogRecord(user, record.Role, record.FrontEnd, record.Action, record.Target, record.Outcome, record.Detail);
        await EnqueueAsync(() => Write(record));
    }

    /// <summary>Waits until the queued records are in the files.</summary>
    public async Task FlushAsync()
    {
        var written = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await (await EnqueueAsync(written.SetResult) ? written.Task : _writer);
    }

    /// <summary>The matching records, the newest first.</summary>
    public async Task<IEnumerable<AuditRecord>> ListAsync(ListAuditRecordsRequest query)
    {
        await FlushAsync();
        AuditFiles[] series = query.DeniedOnly ? [_denials] : [_changes, _denials];
        return series.SelectMany(files => files.NewestFirst().Where(r => Matches(query, r)).Take(query.Limit)).OrderByDescending(r => r.Time).Take(query.Limit);
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        _writes.Writer.TryComplete();
        await _writer;
        _changes.Dispose();
        _denials.Dispose();
    }

    private static bool Matches(ListAuditRecordsRequest query, AuditRecord record) =>
        (query.Since is null || record.Time >= query.Since) && (query.Until is null || record.Time <= query.Until)
        && (query.User.Length == 0 || IsBy(record, query.User))
        && record.Target.Contains(query.Target, StringComparison.OrdinalIgnoreCase);

    private static bool IsBy(AuditRecord record, string user) =>
        user == record.User || user == record.SshUser || user == record.ShownUser;

    // Callers choose these texts. A line break could forge a log line, and half a surrogate pair cannot be written as JSON.
    private static string Printable(string text, int limit) => text.Length <= limit && !text.Any(IsUnprintable)
        ? text
        : string.Concat(text.Take(limit).Select(c => IsUnprintable(c) ? '?' : c)) + (text.Length > limit ? "..." : "");

    private static bool IsUnprintable(char c) => char.IsControl(c) || char.IsSurrogate(c);

    // False once the manager has stopped.
    private async Task<bool> EnqueueAsync(Action write)
    {
        while (!_writes.Writer.TryWrite(write))
        {
            if (!await _writes.Writer.WaitToWriteAsync())
            {
                return false;
            }
        }

        return true;
    }

    private async Task RunWritesAsync()
    {
        await foreach (var write in _writes.Reader.ReadAllAsync())
        {
            write();
        }
    }

    private void Write(AuditRecord record)
    {
        try
        {
            (record.Outcome == AuditRecord.Types.Outcome.Denied ? _denials : _changes).Append(record);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotStored(record, e.Message);
        }
    }

    [LoggerMessage(5400, LogLevel.Information, "audit: {User} ({Role}, {FrontEnd}) {Action} {Target}: {Outcome} {Detail}")]
    private partial void LogRecord(string user, string role, string frontEnd, string action, string target, AuditRecord.Types.Outcome outcome, string detail);

    [LoggerMessage(5401, LogLevel.Error, "cannot store the audit record {Record}: {Reason}")]
    private partial void LogNotStored(AuditRecord record, string reason);
}
