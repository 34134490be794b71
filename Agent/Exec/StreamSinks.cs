using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Exec;

/// <summary>Feeds a session's output from a stream.</summary>
internal static class StreamSinks
{
    public static async Task CopyToSinkAsync(this Stream source, ByteSink sink, CancellationToken cancellationToken)
    {
        var buffer = new byte[ExecSession.ChunkBytes];
        while (await source.ReadAsync(buffer, cancellationToken) is > 0 and var count)
        {
            await sink(buffer.AsMemory(0, count), cancellationToken);
        }
    }
}
