using Google.Protobuf;

namespace SwarmOrleans.Contracts;

/// <summary>Carries a message that may exceed a frame, as all the data of one direction of a node stream.</summary>
public static class LargeMessages
{
    private const int MaxBytes = 16 << 20;

    /// <summary>Sends the message, and half-closes.</summary>
    public static async Task SendAsync(NodeStream stream, IMessage message, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(stream);
        foreach (var part in message.ToByteArray().Chunk(NodeStream.FrameBytes))
        {
            await stream.WriteAsync(part, cancellationToken);
        }

        await stream.EndDataAsync(cancellationToken);
    }

    /// <summary>Fills an empty message.</summary>
    public static async Task ReceiveAsync(NodeStream stream, IMessage message, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(stream);
        using var bytes = new MemoryStream();
        while (await stream.ReadAsync(cancellationToken) is { } part)
        {
            part.WriteTo(bytes);
            if (bytes.Length > MaxBytes)
            {
                throw new NodeStreamException($"the message is larger than {MaxBytes >> 20} MiB");
            }
        }

        try
        {
            message.MergeFrom(bytes.ToArray());
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new NodeStreamException($"invalid message: {e.Message}");
        }
    }
}
