using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;

namespace SwarmOrleans.Proxy;

/// <summary>Sends a request to one task over HTTP/1.1, exactly once, and passes its response on.</summary>
/// <param name="exchange">The request.</param>
/// <param name="pool">The task's connections.</param>
/// <param name="time">Clock.</param>
/// <param name="abandoned">Ends the attempt, unless the response has begun.</param>
internal sealed class Http1Attempt(
    Exchange exchange, ConnectionPool pool, TimeProvider time, CancellationToken abandoned)
{
    private const int MaxInterimResponses = 100;

    private static readonly Failure Unanswered =
        Failure.Unanswered("the task closed the connection without a response");

    private static readonly Failure Abandoned = Failure.Unanswered("the task's node does not answer probes");

    private bool _hasReceived;

    /// <summary>Null if the client has the whole response.</summary>
    /// <param name="mayReuse">Whether an idle connection will do.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Failure?> RunAsync(bool mayReuse)
    {
        var aborted = exchange.Context.RequestAborted;
        var connection = mayReuse ? pool.Take(exchange.IsRepeatable) : null;
        var isReused = connection is not null;
        try
        {
            connection ??= await pool.OpenAsync(aborted);
        }
        catch (SocketException e)
        {
            return aborted.IsCancellationRequested
                ? Failure.ClientLeft
                : Failure.NotSent(e.Message) with { IsTimeout = e.SocketErrorCode == SocketError.TimedOut };
        }

        var isReusable = false;
        try
        {
            isReusable = await ExchangeAsync(connection);
            if (isReused)
            {
                pool.NoteReuse(isAnswered: true);
            }

            return null;
        }
        catch (ForwardingException e)
        {
            exchange.Upload?.Stop();
            await (exchange.Upload?.Invited ?? Task.CompletedTask);
            return Refine(e.Failure, isReused);
        }
        finally
        {
            if (isReusable && !connection.IsAborted && connection.Received.IsEmpty)
            {
                pool.Return(connection, exchange.IsRepeatable);
            }
            else
            {
                connection.Dispose();
            }
        }
    }

    private Failure Refine(Failure failure, bool isReused)
    {
        if (failure.Stage != FailureStage.Unanswered)
        {
            return failure;
        }

        if (_hasReceived)
        {
            return failure with { Stage = FailureStage.Final };
        }

        if (ReferenceEquals(failure, Abandoned))
        {
            return failure;
        }

        if (isReused)
        {
            pool.NoteReuse(isAnswered: false);
        }

        return failure with { IsOnReusedConnection = isReused };
    }

    // Returns whether the connection can take another request.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<bool> ExchangeAsync(BackendConnection connection)
    {
        using var clientLeft = exchange.Context.RequestAborted.UnsafeRegister(
            static state => ((BackendConnection)state!).Abort(Failure.ClientLeft), connection);
        var upgrade = Tunnel.ProtocolOf(exchange);
        await StartRequestAsync(connection, upgrade);
        var head = await ReceiveHeadAsync(connection);
        if (head.Status == StatusCodes.Status101SwitchingProtocols)
        {
            if (upgrade is null)
            {
                throw ForwardingException.InvalidResponse("it switches protocols unasked");
            }

            // The last bytes of a client that leaves must still reach the task.
            clientLeft.Unregister();
            await new Tunnel(exchange, connection).RunAsync(head);
            return false;
        }

        if (head.Status == StatusCodes.Status404NotFound && exchange.SkipsNotFound)
        {
            throw new ForwardingException(Failure.NotFound);
        }

        var upload = exchange.Upload;
        var isRefusal = head.Status >= StatusCodes.Status300MultipleChoices;
        if (upgrade is not null && exchange.IsHttp2 && !isRefusal)
        {
            throw ForwardingException.InvalidResponse($"it answers a WebSocket request with {head.Status}");
        }

        upload?.OnResponse(isRefusal);
        await (upload?.Invited ?? Task.CompletedTask);
        var isReusable = await new ResponseRelay(exchange, connection, head).RunAsync();
        if (upload is null)
        {
            return isReusable;
        }

        if (!isRefusal && !upload.Sent.IsCompleted)
        {
            await exchange.CompleteResponseAsync();
            await upload.Sent;
        }

        if (!isRefusal && !upload.IsWhole)
        {
            exchange.Cause = "the task has accepted the request, but did not get its whole body";
        }

        // A server that has ignored the body may take it for the start of the next client's request.
        var hasReadBody = !isRefusal && exchange.Context.Request.Method is ("POST" or "PUT" or "PATCH");
        return isReusable && upload.IsWhole && hasReadBody;
    }

    private async ValueTask StartRequestAsync(BackendConnection connection, string? upgrade)
    {
        var buffer = new SendBuffer();
        RequestHead.Write(buffer, exchange, upgrade);
        if (exchange.HasBody && upgrade is null)
        {
            exchange.Tracked?.BeginUpload();
            exchange.Upload = new Upload(exchange, connection, time);
            exchange.Upload.Start(buffer);
            return;
        }

        // After a failure, the read tells what has happened.
        await connection.TrySendAsync(buffer.Written);
        buffer.Dispose();
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ResponseHead> ReceiveHeadAsync(BackendConnection connection)
    {
        using var abandoning = abandoned.UnsafeRegister(
            static state => ((BackendConnection)state!).Abort(Abandoned), connection);
        for (var interim = 0; interim < MaxInterimResponses;)
        {
            if (ResponseHead.Parse(connection.Received.Span, out var length) is not { } head)
            {
                if (!await connection.ReceiveAsync())
                {
                    throw new ForwardingException(Unanswered);
                }

                var wasAbandoned = !_hasReceived && abandoned.CanBeCanceled && !abandoning.Unregister();
                if (wasAbandoned)
                {
                    throw new ForwardingException(Abandoned);
                }

                _hasReceived = true;
                continue;
            }

            connection.Consume(length);
            if (head.Status is >= StatusCodes.Status200OK or StatusCodes.Status101SwitchingProtocols)
            {
                return head;
            }

            interim++;
            if (head.Status == StatusCodes.Status100Continue)
            {
                exchange.Upload?.Continue();
            }
        }

        throw ForwardingException.InvalidResponse("it has too many interim responses");
    }
}
