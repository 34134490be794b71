using System.Globalization;
using SwarmOrleans.Contracts;
using static SwarmOrleans.Restic.ResticCommand;

namespace SwarmOrleans.Restic;

/// <summary>Does each operation with restic's commands.</summary>
internal sealed class ResticRepository(ResticLauncher launcher, TimeProvider time, LastingCache? cache = null)
    : IRepository
{
    private const int MaxListAttempts = 3;
    private const int MaxIdsPerCommand = 1000;

    // Somebody may be reading the repository with a lock. Giving up would pause or stop the tasks once more.
    private static readonly TimeSpan CompletionLockWait = TimeSpan.FromMinutes(10);

    public IRepositoryLocks Locks { get; } = new ResticLocks(launcher, time);

    public IRepository WithCache(string user)
    {
        var lasting = new LastingCache(launcher.CacheRoot, $"{user} {launcher.Location}", time);
        return new ResticRepository(launcher, time, lasting);
    }

    public void AddToCache(ReadOnlyMemory<byte> snapshotFile) => cache?.AddSnapshot(snapshotFile);

    public Task CreateAsync(CancellationToken cancellationToken) => launcher.RunAsync(Quick("init"), cancellationToken);

    public Task AddKeyAsync(string password, CancellationToken cancellationToken) =>
        launcher.RunAsync(Quick("key", "add") with { NewPassword = password }, cancellationToken);

    public async Task<SnapshotList> ListAsync(CancellationToken cancellationToken)
    {
        try
        {
            var list = await ListAsync(cache, cancellationToken);
            await NoteKeyAsync(cancellationToken);
            return list;
        }
        catch (ResticException e) when (cache is not null && e.Error == ResticError.Other && e.IsAboutRepository)
        {
            // The disk of the cache may be full.
            return await ListAsync(null, cancellationToken);
        }
    }

    public async Task<Upload> UploadAsync(
        string directory,
        BackupSnapshot snapshot,
        bool isLive,
        IReadOnlyList<string> excluded,
        CancellationToken cancellationToken)
    {
        directory = Path.TrimEndingDirectorySeparator(directory);
        var excludes = excluded.Select(path => $"--exclude={PatternOf(path)}");
        var isBesideDump = snapshot.Mode is BackupMode.Command or BackupMode.Base;
        var tags = isBesideDump ? DumpTags.Files : SnapshotTags.OfUpload(snapshot);
        var arguments = BackupArguments(snapshot, tags);
        var command = Transfer([.. arguments, .. excludes, "--", Path.GetFileName(directory)]) with
        {
            WorkingDirectory = Path.GetDirectoryName(directory) ?? "/",
            MayFilesVanish = isLive,
            Cache = cache,
        };
        var upload = ResticOutput.UploadOf(await launcher.RunAsync(command, cancellationToken));
        await NoteKeyAsync(cancellationToken);
        return upload with { SnapshotFile = cache?.ReadSnapshot(upload.SnapshotId) };
    }

    public async Task<Upload> UploadAsync(
        string file,
        Func<Stream, CancellationToken, Task> write,
        BackupSnapshot snapshot,
        CancellationToken cancellationToken)
    {
        // The writer runs only once, so a command that can be repeated waits for the lock.
        await launcher.RunAsync(Quick("cat", "config"), cancellationToken);

        var arguments = BackupArguments(snapshot, SnapshotTags.OfUpload(snapshot));
        var command = Transfer([.. arguments, "--stdin", $"--stdin-filename={file}"]);
        await using var process = await launcher.StartAsync(command, cancellationToken);
        var output = process.ReadOutputAsync();
        process.IsWaitingForCaller = true;
        await WriteInputAsync(process, write, cancellationToken);
        process.IsWaitingForCaller = false;
        await process.Input.DisposeAsync();
        await process.EnsureSuccessAsync();
        return ResticOutput.UploadOf(await output);
    }

    public async Task CompleteAsync(Upload upload, CancellationToken cancellationToken)
    {
        var tag = Quick("tag", "--add", SnapshotTags.OfCompletion(upload), "--", upload.SnapshotId);
        var output = await launcher.RunAsync(tag with { LockWait = CompletionLockWait }, cancellationToken);
        if (!ResticOutput.HasTagged(output))
        {
            throw new ResticException(
                ResticError.Other, $"restic: snapshot {upload.SnapshotId} is gone, or cannot be marked as complete");
        }
    }

    public async Task<string> RestoreAsync(string snapshotId, string directory, CancellationToken cancellationToken)
    {
        var target = Path.GetFullPath(directory);
        List<string> arguments = ["restore", "--no-lock", "--quiet", "--verify", "--target", target];
        if ((await ResticProgram.FindAsync(cancellationToken)).CanRestoreSparse)
        {
            arguments.Add("--sparse");
        }

        await launcher.RunAsync(Transfer([.. arguments, "--", snapshotId]), cancellationToken);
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
        var command = Transfer("dump", "--no-lock", "--quiet", "--", snapshotId, $"/{file}");
        await using var process = await launcher.StartAsync(command, cancellationToken);
        await process.Input.DisposeAsync();
        await using var stream = new ResticStream(process, isInput: false);
        await read(stream, cancellationToken);

        // Only the end shows whether restic has succeeded.
        await stream.CopyToAsync(Stream.Null, cancellationToken);
    }

    public async Task ForgetAsync(IReadOnlyList<string> snapshotIds, CancellationToken cancellationToken)
    {
        foreach (var batch in snapshotIds.Chunk(MaxIdsPerCommand))
        {
            var command = Transfer(["forget", "--quiet", "--", .. batch]) with { Cache = cache };
            await launcher.RunAsync(command, cancellationToken);
        }
    }

    public async Task<IReadOnlyList<string>> FindExpiredAsync(
        BackupSnapshot newest, BackupSettings settings, CancellationToken cancellationToken)
    {
        // Without any rule, everything is kept.
        if (settings is { KeepLast: 0, KeepHourly: 0, KeepDaily: 0, KeepWeekly: 0, KeepMonthly: 0 })
        {
            return [];
        }

        string[] arguments =
        [
            "forget", "--dry-run", "--no-lock", "--json", "--group-by=host",
            $"--host={BackupSeries.HostOf(newest)}", $"--tag={SnapshotTags.OfRetention(newest)}",
            $"--keep-last={settings.KeepLast}", $"--keep-daily={settings.KeepDaily}",
            $"--keep-weekly={settings.KeepWeekly}", $"--keep-monthly={settings.KeepMonthly}",
            $"--keep-hourly={settings.KeepHourly}",
        ];
        return ResticOutput.ExpiredOf(await launcher.RunAsync(Transfer(arguments), cancellationToken));
    }

    public Task PruneAsync(CancellationToken cancellationToken) =>
        launcher.RunAsync(Transfer("prune", "--quiet"), cancellationToken);

    public async Task MarkSeriesAsync(long series, CancellationToken cancellationToken)
    {
        const string Name = "recovery";
        using var directory = CacheDirectory.Create(time);
        await File.WriteAllTextAsync(Path.Combine(directory.FullName, Name), "", cancellationToken);
        var host = BackupSeries.HostOf(new BackupSnapshot { Owner = Name, Series = series });
        var command = Quick("backup", "--force", "--quiet", $"--host={host}", "--tag", SnapshotTags.SeriesMark, Name);
        await launcher.RunAsync(command with { WorkingDirectory = directory.FullName }, cancellationToken);
    }

    public Task<CheckResult> CheckAsync(DataSubset data, CancellationToken cancellationToken) =>
        new ResticRepair(launcher, time).CheckAsync(data, cancellationToken);

    public Task RepairAsync(CancellationToken cancellationToken) =>
        new ResticRepair(launcher, time).RunAsync(cancellationToken);

    public Task<IReadOnlyList<string>> FindDamagedAsync(
        IReadOnlyList<string> snapshotIds, CancellationToken cancellationToken) =>
        new ResticRepair(launcher, time).FindDamagedAsync(snapshotIds, cancellationToken);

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

    private static string PatternOf(string path) =>
        string.Concat(path.Select(c => c is '*' or '?' or '[' or '\\' ? $"\\{c}" : $"{c}"))
        + (path.EndsWith('/') ? "*" : "");

    private async Task<SnapshotList> ListAsync(LastingCache? lasting, CancellationToken cancellationToken)
    {
        // Without a lock, a snapshot can be replaced between being listed and being read. So one is unreadable only
        // if its file is there before and after an attempt to read it.
        string[] before = [];
        for (var attempt = 1; ; attempt++)
        {
            var command = Quick("snapshots", "--no-lock", "--json") with { Cache = lasting };
            await using var process = await launcher.StartAsync(command, cancellationToken);
            var output = await process.FinishAsync();
            var list = ResticOutput.SnapshotsOf(output, isWhole: !process.Errors.HasSkippedSnapshots);
            if (!process.Errors.HasSkippedSnapshots)
            {
                return list;
            }

            var files = await launcher.RunAsync(Quick("list", "snapshots", "--no-lock", "--quiet"), cancellationToken);
            var skipped = files.Split('\n', StringSplitOptions.RemoveEmptyEntries).Except(list.Ids).ToArray();
            if (attempt == MaxListAttempts || !skipped.Except(before).Any())
            {
                return list with { UnreadableIds = [.. skipped.Intersect(before).Order(StringComparer.Ordinal)] };
            }

            before = skipped;
        }
    }

    // Unless it is told which key the password opens, restic downloads one after the other in every run.
    private async Task NoteKeyAsync(CancellationToken cancellationToken)
    {
        if (cache is not { Exists: true, KeyId: "" })
        {
            return;
        }

        try
        {
            var command = Quick("key", "list", "--json") with { LockWait = TimeSpan.Zero };
            cache.KeyId = ResticOutput.CurrentKeyOf(await launcher.RunAsync(command, cancellationToken));
        }
        catch (ResticException)
        {
            // It needs a lock, which a full target refuses. The next run tries again.
        }
    }

    private string[] BackupArguments(BackupSnapshot snapshot, string tags)
    {
        var at = snapshot.Time?.ToDateTimeOffset() ?? time.GetUtcNow();
        var force = snapshot.Mode == BackupMode.Wal ? "--force=false" : "--force";
        return
        [
            "backup", force, "--json", "--quiet", $"--host={BackupSeries.HostOf(snapshot)}",
            "--tag", tags,
            "--time", at.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture),
        ];
    }
}
