using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>One connection of pg_receivewal. Like the real one, it takes any WAL at the right position.</summary>
internal sealed class SimRelay(SimWorld world, string serverNodeId, SimSpool spool, WalCommand receive)
{
    private readonly SimPostgres _postgres = world.Wal.Postgres;
    private readonly string _run = world.Wal.Postgres.RunOf(serverNodeId, receive.TaskId);
    private readonly int _turn = spool.Turn;
    private ulong _sent = spool.Files.FirstPosition;

    private WalEntry Head => _postgres.HeadOn(serverNodeId)!;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            // A message may end within a record.
            await TravelAsync(200, cancellationToken);
            Send(Head.Record.Next - (ulong)world.Group.Random.Next(100));
            await TravelAsync(200, cancellationToken);
            Send(Head.Record.Next);
        }
    }

    public async Task<WalReply> ProbeAsync(CancellationToken cancellationToken)
    {
        await TravelAsync(20, cancellationToken);
        var position = world.Saboteur.Does(InjectedBug.ConfirmBlindly) ? 0 : Head.Record.Next;
        var flushed = new WalPosition { Position = position, Time = _postgres.Clock.GetUtcNow().ToTimestamp() };
        var reply = new WalReply();
        for (var poll = 0; poll < 10 && reply is { IsConfirmed: false, Seal: "" }; poll++)
        {
            await TravelAsync(200, cancellationToken);
            reply = world.Wal.Use(spool, open => open.Inspect(flushed));
        }

        return reply;
    }

    private async Task TravelAsync(int milliseconds, CancellationToken cancellationToken)
    {
        await world.LocalVolumes.TravelAsync(serverNodeId, milliseconds, cancellationToken);
        var isConnected = world.Agents[spool.NodeId] is { IsUp: true, IsIsolated: false } && spool.Turn == _turn;
        if (!isConnected || _postgres.RunOf(serverNodeId, receive.TaskId) != _run)
        {
            throw new NodeStreamException("the receiver has lost its connection", isTransient: true);
        }

        if (_sent < _postgres.OldestOn(serverNodeId) || _sent > Head.Record.Next)
        {
            throw new NodeStreamException("the server lacks the requested WAL", isTransient: true);
        }

        world.Wal.RequireRoom(spool.NodeId);
    }

    private void Send(ulong until)
    {
        if (world.Wal.IsStalled || until <= _sent)
        {
            return;
        }

        foreach (var entry in Head.History().TakeWhile(entry => entry.Record.End > _sent))
        {
            spool.Files.Incoming.Put(entry.Record, Head.Timeline, _sent, until);
            if (world.Saboteur.Does(InjectedBug.ReceiveInPlace))
            {
                spool.Files.Kept.Put(entry.Record, Head.Timeline, _sent, until);
            }
        }

        spool.Files.Incoming.Flush();
        _sent = until;
    }
}
