using Yarp.ReverseProxy.Forwarder;
using Kind = SwarmOrleans.Contracts.RequestGroup.Types.Kind;

namespace SwarmOrleans.Proxy;

/// <summary>Forwards a request to a backend of its route, and to another if that is safe after a failure.</summary>
internal sealed class Forwarder(IHttpForwarder yarp, TimeProvider time)
{
    // Another proxy may have learned of the first new task a moment sooner, and served one of its pages.
    private static readonly TimeSpan OtherVersionWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan OtherVersionPoll = TimeSpan.FromMilliseconds(25);

    /// <summary>Null if the client has the task's whole response.</summary>
    public async ValueTask<Failure?> ForwardAsync(Exchange exchange)
    {
        var route = exchange.Route!;
        exchange.Cookie = route.Spec.Sticky ? exchange.Context.Request.Cookies[route.CookieName] : null;
        var key = RequestKey.Of(exchange);
        var destination = route.Diversion.Choose(route.Balancer.Groups, key);
        var backend = route.Balancer.Acquire(route.Spec, exchange.Cookie, tried: null, destination);
        if (backend is null)
        {
            exchange.Count(Failure.NoBackend.Status);
            return Failure.NoBackend;
        }

        List<Backend>? tried = null;
        var wasSent = false;
        var mayAskOtherVersion = key.Kind == Kind.StaticFile
            && exchange.IsRepeatable
            && (destination == Destination.Any || route.Diversion.IsRecovering);
        while (true)
        {
            exchange.SkipsNotFound = mayAskOtherVersion
                && (backend.Spec.IsOutdated || route.Balancer.Groups.Outdated.Length > 0);
            exchange.Backend = backend;
            using var tracked = route.Recent.Begin(key, backend);
            exchange.Tracked = tracked;
            var failure = await AttemptAsync(exchange, backend, mayReuse: !wasSent);
            var isTaskError = tracked.End(failure);
            if (destination == Destination.New && exchange.IsAnswered && !tracked.HasFailed)
            {
                route.Diversion.NoteAnswer();
            }

            if (failure is null || exchange.IsAnswered || failure == Failure.ClientLeft)
            {
                if (isTaskError)
                {
                    route.CountLateError(backend.Spec.CanaryId, wasCounted: exchange.IsAnswered, exchange.Elapsed);
                }

                return failure;
            }

            destination = destination == Destination.Any ? destination : Destination.Earlier;
            if (failure == Failure.NotFound)
            {
                // Without a task of the other version, any task gives the 404.
                mayAskOtherVersion = false;
                exchange.IsAtOtherVersion = true;
                backend = await AcquireOtherVersionAsync(route, backend)
                    ?? route.Balancer.Acquire(route.Spec, cookie: null, tried: null);
                if (backend is null)
                {
                    exchange.Count(failure.Status);
                    return failure;
                }

                continue;
            }

            if (failure.Stage == FailureStage.NotSent)
            {
                backend.MarkFailing();
            }

            tried ??= [];
            tried.Add(backend);
            var mayRetry = MayRetry(failure.Stage, tried.Count, exchange.IsRepeatable && !wasSent);
            var next = mayRetry ? AcquireNext(exchange, failure, tried, destination) : null;

            // A retry must not hide a canary's failure.
            if (next is null || backend.Spec.CanaryId != 0)
            {
                exchange.Count(failure.Status);
            }

            if (next is null)
            {
                return failure;
            }

            wasSent |= failure.Stage != FailureStage.NotSent;
            backend = next;
        }
    }

    // A request that may have crashed its task gets only one more.
    private static bool MayRetry(FailureStage stage, int attempts, bool mayRepeat) => stage switch
    {
        FailureStage.NotSent => attempts < ProxyLimits.Attempts,
        FailureStage.Unanswered => mayRepeat,
        _ => false,
    };

    // A task that may only have closed an idle connection keeps a sticky client. It, or one that may only be busy,
    // also gets another attempt if no other task is left.
    private static Backend? AcquireNext(
        Exchange exchange, Failure failure, List<Backend> tried, Destination destination)
    {
        var last = tried[^1];
        if (failure.IsOnReusedConnection && exchange.Cookie == last.Token && last.TryAcquire())
        {
            return last;
        }

        if (exchange.Route!.Balancer.Acquire(exchange.Route.Spec, exchange.Cookie, tried, destination) is { } other)
        {
            return other;
        }

        return (failure.IsOnReusedConnection || failure.IsTimeout) && last.TryAcquire() ? last : null;
    }

    private async ValueTask<Backend?> AcquireOtherVersionAsync(Route route, Backend asked)
    {
        var start = time.GetTimestamp();
        while (time.GetElapsedTime(start) < OtherVersionWait)
        {
            if (route.Balancer.PickOtherVersion(asked, route.Spec) is { } other && other.TryAcquire())
            {
                return other;
            }

            await Task.Delay(OtherVersionPoll, time);
        }

        return null;
    }

    private async ValueTask<Failure?> AttemptAsync(Exchange exchange, Backend backend, bool mayReuse)
    {
        try
        {
            if (GrpcAttempt.IsGrpc(exchange.Context.Request))
            {
                return await new GrpcAttempt(exchange).RunAsync(yarp, backend);
            }

            var pool = backend.PoolFor(exchange.Route!.Spec);

            // Only a request that can be sent again is given up.
            var abandoned = mayReuse && exchange.IsRepeatable ? backend.Abandoned : CancellationToken.None;
            return await new Http1Attempt(exchange, pool, time, abandoned).RunAsync(mayReuse);
        }
        finally
        {
            backend.Release();
        }
    }
}
