using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Makes a volume's content at a point in time, with a data directory that was shut down cleanly.</summary>
/// <param name="tools">Runs the server.</param>
/// <param name="command">Has the point, its image and wal-replay.sh.</param>
/// <param name="repository">That of the continuous backups.</param>
/// <param name="directory">An empty directory to work in, without symbolic links in its path.</param>
internal sealed class WalReplayer(PostgresTools tools, BackupCommand command, IRepository repository, string directory)
{
    /// <summary>PostgreSQL's default shared buffers, and its processes.</summary>
    public const long MemoryBytes = 192 << 20;

    private readonly BackupSnapshot _point = command.Items[0].Snapshot;
    private readonly string _wal = Path.Combine(directory, "wal");

    /// <summary>After the run: what is wrong with the content; empty for nothing.</summary>
    public string Warning { get; private set; } = "";

    /// <summary>After the run: where the content's WAL continues the WAL that was replayed.</summary>
    public WalFork? Fork { get; private set; }

    private WalReplay Replay => _point.Replay;

    private WalSpan Base => Replay.Base.Wal;

    /// <returns>The name of the content in the directory. It is not synced yet.</returns>
    public async Task<string> RunAsync(CancellationToken cancellationToken)
    {
        const string Name = "content";
        var content = Path.Combine(directory, Name);
        var data = Path.TrimEndingDirectorySeparator(Path.Join(content, Base.Server.DataPath));
        var image = await FindImageAsync(cancellationToken);
        ReplayTarget? target = null;
        await RunBothAsync(
            stop => DownloadBaseAsync(content, data, stop),
            async stop => target = await DownloadWalAsync(stop),
            cancellationToken);

        var log = RequireDirectory(Path.Combine(data, "pg_wal"));
        using var own = new SegmentDirectory(log);
        var hasWal = target is not null;
        target ??= ReplayTarget.Find(own, Replay, cancellationToken);
        var route = new ReplayRoute(_point, target);
        Fork = hasWal ? AddWal(own, log, target, route) : route.ForkIn(own);
        await VolumeFiles.RemoveAsync(_wal, cancellationToken);
        await RunToolAsync("chown", ["-R", "-h", $"--reference={data}", "--", data], Stream.Null, cancellationToken);
        try
        {
            await RunServerAsync(image, data, target, route, cancellationToken);
        }
        catch (BackupException e) when (IsFaultOfBackup(e, target))
        {
            throw Fault(e.Message);
        }

        return Name;
    }

    private static BackupException Fault(string error) => new(error) { Fault = new ReplayFault { Error = error } };

    // Every base backup would meet a full disk, or the DROP DATABASE whose error names an earlier point.
    private static bool IsFaultOfBackup(BackupException error, ReplayTarget target) =>
        !DiskFullException.IsCauseOf(error)
        && (target.EarlierPoint.Length == 0 || !error.Message.Contains(target.EarlierPoint, StringComparison.Ordinal));

    private static string RequireDirectory(string path)
    {
        if (!Directory.Exists(path) || VolumeFiles.RealPath(path) != path)
        {
            throw Fault($"the backup has no directory {Path.GetFileName(path)}");
        }

        return path;
    }

    // The failure of one cancels the other.
    private static Task RunBothAsync(
        Func<CancellationToken, Task> first, Func<CancellationToken, Task> second, CancellationToken cancellationToken)
    {
        var running = 2;
        return LoopGroup.RunAsync(cancellationToken, s => RunOneAsync(first, s), s => RunOneAsync(second, s));

        async Task RunOneAsync(Func<CancellationToken, Task> work, CancellationToken stop)
        {
            await work(stop);
            if (Interlocked.Decrement(ref running) > 0)
            {
                await Task.Delay(Timeout.Infinite, stop);
            }
        }
    }

    private static async Task RunToolAsync(
        string program, string[] arguments, Stream input, CancellationToken cancellationToken)
    {
        await using var tool = new ToolProcess(program, arguments, stopsAtWarning: true);
        VolumeFiles.EnlargePipe(tool.Input);
        try
        {
            await input.CopyToAsync(tool.Input, 1 << 20, cancellationToken);
            await tool.Input.DisposeAsync();
        }
        catch (IOException e) when (e is not ResticException)
        {
            // It has exited, and its status decides.
        }

        var (status, error) = await tool.Exit.WaitAsync(cancellationToken);
        if (status != 0 || error is not null)
        {
            var cause = error ?? $"{program} exited with {status}";
            var failure = new IOException($"cannot unpack the base backup: {cause}");
            if (DiskFullException.IsCauseOf(failure))
            {
                throw failure;
            }

            throw Fault(failure.Message);
        }
    }

