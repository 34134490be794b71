using System.Numerics;
using Google.Protobuf;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// The file with the managers' state: batches of changes, each followed by its checksum. A batch is an
/// <see cref="AssignmentsMessage"/> with changes, and a checksum one with only <c>results_in</c>. Protobuf merges
/// concatenated messages, so a release that expects a single COMPLETE message reads the same state. Pure.
/// </summary>
internal static class SnapshotFormat
{
    private const uint ChangeTag = (AssignmentsMessage.ChangesFieldNumber << 3) | LengthDelimited;
    private const uint ChecksumTag = (AssignmentsMessage.ResultsInFieldNumber << 3) | LengthDelimited;
    private const uint LengthDelimited = (uint)WireFormat.WireType.LengthDelimited;

    public static byte[] Batch(IEnumerable<AssignmentChange> changes)
    {
        var batch = new AssignmentsMessage { Changes = { changes } }.ToByteArray();
        return [.. batch, .. new AssignmentsMessage { ResultsIn = Checksum(batch) }.ToByteArray()];
    }

    /// <summary>The state after the last intact batch. A file of an earlier release has no checksum.</summary>
    /// <exception cref="IOException">The first batch is damaged.</exception>
    public static AssignmentsMessage Read(byte[] content)
    {
        var intact = IntactLength(content);
        var message = AssignmentsMessage.Parser.ParseFrom(content, 0, intact > 0 ? intact : content.Length);
        if (intact == 0 && message.ResultsIn.Length > 0)
        {
            throw new IOException("the saved network state has a wrong checksum");
        }

        return message;
    }

    private static int IntactLength(byte[] content)
    {
        using var input = new CodedInputStream(content);
        var intact = 0;
        var changesEnd = 0;
        try
        {
            while (input.ReadTag() is var tag and (ChangeTag or ChecksumTag))
            {
                if (tag == ChangeTag)
                {
                    input.SkipLastField();
                    changesEnd = (int)input.Position;
                }
                else if (input.ReadString() == Checksum(content.AsSpan(intact..changesEnd)))
                {
                    intact = (int)input.Position;
                    changesEnd = intact;
                }
                else
                {
                    break;
                }
            }
        }
        catch (InvalidProtocolBufferException)
        {
            // A crash or a full disk has torn the last batch.
        }

        return intact;
    }

    private static string Checksum(ReadOnlySpan<byte> data)
    {
        var crc = uint.MaxValue;
        foreach (var value in data)
        {
            crc = BitOperations.Crc32C(crc, value);
        }

        return $"{~crc:x8}";
    }
}
