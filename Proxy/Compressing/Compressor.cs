using System.Buffers;
using System.IO.Compression;

namespace SwarmOrleans.Proxy;

/// <summary>Writes one body as gzip, without blocking.</summary>
internal sealed class Compressor : IDisposable
{
    private static readonly ZLibCompressionOptions Options = new() { CompressionLevel = 4 };

    private readonly IBufferWriter<byte> _output;
    private readonly MemoryStream _compressed = new();
    private readonly GZipStream _gzip;
    private bool _hasInput;

    public Compressor(IBufferWriter<byte> output)
    {
        _output = output;
        _gzip = new GZipStream(_compressed, Options, leaveOpen: true);
    }

    public void Write(ReadOnlySpan<byte> data)
    {
        if (!data.IsEmpty)
        {
            _hasInput = true;
            _gzip.Write(data);
        }
    }

    /// <summary>Outputs all that a client needs to decompress the data so far.</summary>
    public void Flush()
    {
        if (_hasInput)
        {
            _gzip.Flush();
            Drain();
        }
    }

    /// <summary>Outputs the rest and the checksum.</summary>
    public void Finish()
    {
        _gzip.Dispose();
        Drain();
    }

    public void Dispose() => _gzip.Dispose();

    private void Drain()
    {
        if (_compressed.Length > 0)
        {
            _output.Write(_compressed.GetBuffer().AsSpan(0, (int)_compressed.Length));
            _compressed.SetLength(0);
        }
    }
}