    private async Task<string> FindImageAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await tools.FindImageAsync(_point.Wal.Server, command.Image, cancellationToken);
        }
        catch (Exception e) when (BackupException.IsExpected(e))
        {
            // That says nothing against the backup.
            var remedy = $"if it is gone, give its name to a later image of PostgreSQL {_point.Wal.Server.Major}";
            throw new BackupException($"the replay needs the server's image: {e.Message}; {remedy}", isTransient: true);
        }
    }

    private async Task DownloadBaseAsync(string content, string data, CancellationToken cancellationToken)
    {
        if (Replay.Base.Contents is { FilesId.Length: > 0 } contents)
        {
            var files = await repository.RestoreAsync(contents.FilesId, $"{content}-files", cancellationToken);
            Directory.Move(RequireDirectory(files), content);
        }
        else
        {
            Directory.CreateDirectory(content);
            DirectoryOwnership.Apply(content, Replay.Base.Ownership);
        }

        // Only in an empty directory does tar follow no link that leads outside.
        if (VolumeFiles.HasData(RequireDirectory(data)))
        {
            throw Fault("the backup has other files in the place of the data directory");
        }

        string[] arguments =
        [
            "--extract", "--file=-", "--blocking-factor=512", "--read-full-records", "--no-same-owner",
            "--warning=no-timestamp", $"--directory={data}",
        ];
        await repository.DumpAsync(
            Replay.Base.Id,
            BackupNames.DumpFile,
            (archive, stop) => RunToolAsync("tar", arguments, archive, stop),
            cancellationToken);
    }

    // Null for the base backup alone. A later part has more of the segment that two of them share, or its sequel.
    private async Task<ReplayTarget?> DownloadWalAsync(CancellationToken cancellationToken)
    {
        if (Replay.End == 0)
        {
            return null;
        }

        Directory.CreateDirectory(_wal);
        var layout = new WalLayout(Base.Server);
        var parts = Replay.Parts.Count > 0 ? Replay.Parts : Replay.WalIds.Select(id => new WalPart { SnapshotId = id });
        foreach (var part in parts)
        {
            var isSpool = part.NodeId.Length > 0;
            var source = isSpool
                ? part.Directory
                : RequireDirectory(await repository.RestoreAsync(part.SnapshotId, $"{_wal}-part", cancellationToken));
            foreach (var file in new DirectoryInfo(source).GetFiles().Where(file => WalLayout.IsSegmentName(file.Name)))
            {
                // After a full disk, the next attempt needs the spool's files again.
                var path = Path.Combine(_wal, layout.NameOf(layout.StartOf(file.Name)));
                File.Delete(path);
                if (isSpool)
                {
                    file.CopyTo(path);
                }
                else
                {
                    file.MoveTo(path);
                }
            }
        }

        using var wal = new SegmentDirectory(_wal);
        return ReplayTarget.Find(wal, Replay, cancellationToken);
    }

    private WalFork AddWal(SegmentDirectory own, string log, ReplayTarget target, ReplayRoute route)
    {
        var layout = new WalLayout(Base.Server);
        using var wal = new SegmentDirectory(_wal);
        if (!layout.AreEqual(own, wal, Base.Start, Base.End))
        {
            throw Fault($"the WAL does not continue base backup {BackupNames.ShortId(Replay.Base)}");
        }

        // The reader has found each of these to be a regular file.
        var fork = route.ForkIn(wal);
        for (var at = layout.SegmentOf(Base.Start); at < target.LastRecord?.End; at += layout.SegmentBytes)
        {
            var path = Path.Combine(log, route.NameOf(at));
            File.Move(Path.Combine(_wal, layout.NameOf(at)), path, overwrite: true);
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write);

            // PostgreSQL reads ahead, and would refuse the pages of a timeline after its target.
            RandomAccess.SetLength(file, (long)Math.Min(layout.SegmentBytes, route.End - at));
            RandomAccess.SetLength(file, (long)layout.SegmentBytes);
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        if (route.History() is { Length: > 0 } history)
        {
            var path = Path.Combine(log, $"{route.Timeline:X8}.history");
            File.Delete(path);
            File.WriteAllText(path, history);
        }

        return fork;
    }

    private Task RunServerAsync(
        string image, string data, ReplayTarget target, ReplayRoute route, CancellationToken cancellationToken)
    {
        var server = _point.Wal.Server;
        List<string> added =
        [
            $"shared_preload_libraries={(target.NeedsLibraries ? server.Libraries : "")}",
            target.Setting,

            // The next chain begins with the fork's segment, which the last checkpoint must not remove.
            $"wal_keep_size={(server.SegmentBytes >> 20) * 2}MB",
        ];
        if (route.Timeline != Base.Server.Timeline)
        {
            added.Add($"recovery_target_timeline={route.Timeline}");
        }

        var settings = server.Settings.Concat(added).Select(setting => $"--{setting}");
        string[] line = ["/bin/sh", "-ec", command.Command, "sh", server.Programs, PostgresTools.Mounted, .. settings];
        var key = $"replay-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(directory)), 0, 8)}";
        var run = new ToolRun(key, "the replay", image, line)
        {
            Directory = data,
            User = Base.Server.Owner,
            Variables = ["PGPORT=5432", $"EARLIER_POINT={target.EarlierPoint}"],
        };
        return tools.RunAsync(run, FinishAsync, cancellationToken);

        async Task FinishAsync(IsolatedContainer container)
        {
            await container.RequireSuccessAsync(cancellationToken);
            Warning = await container.LastOutputLineAsync(cancellationToken);
        }
    }
}
