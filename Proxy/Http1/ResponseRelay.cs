using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Primitives;

namespace SwarmOrleans.Proxy;

/// <summary>Passes a response on. Whatever has arrived is sent before the proxy waits for more.</summary>
internal sealed class ResponseRelay(Exchange exchange, BackendConnection connection, ResponseHead head)
{
    private static readonly Failure Truncated =
        Failure.BadGateway("the task closed the connection during its response");

    private readonly HttpResponse _response = exchange.Context.Response;

    public static void CopyHeaders(ResponseHead head, HttpResponse response)
    {
        foreach (var (name, value) in head.Headers)
        {
            if (!HttpSyntax.IsHopByHop(name))
            {
                // Append would drop an empty value.
                response.Headers[name] = StringValues.Concat(response.Headers[name], value);
            }
        }
    }

    /// <summary>Returns whether the connection can take another request.</summary>
    /// <exception cref="ForwardingException">The body is invalid or incomplete, or the client has left.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<bool> RunAsync()
    {
        CopyHead();
        var hasNoContent = head.Status is StatusCodes.Status204NoContent or StatusCodes.Status205ResetContent;
        var hasBody = !hasNoContent
            && head.Status != StatusCodes.Status304NotModified
            && exchange.Context.Request.Method != "HEAD";
        _response.ContentLength = hasNoContent ? null : head.ContentLength;
        using var compressor = exchange.Route!.Spec.Compress ? Compression.Begin(exchange.Context, hasBody) : null;
        exchange.AcceptResponse(head.Status);
        if (!hasBody)
        {
            return head.KeepsAlive && !MaySendStrayBody();
        }

        var decoder = new BodyDecoder(head);
        await _response.StartAsync();
        CopyReceived(decoder, compressor);
        while (!decoder.IsComplete)
        {
            compressor?.Flush();
            await _response.BodyWriter.FlushAsync();
            if (await connection.ReceiveAsync())
            {
                CopyReceived(decoder, compressor);
            }
            else if (decoder.EndsAtClose)
            {
                break;
            }
            else
            {
                throw new ForwardingException(Truncated);
            }
        }

        compressor?.Finish();
        CopyTrailers(decoder);
        return head.KeepsAlive && decoder.IsComplete;
    }

    // Some servers send a body where there must be none, and it would be taken for the next response.
    private bool MaySendStrayBody()
    {
        var hasOwnEnd = head.Status is StatusCodes.Status204NoContent or StatusCodes.Status304NotModified;
        return head.IsChunked || head.ContentLength > 0 || (head.ContentLength is null && !hasOwnEnd);
    }

    private void CopyHead()
    {
        var isOwnReason = head.Reason.Length > 0 && head.Reason != ReasonPhrases.GetReasonPhrase(head.Status);
        if (isOwnReason && Ascii.IsValid(head.Reason))
        {
            exchange.Context.Features.GetRequiredFeature<IHttpResponseFeature>().ReasonPhrase = head.Reason;
        }

        _response.StatusCode = head.Status;
        CopyHeaders(head, _response);

        // Such a response says which protocol is required.
        if (head.Status == StatusCodes.Status426UpgradeRequired && !exchange.IsHttp2)
        {
            _response.Headers.Upgrade = head.Upgrade;
        }
    }

    private void CopyReceived(BodyDecoder decoder, Compressor? compressor)
    {
        while (decoder.Read(connection.Received.Span, out var data) is > 0 and var used)
        {
            exchange.NoteAnswer();
            if (compressor is not null)
            {
                compressor.Write(data);
            }
            else if (!data.IsEmpty)
            {
                _response.BodyWriter.Write(data);
            }

            connection.Consume(used);
        }
    }

    private void CopyTrailers(BodyDecoder decoder)
    {
        if (decoder.Trailers is not { Count: > 0 } trailers || !_response.SupportsTrailers())
        {
            return;
        }

        foreach (var (name, value) in trailers)
        {
            if (!HttpSyntax.IsHopByHop(name))
            {
                _response.AppendTrailer(name, value);
            }
        }
    }
}
