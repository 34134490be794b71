using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Applying;

namespace SwarmOrleans.Store.Proposing;

/// <summary>This manager's commands whose outcome is not known yet, by sequence.</summary>
internal sealed class PendingCommands(SwarmStoreOptions options)
{
    private const ulong WindowPerOutstanding = 4;
    private static readonly MessageParser<LogCommandIdentity> Identities = LogCommandIdentity.Parser.WithDiscardUnknownFields(true);

    private readonly Dictionary<ulong, PendingCommand> _commands = [];
    private readonly Lock _lock = new();
    private readonly ulong _window = WindowPerOutstanding * (ulong)options.MaxOutstanding;
    private TaskCompletionSource _oldestGone = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ulong _next = 1;

    // Number of the oldest; the next one's when there is none.
    private ulong _oldest = 1;

    public bool IsEmpty
    {
        get
        {
            lock (_lock)
            {
                return _commands.Count == 0;
            }
        }
    }

    /// <summary>
    /// Numbers and encodes <paramref name="command"/>. Waits while one old command holds the floor far below: every replica keeps the
    /// verdicts above the floor.
    /// </summary>
    public async ValueTask<PendingCommand> AddAsync(LogCommand command, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task oldestGone;
            lock (_lock)
            {
                if (_next - _oldest < _window)
                {
                    return Add(command);
                }

                oldestGone = _oldestGone.Task;
            }

            await oldestGone.OrCancelledAsync(cancellationToken);
        }
    }

    /// <summary>The outcome is known, or nobody waits for it any more. Null verdicts: it expired before it was executed, or it has no outcome in time.</summary>
    public void Complete(ulong sequence, CommitResult[]? verdicts)
    {
        PendingCommand? pending;
        TaskCompletionSource? oldestGone = null;
        lock (_lock)
        {
            if (_oldest == sequence && _next - sequence >= _window)
            {
                oldestGone = _oldestGone;
                _oldestGone = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            _commands.Remove(sequence, out pending);
            while (_oldest < _next && !_commands.ContainsKey(_oldest))
            {
                _oldest++;
            }
        }

        pending?.Outcome.TrySetResult(verdicts);
        oldestGone?.TrySetResult();
    }

    /// <summary>
    /// The command that the bytes are. One of this manager's own is known already, and reading it again would be a good part of what a write costs.
    /// </summary>
    public LogCommand Read(ReadOnlySpan<byte> bytes)
    {
        var identity = Identities.ParseFrom(bytes);
        if (identity.Origin == options.ManagerId && identity.Boot == options.BootId)
        {
            lock (_lock)
            {
                if (_commands.TryGetValue(identity.Sequence, out var own) && own.Command is { } command)
                {
                    return command;
                }
            }
        }

        return LogCommand.Parser.ParseFrom(bytes);
    }

    public List<PendingCommand> Snapshot()
    {
        lock (_lock)
        {
            return [.. _commands.Values.OrderBy(c => c.Sequence)];
        }
    }

    // Every replica must see the same. What tasks have in common still belongs to the callers, and a string that is no valid text changes on its way.
    private static bool IsReadAsWritten(LogCommand command)
    {
        if (command.Report is not null || command.TaskParts.Count > 0)
        {
            return false;
        }

        for (var i = 0; i < command.Transactions.Count; i++)
        {
            var (writes, conditions) = (command.Transactions[i].Writes, command.Transactions[i].Conditions);
            for (var j = 0; j < writes.Count; j++)
            {
                if (!IsText(writes[j].Id) || !IsText(writes[j].Name))
                {
                    return false;
                }
            }

            for (var j = 0; j < conditions.Count; j++)
            {
                if (!IsText(conditions[j].Id) || !IsText(conditions[j].Key))
                {
                    return false;
                }
            }
        }

        return true;
    }

    private static bool IsText(string text) => !text.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF');

    private PendingCommand Add(LogCommand command)
    {
        command.Origin = options.ManagerId;
        command.Boot = options.BootId;
        command.Sequence = _next++;
        command.Floor = _oldest;
        command.Time = (options.TimeProvider.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks;
        var pending = new PendingCommand(command.Sequence, ObjectCodec.ToBytes(command))
        {
            AddedAt = options.TimeProvider.GetTimestamp(),
            Command = IsReadAsWritten(command) ? command : null,
        };
        _commands.Add(pending.Sequence, pending);
        return pending;
    }
}

/// <summary>A command under way.</summary>
internal sealed class PendingCommand(ulong sequence, byte[] bytes)
{
    public static readonly TimeSpan FirstTimeout = TimeSpan.FromMilliseconds(500);

    // A slow link's.
    private const double BytesPerSecond = 1 << 20;

    public ulong Sequence => sequence;

    public ReadOnlyMemory<byte> Bytes => bytes;

    /// <summary>What the bytes say; null when it must be read from them.</summary>
    public LogCommand? Command { get; init; }

    public TaskCompletionSource<CommitResult[]?> Outcome { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>A copy may be on its way to the log: from here on only a verdict tells.</summary>
    public bool WasSent { get; set; }

    /// <summary>It waits in the proposer's queue: sending it again would only make that queue longer.</summary>
    public bool IsQueued { get; set; }

    /// <summary>Others may take it along.</summary>
    public bool CanWait { get; set; }

    /// <summary>When it was added.</summary>
    public long AddedAt { get; init; }

    /// <summary>It got no outcome within the store's deadline.</summary>
    public bool IsLate { get; set; }

    /// <summary>When it was handed on last, and how long to wait before doing so again.</summary>
    public long SentAt { get; set; }

    public TimeSpan ResendTimeout { get; set; } = FirstTimeout;

    /// <summary>How long it may take on its way, beside what every command takes: sent again meanwhile, a long one would only get in its own way.</summary>
    public TimeSpan Crossing { get; } = TimeSpan.FromSeconds(bytes.Length / BytesPerSecond);

    /// <summary>It is time to send it again. At once when it is known that sending failed.</summary>
    public bool IsOverdue(TimeProvider time) =>
        time.GetElapsedTime(SentAt) > (ResendTimeout > TimeSpan.Zero ? ResendTimeout + Crossing : TimeSpan.Zero);
}
