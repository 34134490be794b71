using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Restic;

/// <summary>Does each operation with restic's commands.</summary>
internal sealed class ResticRepository(ResticLauncher launcher, TimeProvider time) : IRepository
{
    private const int MaxAttempts = 5;
    private const int MaxListAttempts = 3;
    private static readonly TimeSpan Quick = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Slow = TimeSpan.FromMinutes(10);

    public Task CreateAsync(CancellationToken cancellationToken) => RunAsync(new(["init"], Quick), cancellationToken);

    public Task AddKeyAsync(string password, CancellationToken cancellationToken) =>
        RunLockingAsync(new(["key", "add"], Quick) { NewPassword = password }, cancellationToken);

    public Task UnlockAsync(CancellationToken cancellationToken) =>
        RunAsync(new(["unlock"], Quick), cancellationToken);

    public async Task<SnapshotList> ListAsync(CancellationToken cancellationToken)
    {
        // Without a lock, a snapshot can be replaced between being listed and being read.
        var command = new ResticCommand(["snapshots", "--no-lock", "--json"], Quick);
        for (var attempt = 1; ; attempt++)
        {
            await using var process = await launcher.StartAsync(command, cancellationToken);
            var output = await FinishAsync(process);
            if (!process.Errors.HasSkippedSnapshots)
            {
                return ResticOutput.SnapshotsOf(output);
            }

            if (attempt == MaxListAttempts)
            {
                throw process.Errors.ToException(0, "cannot read every snapshot");
            }
        }
    }

    public async Task<Upload> UploadAsync(
        string directory, BackupSnapshot snapshot, bool isLive, CancellationToken cancellationToken)
    {
        directory = Path.TrimEndingDirectorySeparator(directory);
        var command = new ResticCommand([.. BackupArguments(snapshot), "--", Path.GetFileName(directory)], Slow)
        {
            WorkingDirectory = Path.GetDirectoryName(directory) ?? "/",
        };
        return ResticOutput.UploadOf(await RunLockingAsync(command, cancellationToken, isLive));
    }

    public async Task<Upload> UploadAsync(
        string file,
        Func<Stream, CancellationToken, Task> write,
        BackupSnapshot snapshot,
        CancellationToken cancellationToken)
    {
        // The writer runs only once, so a command that can be repeated waits for the lock.
        await RunLockingAsync(new(["cat", "config"], Quick), cancellationToken);

        var command = new ResticCommand([.. BackupArguments(snapshot), "--stdin", $"--stdin-filename={file}"], Slow);
        await using var process = await launcher.StartAsync(command, cancellationToken);
        var output = process.ReadOutputAsync();
        await WriteInputAsync(process, write, cancellationToken);
        await process.Input.DisposeAsync();
        await process.EnsureSuccessAsync();
        return ResticOutput.UploadOf(await output);
    }

    public async Task CompleteAsync(Upload upload, CancellationToken cancellationToken)
    {
        string[] arguments = ["tag", "--add", SnapshotTags.OfCompletion(upload), "--", upload.SnapshotId];
        if (!ResticOutput.HasTagged(await RunLockingAsync(new(arguments, Quick), cancellationToken)))
        {
            throw new ResticException(
                ResticError.Other, $"restic: snapshot {upload.SnapshotId} is gone, or cannot be marked as complete");
        }
    }

    public async Task<string> RestoreAsync(string snapshotId, string directory, CancellationToken cancellationToken)
    {
        var target = Path.GetFullPath(directory);
        List<string> arguments = ["restore", "--no-lock", "--quiet", "--verify", "--target", target];
        if (ResticOutput.CanRestoreSparse(await RunAsync(new(["version"], Quick), cancellationToken)))
        {
            arguments.Add("--sparse");
        }

        await RunAsync(new([.. arguments, "--", snapshotId], Slow), cancellationToken);
        var entries = Directory.Exists(directory) ? Directory.GetFileSystemEntries(directory) : [];
        if (entries.Length != 1)
        {
            throw new ResticException(
                ResticError.Other, $"snapshot {snapshotId} must have exactly one entry, but has {entries.Length}");
        }

        return entries[0];
    }

