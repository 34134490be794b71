using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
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
        if (target is not null)
        {
            AddWal(own, log, target);
        }

        target ??= ReplayTarget.Find(own, Replay, cancellationToken);
        await VolumeFiles.RemoveAsync(_wal, cancellationToken);
        await RunToolAsync("chown", ["-R", "-h", $"--reference={data}", "--", data], Stream.Null, cancellationToken);
        await RunServerAsync(image, data, target, cancellationToken);
        return Name;
    }

    private static string RequireDirectory(string path)
    {
        if (!Directory.Exists(path) || VolumeFiles.RealPath(path) != path)
        {
            throw new BackupException($"the backup has no directory {Path.GetFileName(path)}");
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
            throw new IOException($"cannot unpack the base backup: {error ?? $"{program} exited with {status}"}");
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
            throw new BackupException("the backup has other files in the place of the data directory");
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

    // Null for the base backup alone. A later snapshot has more of the segment that two of them share.
    private async Task<ReplayTarget?> DownloadWalAsync(CancellationToken cancellationToken)
    {
        if (Replay.End == 0)
        {
            return null;
        }

        Directory.CreateDirectory(_wal);
        foreach (var id in Replay.WalIds)
        {
            var part = RequireDirectory(await repository.RestoreAsync(id, $"{_wal}-part", cancellationToken));
            foreach (var file in new DirectoryInfo(part).GetFiles().Where(file => WalLayout.IsSegmentName(file.Name)))
            {
                file.MoveTo(Path.Combine(_wal, file.Name), overwrite: true);
            }
        }

        using var wal = new SegmentDirectory(_wal);
        return ReplayTarget.Find(wal, Replay, cancellationToken);
    }

    private void AddWal(SegmentDirectory own, string log, ReplayTarget target)
    {
        var layout = new WalLayout(Base.Server);
        using var wal = new SegmentDirectory(_wal);
        if (!layout.AreEqual(own, wal, Base.Start, Base.End))
        {
            throw new BackupException($"the WAL does not continue base backup {BackupNames.ShortId(Replay.Base)}");
        }

        // The reader has found each of these to be a regular file.
        for (var at = layout.SegmentOf(Base.Start); at < target.LastRecord?.End; at += layout.SegmentBytes)
        {
            var path = Path.Combine(log, layout.NameOf(at));
            File.Move(Path.Combine(_wal, layout.NameOf(at)), path, overwrite: true);
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
            RandomAccess.SetLength(file, (long)layout.SegmentBytes);
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    private Task RunServerAsync(string image, string data, ReplayTarget target, CancellationToken cancellationToken)
    {
        var server = _point.Wal.Server;
        var libraries = $"shared_preload_libraries={(target.NeedsLibraries ? server.Libraries : "")}";
        var settings = server.Settings.Append(libraries).Append(target.Setting).Select(setting => $"--{setting}");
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
