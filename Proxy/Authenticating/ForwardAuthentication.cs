using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy.Authenticating;

/// <summary>Asks a task of another route whether a request may pass, as Traefik's forwardAuth does.</summary>
internal sealed class ForwardAuthentication(Exchange exchange, RouteTable routes, TimeProvider time)
{
    private static readonly UriCreationOptions RawPath = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly Route _route = exchange.Route!;
    private readonly AuthAddress _address = AuthAddress.Of(exchange.Route!.Spec.ForwardAuth);

    /// <summary>The authentication service has answered with 2xx.</summary>
    public bool IsAdmitted { get; private set; }

    /// <summary>Null if the request is admitted, or the client has the service's refusal.</summary>
    public async Task<Failure?> RunAsync()
    {
        var target = RouteTable.Match(routes.Of(_address.Host), _address.Target);
        var service = _route.Service.Spec;
        if (!_address.IsServedBy(target?.Spec, service.AuthPaths.GetValueOrDefault(_route.Spec.ForwardAuth)))
        {
            return Fail("it has no route");
        }

        // Otherwise a deployer's route would be a way around another stack's allow-list.
        var isForeign = service.Owner.Length > 0 && service.Owner != target!.Service.Spec.Owner;
        if (isForeign && target!.Allowed?.Contains(exchange.Client.Address) == false)
        {
            return Fail("its route does not allow this address");
        }

        var aborted = exchange.Context.RequestAborted;
        using var timeout = new CancellationTokenSource(ProxyLimits.AuthenticationTimeout, time);
        await using var link = aborted.Register(timeout.Cancel);
        var error = await TryTasksAsync(target!, timeout.Token);
        if (error is null)
        {
            return null;
        }

        return aborted.IsCancellationRequested ? Failure.ClientLeft : Fail(error);
    }

    private static IEnumerable<string> ValuesOf(HttpResponseMessage answer, string name) =>
        answer.Headers.NonValidated.TryGetValues(name, out var values) ? values.Select(Printable) : [];

    private static string Printable(string value) => HeaderBlock.TextOf(Encoding.Latin1.GetBytes(value));

    private Failure Fail(string reason)
    {
        const int Status = StatusCodes.Status500InternalServerError;
        exchange.Count(Status);
        return new Failure(FailureStage.Final, Status, $"cannot ask the authentication service: {reason}");
    }

    // Returns the last error; null after an answer.
    private async Task<string?> TryTasksAsync(Route target, CancellationToken timeout)
    {
        var error = "it has no task that is ready";
        var cookie = target.Spec.Sticky ? exchange.Context.Request.Cookies[target.CookieName] : null;
        List<Backend>? tried = null;
        while (target.Balancer.Acquire(target.Spec, cookie, tried) is { } backend)
        {
            try
            {
                using var attempt = CancellationTokenSource.CreateLinkedTokenSource(timeout, backend.Abandoned);
                await AskAsync(target, backend, attempt.Token);
                return null;
            }
            catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
            {
                error = e is OperationCanceledException ? "it does not answer" : e.GetBaseException().Message;
                if (e is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError })
                {
                    backend.MarkFailing();
                }
            }
            finally
            {
                backend.Release();
            }

            tried ??= [];
            tried.Add(backend);
            if (tried.Count == ProxyLimits.Attempts || timeout.IsCancellationRequested || exchange.Cause is not null)
            {
                break;
            }
        }

        return error;
    }

    private async Task AskAsync(Route target, Backend backend, CancellationToken cancellationToken)
    {
        using var question = QuestionFor(target.Spec, backend);
        using var answer = await backend.Client.SendAsync(question, cancellationToken);
        if (answer.StatusCode < HttpStatusCode.OK)
        {
            throw new IOException("it switches protocols unasked");
        }

        if (!answer.IsSuccessStatusCode)
        {
            await RelayAsync(answer, cancellationToken);
            return;
        }

        exchange.Identity = [.. _route.AuthHeaders.SelectMany(name => ValuesOf(answer, name), ValueTuple.Create)];
        exchange.SessionCookies = ValuesOf(answer, "Set-Cookie").ToArray();
        IsAdmitted = true;
    }

    private HttpRequestMessage QuestionFor(ServiceRoute target, Backend backend)
    {
        var request = exchange.Context.Request;
        var path = RequestTarget.WithoutPrefix(_address.Target, backend.StrippedPrefixOf(target));
        var url = new Uri($"http://{backend.EndPointFor(target)}{path}", RawPath);
        var question = new HttpRequestMessage(HttpMethod.Get, url);
        var headers = question.Headers;
        foreach (var (name, values) in request.Headers)
        {
            if (RequestHead.IsForwarded(exchange, name) || IdentityHeaders.IsCredential(name))
            {
                headers.TryAddWithoutValidation(name, (IEnumerable<string?>)values);
            }
        }

        headers.Remove("Expect");
        headers.Host = _address.Host;
        ForwardingHeaders.Add(exchange, headers, static (to, name, value) => to.TryAddWithoutValidation(name, value));

        // HTTP/2 opens a WebSocket with CONNECT, and the task gets a GET.
        var method = HttpMethods.IsConnect(request.Method) ? HttpMethods.Get : request.Method;
        headers.TryAddWithoutValidation("X-Forwarded-Method", method);
        headers.TryAddWithoutValidation("X-Forwarded-Uri", exchange.Target);
        return question;
    }

    private async Task RelayAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        var response = exchange.Context.Response;
        response.StatusCode = (int)answer.StatusCode;
        exchange.Cause = "the authentication service has not admitted the request";
        foreach (var (name, values) in answer.Headers.NonValidated.Concat(answer.Content.Headers.NonValidated))
        {
            if (!HttpSyntax.IsHopByHop(name))
            {
                response.Headers[name] = values.Select(Printable).ToArray();
            }
        }

        if (response.StatusCode >= StatusCodes.Status500InternalServerError)
        {
            exchange.Count(response.StatusCode);
        }

        exchange.FinishHeaders();
        await answer.Content.CopyToAsync(response.Body, cancellationToken);
    }
}
