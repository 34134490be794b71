using System.Globalization;

namespace SwarmOrleans.Proxy;

/// <summary>Takes the framing off a response's body, piece by piece. It does no I/O.</summary>
internal sealed class BodyDecoder
{
    private const int MaxLineBytes = 4 << 10;

    private State _state;
    private long _left;

    public BodyDecoder(ResponseHead head)
    {
        _left = head.ContentLength ?? 0;
        _state = head switch
        {
            { IsChunked: true } => State.ChunkSize,
            { ContentLength: null } => State.UntilClose,
            { ContentLength: 0 } => State.Complete,
            _ => State.Counted,
        };
    }

    private enum State
    {
        Counted,
        UntilClose,
        ChunkSize,
        ChunkData,
        ChunkEnd,
        Trailers,
        Complete,
    }

    public bool IsComplete => _state == State.Complete;

    /// <summary>The body ends with the connection.</summary>
    public bool EndsAtClose => _state == State.UntilClose;

    public List<(string Name, string Value)>? Trailers { get; private set; }

    /// <summary>Returns the number of bytes used; 0 if it needs more, or is complete.</summary>
    /// <param name="input">The bytes received.</param>
    /// <param name="data">Those of the used bytes that are content.</param>
    /// <exception cref="ForwardingException">The chunks are invalid.</exception>
    public int Read(ReadOnlySpan<byte> input, out ReadOnlySpan<byte> data)
    {
        data = [];
        switch (_state)
        {
            case State.UntilClose:
                data = input;
                return data.Length;
            case State.Counted or State.ChunkData:
                data = input[..(int)Math.Min(input.Length, _left)];
                _left -= data.Length;
                if (_left == 0)
                {
                    _state = _state == State.Counted ? State.Complete : State.ChunkEnd;
                }

                return data.Length;
            case State.ChunkSize or State.ChunkEnd:
                return ReadLine(input);
            case State.Trailers:
                return ReadTrailers(input);
            default:
                return 0;
        }
    }

    private int ReadLine(ReadOnlySpan<byte> input)
    {
        var end = input[..Math.Min(input.Length, MaxLineBytes)].IndexOf((byte)'\n');
        if (end < 0 && input.Length < MaxLineBytes)
        {
            return 0;
        }

        if (end < 0 || !TryReadLine(input[..end].TrimEnd((byte)'\r')))
        {
            throw ForwardingException.InvalidResponse("its chunks are malformed");
        }

        return end + 1;
    }

    private bool TryReadLine(ReadOnlySpan<byte> line)
    {
        if (_state == State.ChunkEnd)
        {
            _state = State.ChunkSize;
            return line.IsEmpty;
        }

        var extension = line.IndexOf((byte)';');
        var digits = (extension < 0 ? line : line[..extension]).TrimEnd(" \t"u8);
        var isNumber = long.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out _left);
        _state = _left == 0 ? State.Trailers : State.ChunkData;
        return isNumber && _left >= 0;
    }

    private int ReadTrailers(ReadOnlySpan<byte> input)
    {
        var length = HeaderBlock.LengthOf(input);
        if (length > 0)
        {
            Trailers = HeaderBlock.Parse(input[..length]);
            _state = State.Complete;
        }

        return length;
    }
}
