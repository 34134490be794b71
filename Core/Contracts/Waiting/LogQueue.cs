namespace SwarmOrleans.Contracts;

/// <summary>A multi-writer, single-reader queue of log messages, bounded in bytes. When it is full, writers wait in order (backpressure).</summary>
/// <param name="capacity">Bytes after which writers wait; a single call may exceed it.</param>
public sealed class LogQueue(int capacity)
{
    /// <summary>What a message weighs beside its text.</summary>
    private const int Overhead = 64;

    private readonly Lock _lock = new();
    private readonly Queue<Waiter> _waiting = new();
    private List<LogMessage> _messages = [];
    private int _size;
    private bool _isCompleted;
    private Exception? _error;
    private TaskCompletionSource _filled = New();

    /// <summary>Adds messages, and waits while the queue is full. After the end they are dropped.</summary>
    /// <exception cref="OperationCanceledException">The token came first; the messages are not added.</exception>
    public Task AddAsync(IReadOnlyCollection<LogMessage> messages, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(messages);
        var size = messages.Sum(SizeOf);
        lock (_lock)
        {
            if (_isCompleted)
            {
                return Task.CompletedTask;
            }

            if (_size < capacity && _waiting.Count == 0)
            {
                Append(messages, size);
                return Task.CompletedTask;
            }

            var waiter = new Waiter(messages, size, New());
            _waiting.Enqueue(waiter);
            return WaitAsync(waiter, cancellationToken);
        }
    }

    /// <summary>Takes all that is there, at least one message, waiting for it; null after the end.</summary>
    /// <exception cref="OperationCanceledException">The token came first.</exception>
    public async Task<IReadOnlyList<LogMessage>?> TakeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task filled;
            lock (_lock)
            {
                if (_messages.Count > 0)
                {
                    var taken = _messages;
                    (_messages, _size) = ([], 0);
                    LetIn();
                    return taken;
                }

                if (_isCompleted)
                {
                    return _error is null ? null : throw _error;
                }

                _filled = _filled.Task.IsCompleted ? New() : _filled;
                filled = _filled.Task;
            }

            await filled.OrCancelledAsync(cancellationToken);
        }
    }

    /// <summary>Nothing more comes. Messages that wait to be added are dropped; the others can still be taken.</summary>
    /// <param name="error">What the reader then gets instead of an end.</param>
    public void Complete(Exception? error = null)
    {
        lock (_lock)
        {
            if (_isCompleted)
            {
                return;
            }

            (_isCompleted, _error) = (true, error);
            while (_waiting.TryDequeue(out var waiter))
            {
                waiter.Admitted.TrySetResult();
            }
        }

        _filled.TrySetResult();
    }

    private static int SizeOf(LogMessage message) => message.Data.Length + Overhead;

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static async Task WaitAsync(Waiter waiter, CancellationToken cancellationToken)
    {
        try
        {
            await waiter.Admitted.Task.OrCancelledAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            waiter.Admitted.TrySetCanceled(cancellationToken);
            throw;
        }
    }

    private void LetIn()
    {
        while (_size < capacity && _waiting.TryDequeue(out var waiter))
        {
            if (waiter.Admitted.TrySetResult())
            {
                Append(waiter.Messages, waiter.Size);
            }
        }
    }

    private void Append(IReadOnlyCollection<LogMessage> messages, int size)
    {
        _messages.AddRange(messages);
        _size += size;
        _filled.TrySetResult();
    }

    private sealed record Waiter(IReadOnlyCollection<LogMessage> Messages, int Size, TaskCompletionSource Admitted);
}
