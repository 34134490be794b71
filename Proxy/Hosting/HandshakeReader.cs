using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace SwarmOrleans.Proxy;

/// <summary>
/// Moves a TLS handshake to the thread pool. Its key exchange and signature take as long as dozens of requests, which
/// would wait for the thread that polls the sockets.
/// </summary>
internal sealed class HandshakeReader(PipeReader input, PipeWriter output) : PipeReader, IDuplexPipe
{
    private bool _isEstablished;
    private bool _hasRead;

    /// <summary>Judged by the first read, since the ClientHello of GnuTLS fits in one TCP segment.</summary>
    public bool IsGnuTls { get; private set; }

    PipeReader IDuplexPipe.Input => this;

    PipeWriter IDuplexPipe.Output => output;

    /// <summary>Connection middleware. It must come before TLS.</summary>
    public static async Task BeginAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var transport = connection.Transport;
        var reader = new HandshakeReader(transport.Input, transport.Output);
        connection.Features.Set(reader);
        connection.Transport = reader;
        try
        {
            await next(connection);
        }
        finally
        {
            connection.Transport = transport;
        }
    }

    /// <summary>Connection middleware. It must come after TLS.</summary>
    public static Task EndAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        connection.Features.Get<HandshakeReader>()!._isEstablished = true;
        return next(connection);
    }

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        _isEstablished ? input.ReadAsync(cancellationToken) : ReadAndYieldAsync(cancellationToken);

    public override bool TryRead(out ReadResult result) => input.TryRead(out result);

    public override void AdvanceTo(SequencePosition consumed) => input.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) =>
        input.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);

    private async ValueTask<ReadResult> ReadAndYieldAsync(CancellationToken cancellationToken)
    {
        var result = await input.ReadAsync(cancellationToken);
        await Task.Yield();
        if (!_hasRead)
        {
            _hasRead = true;
            IsGnuTls = ClientHello.IsFromGnuTls(result.Buffer);
        }

        return result;
    }
}
