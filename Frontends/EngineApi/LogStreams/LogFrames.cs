using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.LogStreams;

/// <summary>Log lines as the engine streams them: one line a frame, or bare for a task with a terminal.</summary>
/// <param name="IsFramed">Whether stdout and stderr are told apart.</param>
/// <param name="WithTimes">Whether each line begins with its time.</param>
/// <param name="WithDetails">Whether each line says which task it is from.</param>
internal sealed record LogFrames(bool IsFramed, bool WithTimes, bool WithDetails)
{
    private const int HeaderLength = 8;
    private const int TimeLength = 30;
    private const string Prefix = "com.docker.swarm.";

    /// <summary>Writes one line.</summary>
    public void Write(IBufferWriter<byte> output, LogMessage message)
    {
        var length = message.Data.Length;
        var time = "";
        if (WithTimes)
        {
            Span<char> text = stackalloc char[TimeLength];
            time = $"{text[..TimeText.Format(message.Timestamp, text, allDecimals: true)]} ";
            length += time.Length;
        }

        var details = WithDetails ? Details(message) + " " : "";
        length += Encoding.UTF8.GetByteCount(details);
        var isOpen = message.Data.Length == 0 || message.Data[^1] != (byte)'\n';
        if (IsFramed)
        {
            WriteHeader(output, message.Stream == LogStream.Stderr ? (byte)2 : (byte)1, length + (isOpen ? 1 : 0));
        }

        Encoding.UTF8.GetBytes(time, output);
        Encoding.UTF8.GetBytes(details, output);
        output.Write(message.Data.Span);
        if (isOpen)
        {
            output.Write("\n"u8);
        }
    }

    /// <summary>Writes an error that ends the client's reading.</summary>
    public void WriteError(IBufferWriter<byte> output, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text + "\n");
        if (IsFramed)
        {
            WriteHeader(output, 3, bytes.Length);
        }

        output.Write(bytes);
    }

    private static void WriteHeader(IBufferWriter<byte> output, byte stream, int length)
    {
        var header = output.GetSpan(HeaderLength);
        header[..HeaderLength].Clear();
        header[0] = stream;
        BinaryPrimitives.WriteInt32BigEndian(header[4..], length);
        output.Advance(HeaderLength);
    }

    private static string Details(LogMessage message) => string.Join(',', message.Attrs
        .Select(a => (a.Key, a.Value))
        .Append(($"{Prefix}node.id", message.Context.NodeId))
        .Append(($"{Prefix}service.id", message.Context.ServiceId))
        .Append(($"{Prefix}task.id", message.Context.TaskId))
        .OrderBy(a => a.Item1, StringComparer.Ordinal)
        .Select(a => $"{Escape(a.Item1)}={Escape(a.Item2)}"));

    // As in a query: a space is a plus.
    private static string Escape(string text) => Uri.EscapeDataString(text).Replace("%20", "+", StringComparison.Ordinal);
}
