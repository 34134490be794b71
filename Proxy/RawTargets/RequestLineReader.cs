using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace SwarmOrleans.Proxy;

/// <summary>
/// Lets HTTP/1 targets with # or bytes above ASCII past Kestrel, which refuses them: it remembers such a target, and
/// overwrites those bytes. Lengths and line ends stay, so the framing cannot change.
/// </summary>
internal sealed class RequestLineReader(PipeReader input, PipeWriter output) : PipeReader, IDuplexPipe
{
    private static readonly SearchValues<byte> Refused =
        SearchValues.Create([(byte)'#', .. Enumerable.Range(0x80, 0x80).Select(value => (byte)value)]);

    private bool _expectsRequest = true;

    /// <summary>The current request's target; null if Kestrel has it unchanged.</summary>
    public string? MaskedTarget { get; private set; }

    PipeReader IDuplexPipe.Input => this;

    PipeWriter IDuplexPipe.Output => output;

    /// <summary>Connection middleware. It must come after TLS.</summary>
    public static async Task UseAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var transport = connection.Transport;
        var protocol = connection.Features.Get<ITlsApplicationProtocolFeature>()?.ApplicationProtocol ?? default;
        if (!protocol.Span.SequenceEqual("h2"u8))
        {
            var reader = new RequestLineReader(transport.Input, transport.Output);
            connection.Features.Set(reader);
            connection.Transport = reader;
        }

        try
        {
            await next(connection);
        }
        finally
        {
            connection.Transport = transport;
        }
    }

    /// <summary>The next byte begins a request, or the connection is about to close.</summary>
    public void ExpectRequest()
    {
        MaskedTarget = null;
        _expectsRequest = true;
    }

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        _expectsRequest ? ReadRequestAsync(cancellationToken) : input.ReadAsync(cancellationToken);

    public override bool TryRead(out ReadResult result)
    {
        var hasRead = input.TryRead(out result);
        if (hasRead && _expectsRequest)
        {
            Inspect(result.Buffer);
        }

        return hasRead;
    }

    public override void AdvanceTo(SequencePosition consumed) => input.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) =>
        input.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> ReadRequestAsync(CancellationToken cancellationToken)
    {
        var result = await input.ReadAsync(cancellationToken);
        Inspect(result.Buffer);
        return result;
    }

    private void Inspect(in ReadOnlySequence<byte> received)
    {
        var reader = new SequenceReader<byte>(received);
        reader.AdvancePastAny((byte)'\r', (byte)'\n');
        if (!reader.TryReadTo(out ReadOnlySequence<byte> line, (byte)'\n'))
        {
            return;
        }

        _expectsRequest = false;
        if (line.IsSingleSegment && !line.FirstSpan.ContainsAny(Refused))
        {
            return;
        }

        if (Encoding.Latin1.GetString(line).Split(' ') is [var method, var target, _]
            && target.Any(character => Refused.Contains((byte)character)))
        {
            MaskedTarget = target;
            foreach (var segment in line.Slice(method.Length + 1, target.Length))
            {
                foreach (ref var value in MemoryMarshal.AsMemory(segment).Span)
                {
                    value = Refused.Contains(value) ? (byte)'_' : value;
                }
            }
        }
    }
}