    public async Task DumpAsync(
        string snapshotId,
        string file,
        Func<Stream, CancellationToken, Task> read,
        CancellationToken cancellationToken)
    {
        var command = new ResticCommand(["dump", "--no-lock", "--quiet", "--", snapshotId, $"/{file}"], Slow);
        await using var process = await launcher.StartAsync(command, cancellationToken);
        await process.Input.DisposeAsync();
        await using var stream = new ResticStream(process, isInput: false);
        await read(stream, cancellationToken);

        // Only the end shows whether restic has succeeded.
        await stream.CopyToAsync(Stream.Null, cancellationToken);
    }

    public async Task ForgetAsync(IReadOnlyList<string> snapshotIds, CancellationToken cancellationToken)
    {
        if (snapshotIds.Count > 0)
        {
            string[] arguments = ["forget", "--quiet", "--prune", "--", .. snapshotIds];
            await RunLockingAsync(new(arguments, Slow), cancellationToken);
        }
    }

    public async Task ApplyRetentionAsync(
        BackupSnapshot newest, BackupSettings settings, CancellationToken cancellationToken)
    {
        // Without any rule, everything is kept.
        if (settings is { KeepLast: 0, KeepDaily: 0, KeepWeekly: 0, KeepMonthly: 0 })
        {
            return;
        }

        string[] arguments =
        [
            "forget", "--quiet", "--prune", "--group-by=host",
            $"--host={newest.Owner}", $"--tag={SnapshotTags.OfRetention(newest)}",
            $"--keep-last={settings.KeepLast}", $"--keep-daily={settings.KeepDaily}",
            $"--keep-weekly={settings.KeepWeekly}", $"--keep-monthly={settings.KeepMonthly}",
        ];
        await RunLockingAsync(new(arguments, Slow), cancellationToken);
    }

    private static async Task WriteInputAsync(
        ResticProcess process, Func<Stream, CancellationToken, Task> write, CancellationToken cancellationToken)
    {
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var stream = new ResticStream(process, isInput: true);
        var writing = write(stream, cancellation.Token);
        await Task.WhenAny(writing, process.Ended);
        if (process.Ended.IsCompleted)
        {
            await cancellation.CancelAsync();
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await process.EnsureSuccessAsync();
        }

        await writing;
    }

    private static async Task<string> FinishAsync(ResticProcess process, bool mayFilesVanish = false)
    {
        await process.Input.DisposeAsync();
        var output = await process.ReadOutputAsync();
        await process.EnsureSuccessAsync(mayFilesVanish);
        return output;
    }

    private string[] BackupArguments(BackupSnapshot snapshot)
    {
        var at = snapshot.Time?.ToDateTimeOffset() ?? time.GetUtcNow();
        return
        [
            "backup", "--force", "--json", "--quiet", $"--host={snapshot.Owner}",
            "--tag", SnapshotTags.OfUpload(snapshot),
            "--time", at.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture),
        ];
    }

    private async Task<string> RunAsync(
        ResticCommand command, CancellationToken cancellationToken, bool mayFilesVanish = false)
    {
        await using var process = await launcher.StartAsync(command, cancellationToken);
        return await FinishAsync(process, mayFilesVanish);
    }

    private async Task<string> RunLockingAsync(
        ResticCommand command, CancellationToken cancellationToken, bool mayFilesVanish = false)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await RunAsync(command, cancellationToken, mayFilesVanish);
            }
            catch (ResticException e) when (e.Error == ResticError.Locked && attempt < MaxAttempts)
            {
                await Task.Delay(TimeSpan.FromSeconds(2 * (attempt - 1)), time, cancellationToken);
                await UnlockAsync(cancellationToken);
            }
        }
    }
}
