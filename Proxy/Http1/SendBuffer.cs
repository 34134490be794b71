using System.Buffers;

namespace SwarmOrleans.Proxy;

/// <summary>The bytes of one write to a task, in pooled memory.</summary>
internal sealed class SendBuffer : IDisposable
{
    private byte[] _bytes = ArrayPool<byte>.Shared.Rent(4 << 10);
    private int _length;

    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, _length);

    /// <summary>Writes each character as one byte.</summary>
    public void Write(ReadOnlySpan<char> text)
    {
        // Most pieces have a few characters, for which Encoding.Latin1 takes longer to start than to convert.
        var bytes = Extend(text.Length);
        for (var i = 0; i < text.Length; i++)
        {
            bytes[i] = text[i] <= byte.MaxValue ? (byte)text[i] : (byte)'?';
        }
    }

    public void Write(in ReadOnlySequence<byte> bytes) => bytes.CopyTo(Extend((int)bytes.Length));

    public void WriteHeader(string name, string? value)
    {
        Write(name);
        Write(": ");
        Write(value);
        Write("\r\n");
    }

    public void Clear() => _length = 0;

    public void Dispose() => ArrayPool<byte>.Shared.Return(_bytes);

    private Span<byte> Extend(int count)
    {
        if (_length + count > _bytes.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(_length + count);
            Written.CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_bytes);
            _bytes = larger;
        }

        _length += count;
        return _bytes.AsSpan(_length - count, count);
    }
}
