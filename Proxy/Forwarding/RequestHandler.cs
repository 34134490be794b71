using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.Proxy.Authenticating;

namespace SwarmOrleans.Proxy;

/// <summary>Takes a request from its admission to its entry in the access log.</summary>
internal sealed class RequestHandler(
    ProxyState state, Forwarder forwarder, BasicAuthentication passwords, Random random, TimeProvider time)
{
    public async Task HandleAsync(HttpContext context)
    {
        var lines = context.Features.Get<RequestLineReader>();
        var exchange = new Exchange(context, (ulong)random.NextInt64(), state, time)
        {
            Target = lines?.MaskedTarget ?? PathEncoding.RawTargetOf(context),
        };
        if (state.IsClosing && exchange.IsHttp2)
        {
            context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }

        try
        {
            var reply = Admission.Decide(exchange, state);
            if (reply is null && exchange.Route!.Spec.BasicAuth.Length > 0)
            {
                reply = await passwords.CheckAsync(exchange);
            }

            if (reply is not null)
            {
                await reply.WriteAsync(exchange);
            }
            else if (await ForwardAsync(exchange) is { } failure)
            {
                await FailAsync(exchange, failure);
            }

            await exchange.CompleteResponseAsync();
            if (exchange is { HasBody: true, IsHttp2: false, Upload: null } && !GrpcAttempt.IsGrpc(context.Request))
            {
                exchange.Upload = Upload.Discarding(exchange, time);
            }
        }
        finally
        {
            await exchange.Expiry.DisposeAsync();
            Log(exchange);
            await (exchange.Upload?.EndAsync() ?? Task.CompletedTask);
            lines?.ExpectRequest();
        }
    }

    private static async Task FailAsync(Exchange exchange, Failure failure)
    {
        var context = exchange.Context;
        exchange.Cause = failure.Cause;
        if (!context.Response.HasStarted)
        {
            await Reply.ErrorPage(failure, exchange).WriteAsync(exchange);
            return;
        }

        // The client must not take a part for the whole. After an exception, Kestrel sends what it has and leaves the
        // framing incomplete. HTTP/1.0 has no framing to show that, so it gets a reset.
        if (HttpProtocol.IsHttp10(context.Request.Protocol) && context.Response.ContentLength is null)
        {
            context.Abort();
        }

        throw new ForwardingException(failure);
    }

    private ValueTask<Failure?> ForwardAsync(Exchange exchange) =>
        exchange.Route!.Spec.ForwardAuth.Length > 0 ? AskAndForwardAsync(exchange) : forwarder.ForwardAsync(exchange);

    private async ValueTask<Failure?> AskAndForwardAsync(Exchange exchange)
    {
        var authentication = new ForwardAuthentication(exchange, state.Routes, time);
        var failure = await authentication.RunAsync();
        return authentication.IsAdmitted ? await forwarder.ForwardAsync(exchange) : failure;
    }

    private void Log(Exchange exchange)
    {
        if (state.AccessLog is not { } log || state.Settings is not { DisableAccessLog: false })
        {
            return;
        }

        log.Write(new AccessEntry(
            time.GetUtcNow(),
            exchange.Client.Address,
            exchange.Context.Request.Method,
            exchange.Host,
            exchange.Target,
            exchange.Context.Response.StatusCode,
            exchange.Elapsed,
            exchange.Route,
            exchange.Backend?.TaskId,
            exchange.Id,
            exchange.Cause));
    }
}
