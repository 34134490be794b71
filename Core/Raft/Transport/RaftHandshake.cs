using System.Buffers;
using System.IO.Pipelines;
using System.Text;

namespace SwarmOrleans.Raft.Transport;

/// <summary>
/// The handshake of a Raft connection: the caller's member address. The engine does not see certificates; this lets the address be checked against one.
/// </summary>
public static class RaftHandshake
{
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Writes it: a byte with the length, then host:port.</summary>
    public static async Task WriteAsync(PipeWriter output, string address, CancellationToken cancellationToken)
    {
        var text = Encoding.ASCII.GetBytes(address);
        await output.WriteAsync((byte[])[checked((byte)text.Length), .. text], cancellationToken);
    }

    /// <summary>Reads it.</summary>
    /// <returns>host:port; null when the other end says nothing in time or goes away.</returns>
    public static async Task<string?> ReadAsync(PipeReader input, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(HandshakeTimeout);
        try
        {
            while (true)
            {
                var read = await input.ReadAsync(timeout.Token);
                if (read.Buffer.Length > 0 && read.Buffer.Length > read.Buffer.FirstSpan[0])
                {
                    var text = read.Buffer.Slice(1, read.Buffer.FirstSpan[0]);
                    var address = Encoding.ASCII.GetString(text.ToArray());
                    input.AdvanceTo(text.End);
                    return address;
                }

                input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
                if (read.IsCompleted)
                {
                    return null;
                }
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return null;
        }
    }
}
