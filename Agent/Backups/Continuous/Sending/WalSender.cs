using System.Text;
using System.Threading.Channels;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>
/// Relays one replication connection, and tells the server's position from a second one. A server that shuts down
/// waits for its receivers, so the relay ends soon after the server has closed that second connection (BAK-90).
/// </summary>
/// <param name="server">As it was described.</param>
/// <param name="connection">To its port.</param>
/// <param name="monitor">psql on a replication connection, which holds no database.</param>
/// <param name="stream">The manager's.</param>
/// <param name="time">The clock that the server has too.</param>
internal sealed class WalSender(
    PostgresServer server, IExecChannel connection, IExecChannel monitor, NodeStream stream, TimeProvider time)
{
    private const int MaxLineLength = 200;

    // Many commits then share one message, and one flush on the receiver's disk.
    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ShutdownGrace = TimeSpan.FromSeconds(2);

    // The line begins with the system identifier only while no commit can wait for a receiver.
    private static readonly byte[] Query = """
        SHOW synchronous_standby_names \gset
        \echo -n :synchronous_standby_names
        IDENTIFY_SYSTEM;

        """u8.ToArray();

    private readonly Channel<string> _lines = Channel.CreateBounded<string>(1);
    private readonly Channel<WalPosition> _answers = Channel.CreateBounded<WalPosition>(1);
    private readonly AsyncSignal _asked = new();
    private int _questions;
    private bool _isCatchingUp;

    public Task RunAsync(CancellationToken cancellationToken) => LoopGroup.RunAsync(
        cancellationToken,
        stop => connection.RunAsync(PassOutAsync, (_, _) => default, stop),
        PassInAsync,
        ReadMonitorAsync,
        PollAsync,
        AnswerAsync);

    private async ValueTask PassOutAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        if (data.IsEmpty)
        {
            await stream.EndDataAsync(cancellationToken);
            return;
        }

        await stream.WriteAsync(data, cancellationToken);
        var isFull = data.Length == ExecSession.ChunkBytes;
        if (!isFull && !_isCatchingUp)
        {
            await time.DelayAsync(BatchDelay, cancellationToken);
        }

        _isCatchingUp = isFull;
    }

    private async Task PassInAsync(CancellationToken cancellationToken)
    {
        while (await stream.ReadFrameAsync(cancellationToken) is { } frame)
        {
            if (frame.HasControl)
            {
                Interlocked.Increment(ref _questions);
                _asked.Set();
            }
            else
            {
                await connection.WriteAsync(frame.Data.Memory, cancellationToken);
            }
        }
    }

    private async Task ReadMonitorAsync(CancellationToken cancellationToken)
    {
        var errors = new OutputTail();
        var line = "";
        await monitor.RunAsync(CollectAsync, errors.WriteAsync, cancellationToken);
        await time.DelayAsync(ShutdownGrace, cancellationToken);
        throw new BackupException($"the server has closed its connection{errors}", isTransient: true);

        ValueTask CollectAsync(ReadOnlyMemory<byte> data, CancellationToken stop)
        {
            line += Encoding.UTF8.GetString(data.Span);
            if (line.EndsWith('\n') || line.Length > MaxLineLength)
            {
                _lines.Writer.TryWrite(line);
                line = "";
            }

            return default;
        }
    }

    // A slow receiver must not hold up the polls, because psql learns of a shutdown only by its next query.
    private async Task AnswerAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await stream.SendAsync(await _answers.Reader.ReadAsync(cancellationToken), cancellationToken);
        }
    }

    private async Task PollAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _asked.WaitAsync(PollInterval, time, cancellationToken);
            var isAsked = Interlocked.Exchange(ref _questions, 0) > 0;
            var before = time.GetUtcNow();
            await monitor.WriteAsync(Query, cancellationToken);
            var fields = (await _lines.Reader.ReadAsync(cancellationToken)).Split('|');
            if (fields.Length < 3 || fields[0] != server.SystemId || fields[1] != $"{server.Timeline}")
            {
                throw new BackupException(
                    "another server has answered, or synchronous_standby_names is set", isTransient: true);
            }

            if (isAsked)
            {
                var flushed = new WalPosition { Position = WalLayout.Parse(fields[2]), Time = before.ToTimestamp() };
                _answers.Writer.TryWrite(flushed);
            }
        }
    }
}
