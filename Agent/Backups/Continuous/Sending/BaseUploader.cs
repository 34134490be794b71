using System.Text;
using System.Text.RegularExpressions;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Uploads a base backup of the very run of a server that its chain has joined.</summary>
internal sealed partial class BaseUploader(ServerSessions sessions, TimeProvider time)
{
    private const int MaxLogLength = 64 << 10;

    private static readonly TimeSpan SilenceLimit = TimeSpan.FromHours(1);

    private static readonly string[] Line =
    [
        "pg_basebackup", "--pgdata=-", "--format=tar", "--wal-method=fetch", "--checkpoint=fast", "--no-manifest",
        "--verbose",
    ];

    public async Task<Upload> RunAsync(DumpSource source, BackupCommand command, CancellationToken cancellationToken)
    {
        var snapshot = source.Item.Snapshot;
        var span = snapshot.Wal;
        var found = await sessions.DescribeAsync(command.TaskId, command.DescribeCommand, cancellationToken);
        if (found.Server?.StartTime != span.Server.StartTime)
        {
            var cause = found.Refusal.Length > 0 ? found.Refusal : "the server has just restarted";
            throw new BackupException(cause, isTransient: true);
        }

        if (source.Directory.Length == 0)
        {
            throw new BackupException("swarmd cannot access the volume");
        }

        snapshot.Contents = new DumpContents { Directories = { new DataDirectory { Path = span.Server.DataPath } } };
        var links = DataLinks.Pack(source.Directory, span.Server.DataPath);
        var upload = await source.Repository.UploadAsync(
            BackupNames.DumpFile,
            async (output, stop) =>
            {
                await output.WriteAsync(links, stop);
                await WriteAsync(command.TaskId, span, found.Password, output, stop);
            },
            snapshot,
            cancellationToken);
        return upload with { Wal = span };
    }

    [GeneratedRegex(@"start point: (\S+) on timeline.*end point: (\S+)", RegexOptions.Singleline)]
    private static partial Regex Points();

    [GeneratedRegex("error: .{1,400}")]
    private static partial Regex Error();

    private async Task WriteAsync(
        string taskId, WalSpan span, string password, Stream output, CancellationToken cancellationToken)
    {
        var log = new StringBuilder();
        using var silence = new CancellationTokenSource(SilenceLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, cancellationToken);
        await using var process = await sessions.StartAsync(taskId, span.Server, password, Line, cancellationToken);
        try
        {
            var status = await process.RunAsync(PassAsync, LogAsync, either.Token);
            if (status != 0)
            {
                throw new BackupException(
                    $"pg_basebackup exited with status {status}: {Error().Match(log.ToString())}", isTransient: true);
            }
        }
        catch (OperationCanceledException) when (silence.IsCancellationRequested)
        {
            throw new BackupException("pg_basebackup printed nothing for an hour", isTransient: true);
        }

        var points = Points().Match(log.ToString()).Groups;
        span.Start = WalLayout.Parse(points[1].Value);
        span.End = WalLayout.Parse(points[2].Value);
        span.Until = time.GetUtcNow().ToTimestamp();

        ValueTask PassAsync(ReadOnlyMemory<byte> data, CancellationToken stop)
        {
            silence.CancelAfter(SilenceLimit);
            return output.WriteAsync(data, stop);
        }

        ValueTask LogAsync(ReadOnlyMemory<byte> data, CancellationToken stop)
        {
            log.Append(log.Length < MaxLogLength ? Encoding.UTF8.GetString(data.Span) : "");
            return default;
        }
    }
}
