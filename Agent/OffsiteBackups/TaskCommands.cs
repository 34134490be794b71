using System.Text;
using SwarmOrleans.Agent.Exec;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.OffsiteBackups;

/// <summary>Runs a service's backup and restore commands in its task.</summary>
internal sealed class TaskCommands(IBackupContainers containers, TimeProvider time)
{
    // Otherwise "pg_dump | gzip" would succeed without a database.
    private const string Preamble = "if (set -o pipefail) 2>/dev/null; then set -o pipefail; fi\n";

    private static readonly TimeSpan ExitWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromHours(1);

    /// <summary>Copies the command's output. Fails if the command does, or prints nothing.</summary>
    public async Task DumpAsync(BackupCommand command, Stream output, CancellationToken cancellationToken)
    {
        var errors = new OutputTail();
        var isEmpty = true;
        await using var process = await StartAsync(command, hasInput: false, cancellationToken);
        var timeout = command.CommandTimeout?.ToTimeSpan() ?? DefaultTimeout;
        using var silence = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, cancellationToken);
        int status;
        try
        {
            status = await process.RunAsync(WriteAsync, errors.WriteAsync, either.Token);
        }
        catch (Exception) when (silence.IsCancellationRequested)
        {
            throw new BackupException(
                $"the backup command printed nothing for {(long)timeout.TotalSeconds}s{errors}; "
                + $"if it needs longer, raise the label {BackupNames.CommandTimeoutLabel}");
        }

        if (status != 0)
        {
            // The database may not be ready yet.
            throw new BackupException($"the backup command exited with status {status}{errors}", isTransient: true);
        }

        if (isEmpty)
        {
            throw new BackupException($"the backup command exited with status 0, but printed nothing{errors}");
        }

        async ValueTask WriteAsync(ReadOnlyMemory<byte> data, CancellationToken stop)
        {
            isEmpty &= data.IsEmpty;
            silence.CancelAfter(Timeout.InfiniteTimeSpan);
            await output.WriteAsync(data, stop);
            silence.CancelAfter(timeout);
        }
    }

    /// <summary>Passes a dump to the command. Its input ends only after the whole dump.</summary>
    public async Task LoadAsync(
        BackupCommand command,
        Func<Func<Stream, CancellationToken, Task>, CancellationToken, Task> readDump,
        CancellationToken cancellationToken) =>
        await LoadAsync(await StartAsync(command, hasInput: true, cancellationToken), readDump, cancellationToken);

    /// <summary>The process that runs a backup or restore command.</summary>
    public static ExecSpec SpecOf(BackupCommand command, bool hasInput) =>
        new() { Command = { "/bin/sh", "-ec", Preamble + command.Command }, Stdin = hasInput };

    /// <summary>Passes a dump to a restore command that has been started, and disposes of it.</summary>
    public async Task LoadAsync(
        IExecChannel process,
        Func<Func<Stream, CancellationToken, Task>, CancellationToken, Task> readDump,
        CancellationToken cancellationToken)
    {
        var errors = new OutputTail();
        var hasInput = false;
        var isRefused = false;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = process.RunAsync((_, _) => default, errors.WriteAsync, cancellationToken);
        var exited = Task.WhenAny(running);
        var feeding = readDump(FeedAsync, ending.Token);
        try
        {
            if (await Task.WhenAny(feeding, running) == running)
            {
                RequireSuccess(await running);
            }

            await Task.WhenAny(feeding);
            if (isRefused)
            {
                if (await exited.WithinAsync(ExitWait, time, cancellationToken))
                {
                    RequireSuccess(await running);
                }

                throw new BackupException($"the restore command has not read the whole dump{errors}");
            }

            await feeding;
            CloseInput(process);
            RequireSuccess(await running);
        }
        catch (Exception e) when (hasInput && BackupException.MayPass(e))
        {
            // A second attempt would find a part of the data.
            throw new BackupException(e.Message);
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAny(feeding);
            await process.DisposeAsync();
            await exited;
        }

        void RequireSuccess(int status)
        {
            if (status != 0)
            {
                throw new BackupException($"the restore command exited with status {status}{errors}");
            }
        }

        async Task FeedAsync(Stream dump, CancellationToken stop)
        {
            var buffer = new byte[ExecSession.ChunkBytes];
            while (await dump.ReadAsync(buffer, stop) is var count and > 0)
            {
                hasInput = true;
                try
                {
                    await process.WriteAsync(buffer.AsMemory(0, count), stop);
                }
                catch (IOException)
                {
                    isRefused = true;
                    throw;
                }
            }
        }
    }

    private static void CloseInput(IExecChannel process)
    {
        try
        {
            process.CloseInput();
        }
        catch (Exception e) when (e is IOException or System.Net.Sockets.SocketException)
        {
            // It has exited, and its status decides.
        }
    }

    private Task<IExecChannel> StartAsync(BackupCommand command, bool hasInput, CancellationToken cancellationToken)
    {
        if (string.IsNullOrWhiteSpace(command.Command) || command.TaskId.Length == 0)
        {
            throw new BackupException("the request has no command, or no task to run it");
        }

        return containers.ExecAsync(command.TaskId, SpecOf(command, hasInput), cancellationToken);
    }

    private sealed class OutputTail
    {
        private const int MaxBytes = 400;

        private byte[] _tail = [];

        public ValueTask WriteAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
        {
            cancellationToken.ThrowIfCancellationRequested();
            byte[] all = [.. _tail, .. data.Span];
            _tail = all[Math.Max(0, all.Length - MaxBytes)..];
            return default;
        }

        /// <summary>The last line after a colon; empty if there is none.</summary>
        public override string ToString()
        {
            var line = Encoding.UTF8.GetString(_tail).TrimEnd().Split('\n')[^1];
            return line.Length == 0 ? "" : ": " + string.Concat(line.Select(c => char.IsControl(c) ? ' ' : c)).Trim();
        }
    }
}
