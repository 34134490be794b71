using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Proxy;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.HttpRoutes;

/// <summary>What a proxy tells the managers about a request.</summary>
public sealed class RequestOutcomeTests : WireWorld
{
    private const string OnlyHead = "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n";

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(WireBackend.Ok, Outcome.Answered, 0)]
    [InlineData("HTTP/1.1 400 No\r\n\r\n", Outcome.BadRequest, 0)]
    [InlineData("HTTP/1.1 401 No\r\n\r\n", Outcome.Refused, 0)]
    [InlineData("HTTP/1.1 404 No\r\n\r\n", Outcome.Missing, 0)]
    [InlineData("HTTP/1.1 500 No\r\n\r\n", Outcome.Failed, 1)]
    [InlineData("HTTP/1.1 503 No\r\n\r\n", Outcome.Unavailable, 1)]
    [InlineData("HTTP/1.1 503 No\r\nRetry-After: 60\r\n\r\n", Outcome.Deferred, 1)]
    [InlineData("HTTP/1.1 302 No\r\nLocation: /\r\n\r\n", Outcome.Failed, 1)]
    [InlineData("HTTP/1.1 301 No\r\nLocation: http://a.internal/\r\n\r\n", Outcome.Failed, 1)]
    [InlineData("HTTP/1.1 302 No\r\nLocation: /\r\nSet-Cookie: a=1\r\n\r\n", Outcome.Redirected, 0)]
    [InlineData("HTTP/1.1 301 No\r\nLocation: https://a.internal/\r\n\r\n", Outcome.Redirected, 0)]
    [InlineData("HTTP/1.1 302 No\r\nLocation: /?a\r\n\r\n", Outcome.Redirected, 0)]
    [InlineData("", Outcome.Unavailable, 1)]
    [InlineData(OnlyHead + "cut", Outcome.Failed, 1)]
    public async Task Response_IsCountedOnce(string response, Outcome expected, ulong errors)
    {
        Serve(WireBackend.Answering(response, staysOpen: false));
        await AskAsync(Head("GET"));
        await LoggedAsync();

        var outcome = Assert.Single(State.Routes.RecentRequestsOf("service")).Outcome;
        var isLateAnswer = outcome == Outcome.AnsweredLate && expected is Outcome.Answered or Outcome.Redirected;
        Assert.Equal(expected, isLateAnswer ? expected : outcome);
        var counts = Assert.Single(State.Routes.TakeCounts());
        Assert.Equal((1UL, errors), (counts.Requests, counts.Errors));
    }

    [Theory]
    [InlineData("")]
    [InlineData(OnlyHead)]
    public async Task AbandonedRequest_IsAnErrorOfItsCanary(string response)
    {
        AddBackend("task1", Serve(WireBackend.Answering(response)).Port, canaryId: 7);
        var connection = await ConnectAsync();
        await connection.WriteAsync(Head("GET"));
        while (State.Routes.RecentRequestsOf("service") is not [{ WaitMilliseconds: > 1000 }])
        {
            await Task.Delay(50, Stop);
        }

        connection.Dispose();
        await LoggedAsync();

        Assert.Equal(Outcome.Unanswered, Assert.Single(State.Routes.RecentRequestsOf("service")).Outcome);
        var counts = Assert.Single(State.Routes.TakeCounts());
        Assert.Equal((7UL, 1UL, 1UL), (counts.CanaryId, counts.Requests, counts.Errors));
    }

    [Fact]
    public void AbandonedRequest_IsNoError_IfItWasBrief_OrIsALongPoll()
    {
        var recent = new RecentRequests(_time);
        Assert.False(Abandon(recent, "/", seconds: 0.1));
        Assert.Empty(recent.Report());
        Assert.True(Abandon(recent, "/poll", seconds: 3));

        Answer(recent, "/");
        Assert.False(Abandon(recent, "/poll", seconds: 3));
        Assert.True(Abandon(recent, "/", seconds: 3));
    }

    [Fact]
    public void Upload_WaitsOnlyFromItsEnd()
    {
        var recent = new RecentRequests(_time);
        using var request = Begin(recent, "/upload");
        request.BeginUpload();
        _time.Advance(TimeSpan.FromSeconds(70));
        Assert.Equal(Outcome.Pending, Assert.Single(recent.Report()).Outcome);

        request.EndUpload();
        _time.Advance(TimeSpan.FromSeconds(4));
        Assert.Equal(Outcome.Pending, Assert.Single(recent.Report()).Outcome);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Outcome.Unanswered, Assert.Single(recent.Report()).Outcome);
    }

    [Theory]
    [InlineData("GET", "/graphql?query=ping", RequestGroup.Types.Kind.HealthUrl)]
    [InlineData("GET", "/graphql?query=orders", RequestGroup.Types.Kind.Other)]
    [InlineData("POST", "/graphql?query=ping", RequestGroup.Types.Kind.Other)]
    public async Task OnlyTheChecksOwnRequest_IsNoPage(string method, string target, RequestGroup.Types.Kind kind)
    {
        Serve(WireBackend.Answering(WireBackend.Ok, staysOpen: false));
        var check = new HealthConfig { Test = { "CMD-SHELL", "wget -qO- \"http://localhost/graphql?query=ping\"" } };
        var spec = new ServiceSpec { Task = new TaskSpec { Container = new ContainerSpec { Healthcheck = check } } };
        var service = new ProxyService { HealthRequests = { HealthRequests.Of(spec) } };
        service.Routes.Add(State.Routes.Of("a.internal")[0].Spec);
        Apply(new ProxyItem { Id = "service", Service = service });

        await AskAsync($"{method} {target} HTTP/1.1\r\nHost: a.internal\r\nContent-Length: 0\r\n\r\n");
        await LoggedAsync();

        Assert.Equal(kind, Assert.Single(State.Routes.RecentRequestsOf("service")).Kind);
    }

    [Fact]
    public void Crawler_DisplacesNoPopularPath()
    {
        var recent = new RecentRequests(_time);
        Answer(recent, "/");
        Answer(recent, "/");
        for (var page = 0; page < 1000; page++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(10));
            Answer(recent, $"/page-{page}");
        }

        Assert.Equal(RecentRequests.MaxPaths, recent.Report().Count);
        Assert.Contains(recent.Report(), group => group.Path == RequestKey.Of("GET", "a", "/").Path);
    }

    private TrackedRequest Begin(RecentRequests recent, string target) =>
        recent.Begin(RequestKey.Of("GET", "a", target), new Backend("task", new ProxyBackend(), _time));

    private void Answer(RecentRequests recent, string target)
    {
        using var request = Begin(recent, target);
        request.Status = 200;
        request.Answer();
    }

    private bool Abandon(RecentRequests recent, string target, double seconds)
    {
        using var request = Begin(recent, target);
        _time.Advance(TimeSpan.FromSeconds(seconds));
        return request.End(Failure.ClientLeft);
    }
}
