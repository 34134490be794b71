using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Net.Http.Headers;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>
/// Sends a request with a body while its response is read. What the task no longer takes is read and discarded, since
/// many clients look at the response only when they have sent everything.
/// </summary>
internal sealed class Upload(Exchange exchange, BackendConnection? connection, TimeProvider time)
{
    private static readonly Failure Stalled =
        new(FailureStage.Final, StatusCodes.Status408RequestTimeout, "the client has stopped sending its body");

    private readonly PipeReader _body = exchange.Context.Request.BodyReader;
    private readonly bool _isChunked = exchange.Context.Request.ContentLength is null;
    private readonly TaskCompletionSource _sent = new();
    private readonly TaskCompletionSource _invited = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _decided = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _running = Task.CompletedTask;
    private volatile bool _isDiscarding;
    private volatile bool _isReading;
    private volatile bool _isWhole;

    /// <summary>Completes when the task gets no more.</summary>
    public Task Sent => _sent.Task;

    /// <summary>Completes when Kestrel can no longer write "100 Continue" into the middle of the response.</summary>
    public Task Invited => _invited.Task;

    /// <summary>The task has been sent all of it.</summary>
    public bool IsWhole => _isWhole;

    /// <summary>For the body of a request that has gone to no task.</summary>
    public static Upload Discarding(Exchange exchange, TimeProvider time)
    {
        var upload = new Upload(exchange, connection: null, time);
        upload.Stop();
        upload.Start(new SendBuffer());
        return upload;
    }

    /// <param name="head">The request line and headers. The upload disposes of it.</param>
    public void Start(SendBuffer head) => _running = RunAsync(head);

    /// <summary>The task wants the body.</summary>
    public void Continue() => _decided.TrySetResult();

    /// <summary>
    /// A task that accepts the request early gets the rest, and so does one that is still writing its refusal. But a
    /// client that waits for an invitation gets none after a refusal.
    /// </summary>
    public void OnResponse(bool isRefusal)
    {
        if (isRefusal && !_isReading)
        {
            Stop();
        }

        _decided.TrySetResult();
    }

    /// <summary>The task gets no more of the body.</summary>
    public void Stop()
    {
        _isDiscarding = true;
        _decided.TrySetResult();
        _sent.TrySetResult();
    }

    /// <summary>After the response, waits a while for the rest of the body.</summary>
    public async Task EndAsync()
    {
        Stop();

        // HTTP/2 can refuse the rest without a reset of the connection, which would destroy the response.
        var lingering = exchange.IsHttp2 ? TimeSpan.Zero : ProxyLimits.LingeringTimeout;
        if (!_running.IsCompleted && !await _running.WithinAsync(lingering, time, CancellationToken.None))
        {
            _body.CancelPendingRead();
        }

        await _running;
    }

    private static Failure FailureOf(Exception error) => error switch
    {
        BadHttpRequestException { StatusCode: StatusCodes.Status408RequestTimeout } => Stalled,
        BadHttpRequestException refusal =>
            new Failure(FailureStage.Final, refusal.StatusCode, $"invalid request body: {refusal.Message}"),
        _ => Failure.ClientLeft,
    };

    private async Task RunAsync(SendBuffer buffer)
    {
        try
        {
            if (HttpSyntax.HasToken(exchange.Context.Request.Headers.Expect.ToString(), "100-continue"))
            {
                // The first read invites the client to send the body.
                await SendAsync(buffer);
                await _decided.Task.WithinAsync(ProxyLimits.ContinueTimeout, time, CancellationToken.None);
                if (_isDiscarding)
                {
                    return;
                }
            }

            _isReading = true;
            await CopyAsync(buffer);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // A client may stop sending once it has its answer.
            if (!_isDiscarding)
            {
                connection!.Abort(FailureOf(e));
            }
        }
        finally
        {
            buffer.Dispose();
            _invited.TrySetResult();
            _sent.TrySetResult();
        }
    }

    private async Task CopyAsync(SendBuffer buffer)
    {
        if (exchange.IsHttp2)
        {
            // Kestrel would close the connection, with all its other streams.
            exchange.Context.Features.Get<IHttpMinRequestBodyDataRateFeature>()?.MinDataRate = null;
        }

        for (var isLast = false; !isLast;)
        {
            // The headers share a write with a body that is already here, and do not wait for one that is not.
            if (!_body.TryRead(out var result))
            {
                await SendAsync(buffer);
                result = await ReadAsync();
            }

            EndInvitation();
            var piece = result.Buffer.Slice(0, Math.Min(result.Buffer.Length, ProxyLimits.BufferBytes));
            isLast = result.IsCompleted && piece.Length == result.Buffer.Length;
            Write(buffer, piece, isLast);
            _body.AdvanceTo(piece.End);
            if (isLast)
            {
                exchange.MarkBodyRead();
            }
            else if (result.IsCanceled)
            {
                connection?.Abort(Stalled);
                return;
            }

            await SendAsync(buffer);
        }

        _isWhole = !_isDiscarding;
    }

    private async ValueTask<ReadResult> ReadAsync()
    {
        var reading = _body.ReadAsync();
        EndInvitation();
        if (!exchange.IsHttp2)
        {
            return await reading;
        }

        using var timeout = new CancellationTokenSource(ProxyLimits.UploadTimeout, time);
        using var cancel = timeout.Token.Register(_body.CancelPendingRead);
        return await reading;
    }

    private void EndInvitation()
    {
        if (!_invited.Task.IsCompleted)
        {
            exchange.Context.Request.Headers.Remove(HeaderNames.Expect);
            _invited.SetResult();
        }
    }

    private void Write(SendBuffer buffer, in ReadOnlySequence<byte> piece, bool isLast)
    {
        if (!_isChunked)
        {
            buffer.Write(piece);
            return;
        }

        if (!piece.IsEmpty)
        {
            buffer.Write(piece.Length.ToString("x", CultureInfo.InvariantCulture));
            buffer.Write("\r\n");
            buffer.Write(piece);
            buffer.Write("\r\n");
        }

        if (isLast)
        {
            buffer.Write("0\r\n\r\n");
        }
    }

    private async ValueTask SendAsync(SendBuffer buffer)
    {
        if (!_isDiscarding && !buffer.Written.IsEmpty && !await connection!.TrySendAsync(buffer.Written))
        {
            Stop();
        }

        buffer.Clear();
    }
}
