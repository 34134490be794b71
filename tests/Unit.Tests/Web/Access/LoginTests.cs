using System.Net;
using System.Net.WebSockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Web;

/// <summary>Who gets into the console, and from where (WEB-1, WEB-2).</summary>
public sealed class LoginTests : ConsoleWorld
{
    [Fact]
    public async Task WithoutALogin_ThereIsNothingToSee()
    {
        using var page = await Open().GetAsync(new Uri("/services/x?tab=log", UriKind.Relative), Stop);
        Assert.Equal((HttpStatusCode.Redirect, "/login?to=%2Fservices%2Fx%3Ftab%3Dlog"), (page.StatusCode, page.Headers.Location!.ToString()));

        using var act = await PostAsync(Open(), "/services/x");
        Assert.Equal(HttpStatusCode.Unauthorized, act.StatusCode);
        await Assert.ThrowsAsync<WebSocketException>(() => FollowAsync(new(), "/"));
    }

    [Fact]
    public async Task WrongToken_IsRefused_AndWhatWasTypedStaysText()
    {
        using var answer = await PostAsync(Open(), "/login", ("token", "SWMWEB-1-wrong"), ("to", "\"><script>alert(1)</script>"));
        var page = await answer.Content.ReadAsStringAsync(Stop);

        Assert.Equal(HttpStatusCode.Unauthorized, answer.StatusCode);
        Assert.Contains("This token is unknown", page, StringComparison.Ordinal);
        Assert.DoesNotContain("<script>alert", page, StringComparison.Ordinal);
        Assert.DoesNotContain("SWMWEB-1-wrong", page, StringComparison.Ordinal);
        Assert.False(answer.Headers.Contains("Set-Cookie"));
    }

    [Theory]
    [InlineData("/nodes/n1", "/nodes/n1")]
    [InlineData("//elsewhere.example", "/")]
    [InlineData("/\\elsewhere.example", "/")]
    [InlineData("/\t/elsewhere.example", "/")]
    [InlineData("https://elsewhere.example", "/")]
    public async Task Login_LeadsBack_ButNowhereElse(string to, string location)
    {
        var (_, text) = await Tokens.CreateAsync(new CreateAccessTokenRequest { Name = "ana", Role = AccessRole.ReadOnly }, Stop);
        using var answer = await PostAsync(Open(), "/login", ("token", text), ("to", to));

        Assert.Equal(location, answer.Headers.Location!.ToString());
        Assert.Contains("httponly", Assert.Single(answer.Headers.GetValues("Set-Cookie")), StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(text, answer.Headers.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ForeignHost_IsRefused()
    {
        var (browser, _) = await LogInAsync();
        using var request = new HttpRequestMessage(HttpMethod.Get, "/") { Headers = { Host = $"console.example:{Address.Port}" } };
        using var answer = await browser.SendAsync(request, Stop);

        Assert.Equal(HttpStatusCode.MisdirectedRequest, answer.StatusCode);
    }

    [Theory]
    [InlineData("http://elsewhere.example")]
    [InlineData("http://localhost:1")]
    [InlineData("null")]
    public async Task ForeignPage_CanDoNothing_WithTheVisitorsCookie(string origin)
    {
        var (browser, cookies) = await LogInAsync();
        using var request = new HttpRequestMessage(HttpMethod.Post, "/logout") { Headers = { { "Origin", origin } } };
        using var answer = await browser.SendAsync(request, Stop);

        Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
        await Assert.ThrowsAsync<WebSocketException>(() => FollowAsync(cookies, "/", origin));
    }

    [Theory]
    [InlineData("no-cors", "image", HttpStatusCode.Forbidden)]
    [InlineData("navigate", "iframe", HttpStatusCode.Forbidden)]
    [InlineData("navigate", "document", HttpStatusCode.OK)]
    public async Task ForeignPage_CanLinkToTheConsole_AndNotShowItself(string mode, string destination, HttpStatusCode expected)
    {
        var (browser, _) = await LogInAsync();
        using var request = new HttpRequestMessage(HttpMethod.Get, "/")
        {
            Headers = { { "Sec-Fetch-Site", "cross-site" }, { "Sec-Fetch-Mode", mode }, { "Sec-Fetch-Dest", destination } },
        };
        using var answer = await browser.SendAsync(request, Stop);

        Assert.Equal(expected, answer.StatusCode);
    }

    [Fact]
    public async Task RevokedToken_EndsItsPages_OpenOrNot()
    {
        var (browser, cookies) = await LogInAsync("ana");
        var (other, _) = await LogInAsync("ben");
        using var page = await FollowAsync(cookies, "/");
        await page.UntilAsync("Nodes");

        await Tokens.RevokeAsync("ana", Stop);
        await page.UntilEndAsync();

        using var again = await browser.GetAsync(new Uri("/", UriKind.Relative), Stop);
        Assert.Equal(HttpStatusCode.Redirect, again.StatusCode);
        Assert.Contains("Nodes", await PageAsync(other, "/"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task PageOfAnotherManager_CrossesOver_WithItsTicketAlone()
    {
        var (_, cookies) = await LogInAsync();
        await World.CreateAsync(new Manager { Id = "m2", Addr = "10.0.0.2:4242", WebAddr = "https://m2.example:4280" });
        using var page = await FollowAsync(cookies, "/");
        await page.UntilAsync("Nodes");

        async Task<HttpResponseMessage> FailOverAsync(string origin, string ticket)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "/cross")
            {
                Headers = { { "Origin", origin } },
                Content = new FormUrlEncodedContent([new("ticket", ticket), new("to", "/nodes/n1")]),
            };
            return await Open().SendAsync(request, Stop);
        }

        using var crossed = await FailOverAsync("https://m2.example:4280", page.Ticket);
        Assert.Equal((true, "/nodes/n1"), (crossed.Headers.Contains("Set-Cookie"), crossed.Headers.Location!.ToString()));
        Assert.Equal("strict-origin", crossed.Headers.GetValues("Referrer-Policy").Single());
        using var forged = await FailOverAsync("https://m2.example:4280", page.Ticket[..^2] + "xx");
        Assert.False(forged.Headers.Contains("Set-Cookie"));
        using var foreign = await FailOverAsync("https://elsewhere.example:4280", page.Ticket);
        Assert.Equal(HttpStatusCode.Forbidden, foreign.StatusCode);

        // A cookie's ticket is none for crossing, and the other way round.
        var cookie = cookies.GetCookies(Address).Single().Value;
        using var stolen = await FailOverAsync("https://m2.example:4280", cookie);
        Assert.False(stolen.Headers.Contains("Set-Cookie"));
    }
}
