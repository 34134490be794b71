using System.Net.Sockets;
using System.Threading.Channels;
using SwarmOrleans.Agent.Exec;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>One connection of pg_receivewal, which reaches its server only through the manager's stream.</summary>
internal sealed class WalReceiver(
    NodeSpools spools, PostgresTools tools, WalCommand command, NodeStream stream, TimeProvider time)
{
    private const int MaxPolls = 10;
    private const long CheckedBytes = 8 << 20;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly Channel<WalPosition> _questions = Channel.CreateBounded<WalPosition>(1);

    /// <summary>Returns or fails when the connection has ended.</summary>
    public async Task RunAsync(string image, CancellationToken cancellationToken)
    {
        using var files = await spools.DirectoryAsync(command.ChainId, cancellationToken);
        using var directory = Entry.OpenRoot(files.IncomingPath);

        // The real path may be too long for a socket's address.
        var address = $"{directory.SharedPath}/.s.PGSQL.5432";
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(address));
        File.SetUnixFileMode(address, SpoolDirectory.Shared);
        listener.Listen(1);

        // --synchronous only flushes at once. The timeout keeps a frozen receiver from delaying a shutdown.
        string[] line =
        [
            $"{command.Server.Programs}/pg_receivewal", "--synchronous", "--no-loop", "--no-password",
            "--status-interval=1", $"--directory={PostgresTools.Mounted}", $"--host={PostgresTools.Mounted}",
            "--port=5432", $"--username={command.Server.Role}",
        ];
        var run = new ToolRun(command.ChainId, "pg_receivewal", image, line)
        {
            Directory = files.IncomingPath,
            Variables =
                [$"PGPASSWORD={command.Password}", "PGOPTIONS=-c wal_sender_timeout=5s", "PGAPPNAME=swarmorleans"],
        };
        Exception? interruption = null;
        await tools.RunAsync(
            run,
            container => LoopGroup.RunAsync(cancellationToken, container.RequireSuccessAsync, ServeAsync),
            cancellationToken);
        throw interruption ?? new BackupException("the server has ended the stream", isTransient: true);

        // These explain the receiver's exit better than its log.
        async Task ServeAsync(CancellationToken stop)
        {
            try
            {
                await RelayAsync(listener, stop);
            }
            catch (Exception e) when (e is BackupException or NodeStreamException)
            {
                interruption = e;
            }
        }
    }

    private async Task RelayAsync(Socket listener, CancellationToken cancellationToken)
    {
        await using var receiver = new NetworkStream(await listener.AcceptAsync(cancellationToken), ownsSocket: true);
        await stream.SendAsync(new WalReply(), cancellationToken);
        await LoopGroup.RunAsync(cancellationToken, stop => PassInAsync(receiver, stop), PassOutAsync, AnswerAsync);

        async Task PassOutAsync(CancellationToken stop)
        {
            await receiver.CopyToSinkAsync(stream.WriteAsync, stop);
            throw new IOException("pg_receivewal has closed its connection");
        }
    }

    private async Task PassInAsync(NetworkStream receiver, CancellationToken cancellationToken)
    {
        long uncheckedBytes = 0;
        while (await stream.ReadFrameAsync(cancellationToken) is { } frame)
        {
            if (frame.HasControl)
            {
                _questions.Writer.TryWrite(WalPosition.Parser.ParseFrom(frame.Control));
            }
            else if (frame.EndOfData)
            {
                receiver.Socket.Shutdown(SocketShutdown.Send);
            }
            else
            {
                await receiver.WriteAsync(frame.Data.Memory, cancellationToken);
                uncheckedBytes += frame.Data.Length;
            }

            if (uncheckedBytes > CheckedBytes)
            {
                uncheckedBytes = 0;
                await spools.RequireRoomAsync(0, cancellationToken);
            }
        }
    }

    private async Task AnswerAsync(CancellationToken cancellationToken)
    {
        await foreach (var flushed in _questions.Reader.ReadAllAsync(cancellationToken))
        {
            var reply = new WalReply();
            for (var poll = 0; poll < MaxPolls && reply is { IsConfirmed: false, Seal: "" }; poll++)
            {
                await time.DelayAsync(PollInterval, cancellationToken);
                reply = await spools.UseAsync(command.ChainId, spool => spool.Inspect(flushed), cancellationToken);
            }

            await spools.RequireRoomAsync(0, cancellationToken);
            await stream.SendAsync(reply, cancellationToken);
        }
    }
}
