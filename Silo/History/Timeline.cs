using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.History;
using SwarmOrleans.Disks;
using SwarmOrleans.Store;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;

namespace SwarmOrleans.Silo.History;

/// <summary>This manager's copy of the timeline. Recording never waits, and reads see all of it.</summary>
internal sealed partial class Timeline : IAsyncDisposable
{
    private const int DefaultLimit = 1000;

    // Below the message limit of gRPC clients.
    private const int MaxListBytes = 3 << 20;

    // A large deployment comes first.
    private const int BusyEvents = 200;

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BusyDelay = TimeSpan.FromSeconds(10);

    private readonly ISwarmStore _store;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly HistoryFile _file;
    private readonly ExpiryClock _clock;
    private readonly EventQueue _queue = new();
    private readonly AsyncSignal _recorded = new();
    private readonly KeyedGate _flushing = new();
    private List<TimelineEvent>? _openProblems;

    /// <summary>Without a path, it is in memory.</summary>
    public Timeline(string? path, ISwarmStore store, TimeProvider time, ILogger logger)
    {
        _store = store;
        _time = time;
        _logger = logger;
        _file = new HistoryFile(path, EventTable.Schema, Report);
        _clock = new ExpiryClock(time);
    }

    public long MaxBytes { get; init; } = 256 << 20;

    /// <summary>Why the last events are not on the disk; null if they are.</summary>
    public string? WriteError { get; private set; }

    public Timestamp Now => _time.GetUtcNow().ToTimestamp();

    public void Record(params IReadOnlyList<TimelineEvent> events)
    {
        if (events.Count > 0)
        {
            _queue.Add(events);
            _recorded.Set();
        }
    }

    /// <summary>Logs and records a fault of this manager's history.</summary>
    public void Report(string text)
    {
        LogFault(_logger, text);
        Record(TimelineEvents.New(Kind.History, Now, text, true).On(_store.Current.Find<Node>(_store.ManagerId)));
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _recorded.WaitAsync(cancellationToken);
            await _time.DelayAsync(Delay, cancellationToken);
            if (_queue.Count > BusyEvents || WriteError is not null)
            {
                await _time.DelayAsync(BusyDelay, cancellationToken);
            }

            await FlushAsync();
        }
    }

    /// <summary>Events that cannot be written stay queued.</summary>
    public Task FlushAsync() => _flushing.RunAsync("", WriteQueuedAsync, CancellationToken.None);

    /// <returns>The list, and the position from which to follow it.</returns>
    public async Task<(EventList List, TimelineChanges End)> ListAsync(EventFilter filter)
    {
        var limit = filter.Query.Limit > 0 ? filter.Query.Limit : DefaultLimit;
        var replacements = _file.Replacements;
        await FlushAsync();
        var result = await _file.RunAsync(sql =>
            (TimelineEvents.Fold(EventTable.NewestFirst(sql, filter), limit, MaxListBytes), EventTable.End(sql)));

        // The read that finds damage shows its report.
        return _file.Replacements == replacements ? result : await ListAsync(filter);
    }

    public async Task<TimelineChanges> ReadAfterAsync(TimelineChanges seen)
    {
        await FlushAsync();
        return await _file.RunAsync(sql => EventTable.After(sql, seen));
    }

    public Task<TimelineChanges> EndAsync() => _file.RunAsync(EventTable.End);

    public Task<TimelineChanges> PositionInAsync(string manager) =>
        _file.RunAsync(sql => EventTable.PositionIn(sql, manager));

    public Task MergeAsync(string manager, TimelineChanges changes) => _file.RunAsync(sql =>
    {
        _file.RequireRoom();
        foreach (var row in changes.Events)
        {
            var own = EventTable.Find(sql, row.Id);
            Put(sql, own, own is null ? row : TimelineEvents.Merge(own, row));
        }

        EventTable.SetPosition(sql, manager, changes);
        return true;
    });

    public async Task<List<TimelineEvent>> NodeRemovalsAsync(Timestamp? since)
    {
        await FlushAsync();
        return await _file.RunAsync(sql => EventTable.NodeRemovals(sql, since ?? new Timestamp()));
    }

    /// <summary>As far as they are written.</summary>
    public async Task<List<TimelineEvent>> OpenProblemsAsync() =>
        _openProblems ?? await _file.RunAsync(sql => _openProblems = EventTable.OpenProblems(sql));

    public async Task TrimAsync()
    {
        var oldest = (_clock.Read() - TimelineEvents.Retention).ToTimestamp();
        var isCut = await _file.RunAsync(sql =>
        {
            EventTable.DeleteBefore(sql, oldest);
            var isTooLarge = sql.UsedBytes > MaxBytes;
            while (sql.UsedBytes > MaxBytes && EventTable.CutBusiest(sql) > 0)
            {
                // Each round deletes a part.
            }

            return isTooLarge;
        });
        if (isCut)
        {
            Report($"the oldest events of the busiest services were deleted to stay within {MaxBytes >> 20} MiB");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await FlushAsync();
        await _file.DisposeAsync();
    }

    private async Task WriteQueuedAsync()
    {
        var events = _queue.Peek();
        if (events.Length == 0)
        {
            return;
        }

        try
        {
            _file.RequireRoom();
            await _file.RunAsync(sql => Write(sql, events));
        }
        catch (IOException e)
        {
            if (WriteError is null)
            {
                Report($"events cannot be stored: {e.Message}");
            }

            WriteError = e.Message;
            _recorded.Set();
            return;
        }

        WriteError = null;
        var dropped = _queue.Remove(events);
        if (dropped > 0)
        {
            Report($"{dropped} events were dropped before they could be stored");
        }
    }

    private bool Write(SqlSession sql, TimelineEvent[] events)
    {
        foreach (var occurrences in events.GroupBy(happened => TimelineEvents.IdOf(happened, _store.ManagerId)))
        {
            var stored = EventTable.Find(sql, occurrences.Key);
            var row = TimelineEvents.Add(stored, occurrences);
            row.Id = occurrences.Key;
            Put(sql, stored, row);
        }

        return true;
    }

    // An unchanged row keeps its position, or two managers would send it back and forth.
    private void Put(SqlSession sql, TimelineEvent? stored, TimelineEvent row)
    {
        if (row.Equals(stored))
        {
            return;
        }

        EventTable.Put(sql, row);
        if (row.Kind is Kind.Problem or Kind.Resolved or Kind.History)
        {
            _openProblems = null;
        }
    }

    [LoggerMessage(5101, LogLevel.Warning, "history: {Fault}")]
    private static partial void LogFault(ILogger logger, string fault);
}
