using Google.Protobuf;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent;

/// <summary>The tails of the logs of tasks that outlive their containers, in one file for each task (LIF-6).</summary>
internal sealed partial class SavedLogs(string directory, TimeProvider time, ILogger logger)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const int BlockBytes = 4096;

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    private readonly ILogger _logger = logger;
    private readonly Lock _lock = new();

    // Oldest first.
    private readonly OrderedDictionary<string, long> _sizes = [];
    private long _bytes;

    /// <summary>Beyond this, the oldest logs are deleted.</summary>
    public long MaxBytes { get; init; } = 64 << 20;

    /// <summary>Finds the logs of these tasks after a restart, and deletes all others.</summary>
    public void Adopt(IReadOnlySet<string> taskIds)
    {
        if (!Directory.Exists(directory))
        {
            return;
        }

        foreach (var file in new DirectoryInfo(directory).GetFiles().OrderBy(file => file.LastWriteTimeUtc))
        {
            if (taskIds.Contains(file.Name))
            {
                Add(file.Name, file.Length);
            }
            else
            {
                DeleteFile(file.Name);
            }
        }
    }

    public bool Has(string taskId)
    {
        lock (_lock)
        {
            return _sizes.ContainsKey(taskId);
        }
    }

    /// <summary>Saves the tail of an ended task's log, unless that is done. A failure costs only the log.</summary>
    public async Task SaveAsync(string taskId, ITaskController controller, CancellationToken cancellationToken)
    {
        if (Has(taskId))
        {
            return;
        }

        using var timeout = new CancellationTokenSource(ReadTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var path = Path.Combine(directory, taskId);
        try
        {
            var tail = await LogTail.ReadAsync(controller, either.Token);
            var content = new PublishLogsMessage { Messages = { tail } }.ToByteArray();
            Directory.CreateDirectory(directory);
            DurableFile.Replace(path, content, OwnerOnly);
            Add(taskId, content.Length);
        }
        catch (TaskException e) when (!e.IsTemporary)
        {
            // The container is gone, or its log driver cannot be read.
        }
        catch (Exception e) when (IsFailure(e) && !cancellationToken.IsCancellationRequested)
        {
            LogFailed(taskId, e.Message);
            DeleteFile(Path.GetFileName(DurableFile.TemporaryOf(path)));
        }
    }

    /// <exception cref="IOException">It has been deleted, or is damaged.</exception>
    public IEnumerable<LogMessage> Read(string taskId, LogSubscriptionOptions options)
    {
        using var file = File.OpenRead(Path.Combine(directory, taskId));
        return LogTail.Filter(PublishLogsMessage.Parser.ParseFrom(file).Messages, options);
    }

    public void Delete(string taskId)
    {
        lock (_lock)
        {
            if (!_sizes.Remove(taskId, out var size))
            {
                return;
            }

            _bytes -= size;
        }

        DeleteFile(taskId);
    }

    private static bool IsFailure(Exception error) =>
        error is TaskException or IOException or UnauthorizedAccessException or OperationCanceledException;

    private void Add(string taskId, long length)
    {
        var size = Math.Max(length, BlockBytes);
        var evicted = new List<string>();
        lock (_lock)
        {
            _bytes += size - _sizes.GetValueOrDefault(taskId);
            _sizes[taskId] = size;
            while (_bytes > MaxBytes)
            {
                var oldest = _sizes.GetAt(0);
                _sizes.RemoveAt(0);
                _bytes -= oldest.Value;
                evicted.Add(oldest.Key);
            }
        }

        foreach (var name in evicted)
        {
            DeleteFile(name);
        }
    }

    private void DeleteFile(string name)
    {
        try
        {
            File.Delete(Path.Combine(directory, name));
        }
        catch (Exception e) when (IsFailure(e))
        {
            // The agent's next start tries again.
        }
    }

    [LoggerMessage(6121, LogLevel.Warning, "cannot save the log of replaced task {TaskId}: {Reason}")]
    private partial void LogFailed(string taskId, string reason);
}
