using System.Buffers;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Raft.Journaling;
using SwarmOrleans.Raft.Snapshots;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Raft.Engine;

/// <summary>Applies entries to the replica. Snapshots are captured instantly and written in the background.</summary>
internal sealed partial class ReplicaStateMachine(
    ILogConsumer consumer,
    MemberStorage members,
    SnapshotFiles files,
    Func<SnapshotDescriptor, Task> download,
    Func<int, CancellationToken, Task> obtainKey,
    SnapshotSchedule schedule,
    ILogger logger)
{
    private const long BytesBeforeRetry = 1 << 20;
    private static readonly TimeSpan MembersPause = TimeSpan.FromMilliseconds(250);

    private volatile SnapshotDescriptor? _snapshot;
    private Task _writing = Task.CompletedTask;
    private Task _fetching = Task.CompletedTask;
    private volatile Fetched? _fetched;
    private long _bytes;

    /// <summary>The newest snapshot that is complete.</summary>
    public SnapshotDescriptor? Snapshot => _snapshot;

    /// <summary>Completes when the last snapshot that was begun is written, or has failed.</summary>
    public Task Writing => _writing;

    private long BytesBetweenSnapshots => schedule.BytesAfter(_snapshot, consumer.StateSize);

    /// <summary>Loads the newest snapshot. Before the log is opened, which replays at once.</summary>
    public async Task RestoreAsync(CancellationToken cancellationToken)
    {
        if (files.LoadCurrent() is { } descriptor)
        {
            consumer.Install((await PrepareAsync(descriptor, cancellationToken)).Prepared);
            _snapshot = descriptor;
        }
    }

    /// <summary>Applies the next committed entry.</summary>
    /// <param name="entry">The entry, or the last of its parts.</param>
    /// <param name="content">What the entry holds.</param>
    /// <param name="token">This member stops.</param>
    public async ValueTask ApplyAsync(JournalEntry entry, ReadOnlySequence<byte> content, CancellationToken token)
    {
        if (entry.IsConfiguration)
        {
            await SaveMembersAsync(entry, token);
            return;
        }

        if (content.IsEmpty)
        {
            return;
        }

        for (var isApplied = false; !isApplied;)
        {
            try
            {
                consumer.Apply(entry.Index, entry.Term + LeadershipTracker.FirstTerm, content);
                isApplied = true;
            }
            catch (UnknownKeyException e)
            {
                // Never skipped: the key is fetched, or this member stops.
                await obtainKey(e.KeyId, token);
            }
        }

        if (Interlocked.Add(ref _bytes, content.Length) >= BytesBetweenSnapshots && _writing.IsCompleted)
        {
            _ = BeginSnapshot(entry.Index, entry.Term);
        }
    }

    /// <summary>Captures the state now, after the entry of that index, and writes it in the background. Never concurrently with <see cref="ApplyAsync"/>.</summary>
    public Task BeginSnapshot(long index, long term)
    {
        Interlocked.Exchange(ref _bytes, 0);
        var (captured, earlier) = (consumer.Capture(), _writing);
        return _writing = WriteAfterAsync(earlier, captured, index, term);
    }

    /// <summary>Deletes the files of snapshots before the one in use.</summary>
    public void DropOlderSnapshots()
    {
        if (_snapshot is { } snapshot)
        {
            files.DeleteOlder(snapshot);
        }
    }

    /// <summary>Waits for what runs in the background.</summary>
    public Task StopAsync() => Task.WhenAll(_writing, _fetching);

    /// <summary>Says that files which are not needed any more are still there.</summary>
    public void ReportNotDeleted(Exception cause) => LogNotDeleted(cause.Message);

    // The log replays before the engine looks at it: a change of members in its tail must not be lost. On a full disk it waits, as entries do.
    private async Task SaveMembersAsync(JournalEntry entry, CancellationToken token)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                await ((IClusterConfigurationStorage)members).SaveConfigurationAsync(entry, entry.Index, token);
                return;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                if (isFirst)
                {
                    LogMembersNotSaved(e.Message);
                }

                await Task.Delay(MembersPause, token);
            }
        }
    }

    private async Task WriteAfterAsync(Task earlier, ILogSnapshot captured, long index, long term)
    {
        await earlier;

        // A thread of its own: it encrypts a lot, and takes as long as the disk wants.
        await Task.Factory.StartNew(
            () => WriteAsync(captured, index, term), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();
    }

    private async Task WriteAsync(ILogSnapshot captured, long index, long term)
    {
        try
        {
            var descriptor = await files.WriteAsync(captured, index, term, CancellationToken.None);
            if (_snapshot?.Index > index)
            {
                // The leader's came in meanwhile.
                return;
            }

            files.SetCurrent(descriptor);
            _snapshot = descriptor;
            LogSnapshotWritten(index, descriptor.Length);
        }
#pragma warning disable CA1031 // Whatever it is, the log stays as long as it is, and the next snapshot must have its chance.
        catch (Exception e)
#pragma warning restore CA1031
        {
            // A full disk gets no emptier by itself: it is tried again soon.
            Interlocked.Add(ref _bytes, BytesBetweenSnapshots - BytesBeforeRetry);
            LogSnapshotFailed(index, e);
        }
    }

    /// <summary>
    /// The snapshot that a request describes, once it is here. What takes long, the way over the network and into memory, does not happen in the
    /// request: it would outlive its timeout again and again.
    /// </summary>
    /// <exception cref="IOException">It is still on its way.</exception>
    public async Task<Fetched> TakeFetchedAsync<TEntry>(TEntry entry, CancellationToken token)
        where TEntry : IRaftLogEntry
    {
        var descriptor = SnapshotDescriptor.Parse(await entry.ToByteArrayAsync(token: token));
        if (_fetched is { } fetched && fetched.Descriptor == descriptor)
        {
            return fetched;
        }

        if (_fetching.IsCompleted)
        {
            _fetching = FetchAsync(descriptor);
        }

        // The leader counts this round as lost and sends the descriptor again.
        throw new IOException($"the snapshot of entry {descriptor.Index} is still downloading");
    }

    private async Task FetchAsync(SnapshotDescriptor descriptor)
    {
        await Task.Yield();
        try
        {
            if (!files.Has(descriptor))
            {
                LogDownloading(descriptor.Index, descriptor.Length);
                await download(descriptor);
            }

            _fetched = await PrepareAsync(descriptor, CancellationToken.None);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            LogDownloadFailed(descriptor.Index, e);
        }
    }

    private async Task<Fetched> PrepareAsync(SnapshotDescriptor descriptor, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                try
                {
                    await using var stream = files.Open(descriptor.Index, descriptor.Term);
                    return new Fetched(descriptor, await consumer.PrepareAsync(descriptor.Index, stream, cancellationToken));
                }
                catch (UnknownKeyException e)
                {
                    await obtainKey(e.KeyId, cancellationToken);
                }
            }
        }
        catch (InvalidDataException e)
        {
            throw new LogCorruptException(Path.Combine("snapshots", $"{descriptor.Index}-{descriptor.Term}.snap"), -1, e.Message, e);
        }
    }

    /// <summary>Makes a snapshot the state.</summary>
    public void Install(Fetched fetched)
    {
        consumer.Install(fetched.Prepared);
        files.SetCurrent(fetched.Descriptor);
        _snapshot = fetched.Descriptor;
        _fetched = null;
        Interlocked.Exchange(ref _bytes, 0);
    }

    [LoggerMessage(2001, LogLevel.Information, "snapshot of entry {Index} written, {Length} bytes")]
    private partial void LogSnapshotWritten(long index, long length);

    [LoggerMessage(2002, LogLevel.Error, "snapshot of entry {Index} could not be written")]
    private partial void LogSnapshotFailed(long index, Exception exception);

    [LoggerMessage(2003, LogLevel.Information, "fetching the snapshot of entry {Index}, {Length} bytes")]
    private partial void LogDownloading(long index, long length);

    [LoggerMessage(2004, LogLevel.Warning, "the snapshot of entry {Index} could not be fetched")]
    private partial void LogDownloadFailed(long index, Exception exception);

    [LoggerMessage(2005, LogLevel.Error, "cannot save the Raft membership; applying entries is paused until it is saved: {Reason}")]
    private partial void LogMembersNotSaved(string reason);

    [LoggerMessage(2006, LogLevel.Warning, "cannot delete obsolete Raft log files: {Reason}")]
    private partial void LogNotDeleted(string reason);

    /// <summary>A snapshot of another member, on this one's disk and in its memory.</summary>
    internal sealed record Fetched(SnapshotDescriptor Descriptor, IPreparedSnapshot Prepared);
}
