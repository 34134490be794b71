using Google.Protobuf.WellKnownTypes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Proxy;

namespace SwarmOrleans.Tests.Unit.HttpRoutes;

/// <summary>The swarm's own request for a page of one task (REL-18).</summary>
public sealed class PageTesterTests : ProxyWorld
{
    [Fact]
    public async Task Request_LooksLikeAForwardedOne_AndIsNotCounted()
    {
        SetRoutes("a.internal/app:80,strip-prefix,allow=192.0.2.0/24");
        var seen = "";
        await StartBackendAsync("task", context =>
        {
            var headers = context.Request.Headers;
            seen = $"{context.Request.Path} {headers.Host} {headers["X-Forwarded-Proto"]} "
                + $"{headers["X-Forwarded-Prefix"]} {headers.UserAgent}";
            return Task.CompletedTask;
        });

        Assert.Equal("status 200", await TestAsync("https://a.internal/app"));
        Assert.Equal("/ a.internal https /app SwarmOrleans-Test", seen);
        Assert.Empty(State.Routes.RecentRequestsOf("service"));
        Assert.Empty(State.Routes.TakeCounts());
    }

    [Theory]
    [InlineData("/login", "", "status 500")]
    [InlineData("https://a.internal/login", "", "status 500")]
    [InlineData("https://other.internal/login", "", "status 302")]
    [InlineData("/", "", "a redirect loop")]
    [InlineData("http://a.internal/", "", "a redirect loop")]
    [InlineData("/back", "", "a redirect loop")]
    [InlineData("/", "session=1; Secure; HttpOnly", "status 204")]
    [InlineData("/back", "session=1", "status 204")]
    [InlineData("/", "session=1; Domain=other.internal", "a redirect loop")]
    public async Task Redirects_AreFollowedWithinTheHost_WithTheirCookies(string location, string cookie, string answer)
    {
        await StartBackendAsync("task", context =>
        {
            var response = context.Response;
            if (context.Request.Path == "/login" || context.Request.Cookies.ContainsKey("session"))
            {
                response.StatusCode = context.Request.Path == "/login" ? 500 : 204;
                return Task.CompletedTask;
            }

            response.Headers.SetCookie = cookie;
            response.Redirect(context.Request.Path == "/" ? location : "/");
            return Task.CompletedTask;
        });

        Assert.Equal(answer, await TestAsync("https://a.internal/"));
    }

    [Theory]
    [InlineData(false, "a redirect to HTTPS")]
    [InlineData(true, "status 200")]
    public async Task RedirectToHttps_OnAPlainRoute_NeedsALoadBalancer(bool hasBalancer, string answer)
    {
        Trust(hasBalancer ? ["192.0.2.1"] : []);
        SetRoutes("b.internal:80,plain-http");
        await StartBackendAsync("task", context =>
        {
            if (context.Request.Headers["X-Forwarded-Proto"] == "http")
            {
                context.Response.Redirect("https://b.internal/");
            }

            return Task.CompletedTask;
        });

        Assert.StartsWith(answer, await TestAsync("http://b.internal/"));
    }

    [Fact]
    public async Task Silence_IsNoResponse_ButAStreamIsOne()
    {
        await StartBackendAsync("task", async context =>
        {
            if (context.Request.Path == "/events")
            {
                await context.Response.WriteAsync("data: 1\n");
            }

            await Task.Delay(Timeout.Infinite, context.RequestAborted);
        });

        Assert.Equal("no response", await TestAsync("https://a.internal/", seconds: 0.2));
        Assert.Equal("status 200", await TestAsync("https://a.internal/events"));
    }

    [Fact]
    public async Task ServerThatSpeaksOnlyHttp2_DoesNotFail()
    {
        await StartBackendAsync("task", _ => Task.CompletedTask, HttpProtocols.Http2);
        Assert.Matches("status [24]00", await TestAsync("https://a.internal/"));
    }

    [Fact]
    public async Task UnknownTask_HasNoAnswer() => Assert.Null(await TestAsync("https://a.internal/"));

    private async Task<string?> TestAsync(string url, double seconds = 30)
    {
        var timeout = TimeSpan.FromSeconds(seconds).ToDuration();
        var request = new PageTestRequest { TaskId = "task", Url = url, Timeout = timeout };
        return (await new PageTester(State, TimeProvider.System).TestAsync(request))?.Describe();
    }
}
