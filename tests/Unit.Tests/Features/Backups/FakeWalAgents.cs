using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.OffsiteBackups;
using Verb = SwarmOrleans.Contracts.WalCommand.Types.Verb;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>An idle PostgreSQL, and receivers that have all of its WAL.</summary>
internal sealed class FakeWalAgents(BackupWorld world, TimeProvider time) : IWalAgents
{
    private const ulong Position = 100;

    private readonly Dictionary<string, WalSpan> _spools = [];

    public string Refusal { get; set; } = "";

    /// <summary>The commands that fail, each on one node.</summary>
    public HashSet<(string NodeId, Verb Verb)> Faults { get; } = [];

    public Task<WalReply> RunAsync(string nodeId, WalCommand command, CancellationToken cancellationToken)
    {
        if (Faults.Contains((nodeId, command.Verb)))
        {
            return Task.FromException<WalReply>(new NodeStreamException("it is broken"));
        }

        var now = time.GetUtcNow().ToTimestamp();
        if (command.Verb == Verb.Receive)
        {
            var id = command.ChainId;
            _spools[id] = new WalSpan { ChainId = id, End = Position, Until = now, Server = command.Server };
            _spools[id].Digest = ByteString.CopyFromUtf8("digest");
        }

        var span = _spools.GetValueOrDefault(command.ChainId);
        var reply = new WalReply { Span = span, Position = Position, IsConfirmed = true, SpoolBytes = 1 };
        if (command.Verb == Verb.Upload && span is not null)
        {
            var snapshot = new BackupSnapshot(command.Item.Snapshot) { Wal = span };
            world.At($"{command.Access.Url}/wal/volumes/{command.Item.Volume}").Add(snapshot, "WAL");
        }
        else if (command.Verb == Verb.Describe)
        {
            reply.Refusal = Refusal;
            reply.Server = Refusal.Length > 0 ? null : new() { SegmentBytes = 1024, UnloggedTables = { "app.cache" } };
        }

        return Task.FromResult(reply);
    }

    public Task RelayAsync(
        string serverNodeId,
        string receiverNodeId,
        WalCommand receive,
        Func<WalProbe, CancellationToken, Task> supervise,
        CancellationToken cancellationToken) =>
        supervise(stop => RunAsync(receiverNodeId, receive, stop), cancellationToken);
}
