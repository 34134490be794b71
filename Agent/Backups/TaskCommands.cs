using System.Text;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Opens a dump, and passes it to <paramref name="read"/>.</summary>
internal delegate Task DumpReader(Func<Stream, CancellationToken, Task> read, CancellationToken cancellationToken);

/// <summary>Runs a service's backup and restore commands in its task.</summary>
internal sealed class TaskCommands(IBackupContainers containers, TimeProvider time)
{
    private const int MaxStarts = 3;
    private const int MaxDescriptionBytes = 1 << 20;

    private static readonly TimeSpan ExitWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromHours(1);
    private static readonly string[] ConflictWords = ["unique", "duplicate", "already exists", "foreign key"];

    /// <summary>Refuses a downloaded dump that lacks the closing line of the command's preset.</summary>
    public static async Task RequireOfPresetAsync(
        BackupCommand command, Stream file, CancellationToken cancellationToken)
    {
        var bytes = new byte[Math.Min(file.Length, OutputTail.MaxBytes)];
        var end = new OutputTail();
        file.Position = file.Length - bytes.Length;
        await file.ReadExactlyAsync(bytes, cancellationToken);
        await end.WriteAsync(bytes, cancellationToken);
        RequireOfPreset(command, end);
    }

    /// <summary>What the task listens on, for the dump's snapshot; empty if it does not tell.</summary>
    public async Task<string> ListenersAsync(BackupCommand command, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ProbeTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return (await Listeners.ReadAsync(ShellOf(command), either.Token))?.Text ?? "";
        }
        catch (Exception) when (timeout.IsCancellationRequested)
        {
            return "";
        }
    }

    /// <summary>What the dump of a preset will stand for.</summary>
    public async Task<DumpContents> DescribeAsync(BackupCommand command, CancellationToken cancellationToken)
    {
        using var output = new MemoryStream(new byte[MaxDescriptionBytes]);
        var describe = new BackupCommand(command) { Command = command.DescribeCommand, ClosingLine = "" };
        try
        {
            await DumpAsync(describe, new BackupReply(), output, cancellationToken);
        }
        catch (NotSupportedException)
        {
            throw new BackupException($"the server's description is longer than {MaxDescriptionBytes >> 20} MiB");
        }

        var text = Encoding.UTF8.GetString(output.ToArray(), 0, (int)output.Position);
        return DumpDescriptions.Parse(text, command.DumpedMounts);
    }

    /// <summary>Copies the command's output. Fails if the command does, or its output is empty or cut off.</summary>
    public async Task DumpAsync(
        BackupCommand command, BackupReply reply, Stream output, CancellationToken cancellationToken)
    {
        var errors = new OutputTail();
        var end = new OutputTail();
        var isEmpty = true;
        var container = ShellOf(command);
        var timeout = command.CommandTimeout?.ToTimeSpan() ?? DefaultTimeout;
        using var silence = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, cancellationToken);
        int status;
        try
        {
            var shell = await container.FindPipefailAsync(command, either.Token);
            reply.HasPipefail = shell is not null;
            await using var process = await container.StartAsync(
                shell, command.Command, hasInput: false, cancellationToken);
            silence.CancelAfter(timeout);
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

        if (!end.IsClosedBy(command.ClosingLine))
        {
            throw new BackupException(
                $"the dump is incomplete: it does not end with \"{command.ClosingLine}\"{errors}", isTransient: true);
        }

        async ValueTask WriteAsync(ReadOnlyMemory<byte> data, CancellationToken stop)
        {
            isEmpty &= data.IsEmpty;
            await end.WriteAsync(data, stop);
            silence.CancelAfter(Timeout.InfiniteTimeSpan);
            await output.WriteAsync(data, stop);
            silence.CancelAfter(timeout);
        }
    }

    /// <summary>Loads a downloaded dump into the command's task.</summary>
    public async Task LoadAsync(BackupCommand command, Stream file, CancellationToken cancellationToken)
    {
        await RequireOfPresetAsync(command, file, cancellationToken);
        file.Position = 0;
        await LoadAsync(command, (read, stop) => read(file, stop), cancellationToken);
    }

    /// <summary>Loads a dump into the command's task.</summary>
    public async Task LoadAsync(BackupCommand command, DumpReader readDump, CancellationToken cancellationToken)
    {
        var container = ShellOf(command);
        try
        {
            // A server that is unhealthy afterwards keeps its data, and the restore's next step reports it.
            ContainerInspector inspect = stop => containers.InspectTaskAsync(command.TaskId, stop);
            await LoadAsync(container, inspect, command, readDump, cancellationToken);
        }
        catch (BackupException e) when (IsConflict(e))
        {
            throw new BackupException(
                $"{e.Message}; a client may have written during the load: stop all clients, and restore again");
        }
    }

    /// <summary>Waits for the server, and runs the restore command. Its input ends only after the whole dump.</summary>
    /// <returns>False if the server fails its health check on the loaded data.</returns>
    public async Task<bool> LoadAsync(
        ContainerShell container,
        ContainerInspector inspect,
        BackupCommand command,
        DumpReader readDump,
        CancellationToken cancellationToken)
    {
        var health = new HealthWait(inspect, time);
        var hasServer = await AwaitServerAsync(container, health, command, cancellationToken);
        var shell = await container.FindPipefailAsync(command, cancellationToken);

        // Every user of the host can read a command line, so the accounts precede the dump on the input.
        var script = command.Accounts.Length > 0 ? $"IFS= read -r own_accounts\n{command.Command}" : command.Command;
        var process = await container.StartAsync(shell, script, hasInput: true, cancellationToken);
        try
        {
            await PassAsync(process, command, readDump, cancellationToken);
        }
        catch (BackupException e) when (!hasServer)
        {
            throw new BackupException(
                $"{e.Message}; no server was listening yet, so give the service a health check that waits for it");
        }

        return await health.AfterLoadAsync(cancellationToken);
    }

    private async Task<bool> AwaitServerAsync(
        ContainerShell container, HealthWait health, BackupCommand command, CancellationToken cancellationToken)
    {
        for (var start = 1; ; start++)
        {
            // A preset knows when its server is ready, and a health check may need the data.
            var isHealthy = await health.BeforeLoadAsync(command.ReadyCommand.Length == 0, cancellationToken);
            try
            {
                return await new ServerWait(container, time).RunAsync(command, isHealthy, cancellationToken);
            }
            catch (TaskException e) when (e.IsTemporary && start < MaxStarts)
            {
                // An image runs no init script again after one has failed, so its next start may succeed.
                await time.DelayAsync(ExitWait, cancellationToken);
            }
        }
    }

    private static bool IsConflict(BackupException error) =>
        ConflictWords.Any(word => error.Message.Contains(word, StringComparison.OrdinalIgnoreCase));

    private static void RequireOfPreset(BackupCommand command, OutputTail end)
    {
        if (!end.IsClosedBy(command.ClosingLine))
        {
            throw new BackupException(
                $"the dump does not end with \"{command.ClosingLine}\"; if another command has made it, "
                + $"load it with {BackupNames.ModeLabel}=command and the restore command of that time");
        }
    }

    /// <summary>Feeds a dump to a restore command that has started.</summary>
    public async Task PassAsync(
        IExecChannel process, BackupCommand command, DumpReader readDump, CancellationToken cancellationToken)
    {
        var end = new OutputTail();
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
            RequireOfPreset(command, end);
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
            if (command.Accounts.Length > 0)
            {
                await process.WriteAsync(Encoding.UTF8.GetBytes(command.Accounts), stop);
            }

            var buffer = new byte[ExecSession.ChunkBytes];
            while (await dump.ReadAsync(buffer, stop) is var count and > 0)
            {
                hasInput = true;
                await end.WriteAsync(buffer.AsMemory(0, count), stop);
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

    public ContainerShell ShellOf(BackupCommand command)
    {
        if (string.IsNullOrWhiteSpace(command.Command) || command.TaskId.Length == 0)
        {
            throw new BackupException("the request has no command, or no task to run it");
        }

        return new ContainerShell((spec, stop) => containers.ExecAsync(command.TaskId, spec, stop));
    }
}
