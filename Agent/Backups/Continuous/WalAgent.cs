using System.Collections.Concurrent;
using Docker.DotNet;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Exec;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;
using Verb = SwarmOrleans.Contracts.WalCommand.Types.Verb;

namespace SwarmOrleans.Agent.Backups;

/// <summary>The agent's side of continuous backups: for a server of this node, and for the spools of others.</summary>
internal sealed class WalAgent(
    DockerClient client,
    IBackupContainers containers,
    NodeSpools spools,
    PostgresTools tools,
    IRepositories repositories,
    TimeProvider time)
{
    private const long MinRoomBytes = 128 << 20;

    private readonly ServerSessions _sessions = new(containers, time);
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _turns = new();
    private readonly KeyedGate _receivers = new();
    private readonly KeyedGate _uploads = new();

    public PostgresTools Tools => tools;

    public async Task ServeAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        var command = await stream.ReceiveAsync<WalCommand>(cancellationToken);
        try
        {
            switch (command.Verb)
            {
                case Verb.Send:
                    await SendAsync(command, stream, cancellationToken);
                    break;
                case Verb.Receive:
                    await ReceiveAsync(command, stream, cancellationToken);
                    break;
                case Verb.Export:
                    await SpoolTransfer.SendAsync(spools, command, stream, cancellationToken);
                    break;
                default:
                    await stream.RequestAsync<Empty>(
                        async stop => await stream.SendAsync(await RunAsync(command, stop), stop), cancellationToken);
                    break;
            }
        }
        catch (Exception e) when (BackupException.IsExpected(e))
        {
            throw new NodeStreamException(e.Message, BackupException.MayPass(e));
        }
    }

    private async Task<WalReply> RunAsync(WalCommand command, CancellationToken cancellationToken)
    {
        var reply = new WalReply { IsOutdated = true };
        switch (command.Verb)
        {
            case Verb.Describe:
                return await _sessions.DescribeAsync(command.TaskId, command.Script, cancellationToken);
            case Verb.Prepare:
                await PrepareAsync(command, cancellationToken);
                return new WalReply();
            case Verb.Inspect:
                return await spools.UseAsync(command.ChainId, spool => spool.Compare(command.Fork), cancellationToken);
            case Verb.Fence or Verb.Seal:
                await TakeTurnAsync(command, async stop => reply = await FenceAsync(command, stop), cancellationToken);
                return reply;
            case Verb.Upload or Verb.Trim or Verb.Drop:
                await _uploads.RunAsync(
                    command.ChainId,
                    async () => reply = await ArchiveAsync(command, cancellationToken),
                    cancellationToken);
                return reply;
            default:
                throw new BackupException($"invalid WAL command {command.Verb}");
        }
    }

    private async Task SendAsync(WalCommand command, NodeStream stream, CancellationToken cancellationToken)
    {
        string[] line = ["psql", "--no-psqlrc", "-qAt", "--set=ON_ERROR_STOP=1", "--dbname=replication=true"];
        await using var monitor = await _sessions.StartAsync(
            command.TaskId, command.Server, command.Password, line, cancellationToken);
        var container = await containers.InspectTaskAsync(command.TaskId, cancellationToken)
            ?? throw new BackupException("the server has stopped", isTransient: true);
        var request = new ExecRequest { PortForward = command.Server.Port };
        await using var port = await ContainerChannels.OpenAsync(client, container.ID, request, cancellationToken);
        await new WalSender(command.Server, port, monitor, stream, time).RunAsync(cancellationToken);
    }

    private async Task PrepareAsync(WalCommand command, CancellationToken cancellationToken)
    {
        await RepositoryOf(command).ListAsync(cancellationToken);
        var image = await tools.FindImageAsync(command.Server, command.Image, cancellationToken);
        await spools.MakeRoomAsync(MinRoomBytes, cancellationToken);
        string[] line = [$"{command.Server.Programs}/pg_receivewal", "--version"];
        await tools.RunAsync(
            new ToolRun($"check-{command.TaskId}", "pg_receivewal", image, line),
            container => container.RequireSuccessAsync(cancellationToken),
            cancellationToken);
    }

    private async Task ReceiveAsync(WalCommand command, NodeStream stream, CancellationToken cancellationToken)
    {
        var image = await tools.FindImageAsync(command.Server, command.Image, cancellationToken);
        await spools.MakeRoomAsync(MinRoomBytes, cancellationToken);
        await TakeTurnAsync(command, RunReceiverAsync, cancellationToken);
        throw new BackupException("the spool takes no WAL from this connection", isTransient: true);

        async Task RunReceiverAsync(CancellationToken stop)
        {
            if (command.Position > 0)
            {
                await spools.CreateAsync(command.ChainId, stop);
            }

            if (await FenceAsync(command, stop) is { Span: not null, Seal: "" })
            {
                await new WalReceiver(spools, tools, command, stream, time).RunAsync(image, stop);
            }
        }
    }

    private Task<WalReply> FenceAsync(WalCommand command, CancellationToken cancellationToken) =>
        spools.UseAsync(command.ChainId, spool => spool.Fence(command), cancellationToken);

    // Ends the chain's receiver, and runs the work until a later command does the same. A deposed leader ends none.
    private async Task TakeTurnAsync(
        WalCommand command, Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        var id = command.ChainId;
        var check = await spools.UseAsync(id, s => new() { IsOutdated = s.IsOutdated(command) }, cancellationToken);
        if (check.IsOutdated)
        {
            return;
        }

        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _turns.AddOrUpdate(id, turn, (_, earlier) =>
        {
            earlier.TrySetResult();
            return turn;
        });
        try
        {
            await LoopGroup.RunAsync(
                cancellationToken, stop => _receivers.RunAsync(id, () => RunAloneAsync(stop), stop), GiveWayAsync);
        }
        finally
        {
            _turns.TryRemove(new(id, turn));
        }

        async Task RunAloneAsync(CancellationToken stop)
        {
            await tools.RemoveAsync(id);
            await work(stop);
        }

        async Task GiveWayAsync(CancellationToken stop)
        {
            await turn.Task.WaitAsync(stop);
            throw new BackupException("a later command has taken over the spool", isTransient: true);
        }
    }

    private async Task<WalReply> ArchiveAsync(WalCommand command, CancellationToken cancellationToken)
    {
        var id = command.ChainId;
        if (command.Verb == Verb.Drop)
        {
            await TakeTurnAsync(command, stop => spools.DropAsync(id, stop), cancellationToken);
            return new WalReply();
        }

        if (command.Verb == Verb.Trim)
        {
            return await spools.UseAsync(id, spool => spool.Trim(command.Position), cancellationToken);
        }

        var reply = await spools.UseAsync(id, spool => spool.InspectForUpload(), cancellationToken);
        if (reply.Span is { Until: not null } span && span.End > span.Start)
        {
            using var files = await spools.DirectoryAsync(id, cancellationToken);
            var snapshot = new BackupSnapshot(command.Item.Snapshot) { Wal = span };
            reply.SnapshotFile = await SpoolUpload.RunAsync(
                RepositoryOf(command), files.KeptPath, snapshot, cancellationToken);
        }

        return reply;
    }

    private IRepository RepositoryOf(WalCommand command) => repositories.Open(
        command.Access, BackupNames.RepositoryOf(command.Item.Volume, BackupMode.Wal), command.Item.Password);
}
