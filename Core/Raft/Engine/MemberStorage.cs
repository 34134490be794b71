using System.Net;
using DotNext.Buffers;
using DotNext.Net;
using DotNext.Net.Cluster.Consensus.Raft.Membership;

namespace SwarmOrleans.Raft.Engine;

/// <summary>The group's members as of the last applied change, in a file that is replaced whole.</summary>
internal sealed class MemberStorage(string file) : PersistentClusterConfigurationStorage<EndPoint>(file)
{
    /// <summary>Takes over the members that another one knows, unless this one knows any. Every change that is in the log supersedes them.</summary>
    public async Task LearnAsync(IEnumerable<EndPoint> members, CancellationToken cancellationToken)
    {
        IClusterConfigurationStorage<EndPoint> storage = this;
        var known = await storage.LoadConfigurationAsync(cancellationToken);
        if (known.Members.Count == 0)
        {
            await storage.SaveConfigurationAsync(members.Aggregate(known, (all, member) => all.Add(member)), 0, cancellationToken);
        }
    }

    protected override void Encode(EndPoint address, ref BufferWriterSlim<byte> output) => output.WriteEndPoint(address);

    protected override EndPoint Decode(ref SequenceReader reader) => reader.ReadEndPoint();
}
