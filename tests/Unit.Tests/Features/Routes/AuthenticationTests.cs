using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Silo.Users;

namespace SwarmOrleans.Tests.Unit.HttpRoutes.Protecting;

/// <summary>What a proxy does with the requests of protected routes.</summary>
public sealed class AuthenticationTests : WireWorld
{
    private const string Open = "a.internal:80,plain-http";
    private const string Basic = $"{Open},basic-auth=users";
    private const string Forward = $"{Open},forward-auth=login.internal/check?x=1,auth-header=X-User";

    private WireBackend App => field ??= Serve(
        WireBackend.Answering("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nServer: app\r\nSet-Cookie: app=1\r\n\r\n"));

    [Theory]
    [InlineData("ana:secret", 200)]
    [InlineData("zoë:pä:ß", 200)]
    [InlineData("ana:wrong", 401)]
    [InlineData("ana:", 401)]
    [InlineData("ana:secret\0secret", 401)]
    [InlineData("Ana:secret", 401)]
    [InlineData("nobody:secret", 401)]
    [InlineData("zoë:secret", 401)]
    public async Task Password_IsChecked_AlsoAfterOneWasProven(string credentials, int status)
    {
        Protect(Basic);
        await GetAsync("/", As("ana:secret"));
        Assert.Equal(status, (await GetAsync("/", As(credentials))).Status);
        Assert.Equal(status == 200 ? 2 : 1, App.Requests.Count);
    }

    [Fact]
    public async Task ProvenPassword_EndsWithItsUser_AndAMissingSecretRefusesAll()
    {
        Protect($"{Basic},auth-header=X-User,auth-header=Authorization");
        Assert.StartsWith("Basic realm=\"a.internal\"", (await GetAsync("/"))["www-authenticate"]);
        await GetAsync("/", As("ana:secret"), "X-User: root");
        Protect(Basic, service => service.Passwords["users"].Hashes.Remove("ana"));
        Assert.Equal(401, (await GetAsync("/", As("ana:secret"))).Status);
        Protect(Basic, service => service.Passwords.Clear());
        Assert.Equal(503, (await GetAsync("/", As("ana:secret"))).Status);

        var request = Assert.Single(App.Requests);
        Assert.Equal("ana", request["x-user"]);
        Assert.Null(request["authorization"]);
    }

    [Theory]
    [InlineData(401, "/admin /ADMIN/x /admin?x /admin# http://a.internal/admin http://A.internal.:80/admin")]
    [InlineData(400, "//admin /%61dmin /%2561dmin /%u0061dmin /admin;x /admin. /admin%20 /admin%3F /admin%09")]
    [InlineData(400, "/x/../admin /x/%252e%252e/admin /./admin /\\admin /adm%C4%B1n /%EF%BD%81dmin /admin\u00A0")]
    [InlineData(400, "/admin/open/../x /admin/open/.%09./x /admin/open/..;/x /api/admin /api//%41dmin/x")]
    [InlineData(200, "/ /administrator /x/admin /a%2Fb%25 /?to=/../admin /api/x /admin/open/a%20b /css/../img")]
    public async Task ProtectedPath_HasNoOpenSpelling(int status, string targets)
    {
        Protect($"{Open} a.internal/admin:80,plain-http,basic-auth=users a.internal/admin/open:80,plain-http "
            + "a.internal/api:80,plain-http,strip-prefix");
        foreach (var target in targets.Split(' '))
        {
            Assert.Equal((target, status), (target, (await GetAsync(target)).Status));
        }

        Assert.Equal(status != 200, App.Requests.IsEmpty);
    }

    [Fact]
    public async Task LoginService_IsAskedWithoutTheBody_AndGivesIdentityAndCookies()
    {
        using var login = Login("202 Accepted\r\nX-User: ana\r\nX-Other: 1\r\nSet-Cookie: a=1\r\nSet-Cookie: b=2");
        string[] headers = ["Cookie: s=1", "X-User: root", "X-Forwarded-Uri: /", "Upgrade: x", "Content-Length: 2"];
        var response = await AskAsync(Head("POST", "/a%2F?b", headers) + "hi");

        var question = Assert.Single(login.Requests);
        Assert.Equal("GET /check?x=1 HTTP/1.1", question.FirstLine);
        var names = "host cookie x-forwarded-method x-forwarded-uri x-forwarded-host x-user upgrade content-length";
        Assert.Equal(
            ["login.internal", "s=1", "POST", "/a%2F?b", "a.internal", null, null, null],
            names.Split(' ').Select(name => question[name]));
        var request = Assert.Single(App.Requests);
        Assert.Equal(("ana", null, "hi"), (request["x-user"], request["x-other"], request.Body));
        Assert.Equal(["a=1", "b=2", "app=1"], response.Headers.Where(h => h.Name == "set-cookie").Select(h => h.Value));
    }

    [Theory]
    [InlineData("GET", "302 Found\r\nLocation: /login", 302, "/login")]
    [InlineData("HEAD", "401 Unauthorized", 401, null)]
    [InlineData("GET", "304 Not Modified", 304, null)]
    [InlineData("GET", "101 Switching Protocols", 500, null)]
    [InlineData("GET", "nonsense", 500, null)]
    public async Task OtherAnswer_AdmitsNothing(string method, string answer, int status, string? location)
    {
        using var login = Login(answer);
        var response = await AskAsync(Head(method));
        Assert.Equal((status, location), (response.Status, response["location"]));
        Assert.Empty(App.Requests);
    }

    [Theory]
    [InlineData("login.internal:80")]
    [InlineData("login.internal/check:80,basic-auth=users")]
    [InlineData("login.internal/check,redirect=b.internal")]
    [InlineData("login.internal/check:80,allow=192.0.2.1")]
    public async Task LoginRoute_ThatIsGoneOrClosed_IsNotAsked(string route)
    {
        using var login = Login("200 OK", route);
        Protect(Forward, service => service.Owner = "shop");
        Assert.Equal(500, (await GetAsync("/")).Status);
        Assert.Empty(login.Requests.Concat(App.Requests));
    }

    [Fact]
    public async Task UnreachableLoginService_RefusesTheRequest()
    {
        Login("200 OK").Dispose();
        Assert.Equal(500, (await GetAsync("/")).Status);
        Assert.Contains("cannot ask the authentication service", (await LoggedAsync()).Cause);
        Assert.Empty(App.Requests);
    }

    [Fact]
    public async Task IdentityHeaders_AreRemovedOnAllRoutesOfTheirService_AndOnlyThere()
    {
        using var other = Login("200 OK", "a.internal/other:80,plain-http");
        Protect($"{Forward} a.internal/open:80,plain-http");
        string[] forged = ["x-user: root", "X_User: root", "X.User: root", "X-Original-URL: root"];
        await GetAsync("/open", forged);
        await GetAsync("/other", forged);
        Assert.DoesNotContain(App.Requests.Single().Headers, header => header.Value == "root");
        Assert.Equal(4, other.Requests.Single().Headers.Count(header => header.Value == "root"));
    }

    [Fact]
    public async Task GrpcCall_GetsTheTrueIdentity()
    {
        var routes = "a.internal:80,basic-auth=users,auth-header=X-User";
        Protect(routes);
        Apply(new ProxyItem { Id = "task1" });
        await StartBackendAsync("grpc", protocols: HttpProtocols.Http2);
        using var call = new HttpRequestMessage(HttpMethod.Post, "https://a.internal/a.B/C")
        {
            Version = HttpVersion.Version20,
            Content = new ByteArrayContent([]) { Headers = { ContentType = new("application/grpc") } },
            Headers = { { "Authorization", PasswordFileTests.Basic("ana:secret") }, { "X-User", "root" } },
        };
        using var response = await Client.SendAsync(call, Stop);
        Assert.Contains("\nx-user: ana\n", await response.Content.ReadAsStringAsync(Stop));
    }

    [Fact]
    public async Task RoutesOfAManagerOfTheLastRelease_AreReadFromTheirOwnField()
    {
        Protect($"{Open} a.internal/admin:80,plain-http,basic-auth=users", service =>
        {
            service.FullRoutes.AddRange(service.Routes);
            service.Routes.Clear();
        });
        Assert.Equal(200, (await GetAsync("/admin", As("ana:secret"))).Status);
        Assert.Equal(401, (await GetAsync("/admin")).Status);
    }

    [Fact]
    public async Task ResponseHeaders_AreOnEveryResponse_AndHstsOnlyWithTls()
    {
        Protect($"{Open} a.internal/admin:80,basic-auth=users a.internal/old,redirect=/new", service =>
        {
            service.ResponseHeaders["Strict-Transport-Security"] = "max-age=1; preload";
            service.ResponseHeaders["server"] = "";
        });
        foreach (var path in new[] { "/", "/admin", "/old" })
        {
            using var response = await Client.GetAsync($"https://a.internal{path}", Stop);
            Assert.Equal(["max-age=1; preload"], response.Headers.GetValues("Strict-Transport-Security"));
            Assert.Empty(response.Headers.Server);
            Assert.Null((await GetAsync(path))["strict-transport-security"]);
        }
    }

    [Theory]
    [InlineData("/New/", "/old/x?q", "https://a.internal/New/?q")]
    [InlineData("/new?a#b,plain-http", "/old?q", "http://a.internal/new?a#b")]
    [InlineData("/new/,strip-prefix", "/OLD/a%2Fb?q", "https://a.internal/new/a%2Fb?q")]
    [InlineData("/,strip-prefix", "/old//b.test", "https://a.internal//b.test")]
    [InlineData("https://b.test:8/,strip-prefix", "/old/@c.test", "https://b.test:8/@c.test")]
    public async Task PathRedirect_StaysOnItsHost(string option, string target, string location)
    {
        Protect($"a.internal/old,redirect={option}");
        var response = await GetAsync(target);
        Assert.Equal((308, location), (response.Status, response["location"]));
    }

    private static string As(string credentials) => $"Authorization: {PasswordFileTests.Basic(credentials)}";

    private Task<WireMessage> GetAsync(string target, params string[] headers) =>
        AskAsync(Head("GET", target, headers));

    private void Protect(string routes, Action<ProxyService>? change = null)
    {
        _ = App;
        var service = new ProxyService { Routes = { Routes.Parse("route", routes) } };
        service.Passwords["users"] = PasswordFileTests.Parse($"{PasswordFileTests.Ana}\n{PasswordFileTests.Zoe}");
        service.AuthPaths["login.internal/check?x=1"] = "/check";
        change?.Invoke(service);
        Apply(new ProxyItem { Id = "service", Service = service });
    }

    private WireBackend Login(string answer, string route = "login.internal/check:80")
    {
        Protect(Forward);
        var login = WireBackend.Answering($"HTTP/1.1 {answer}\r\nContent-Length: 2\r\n\r\nno");
        var backend = new ProxyBackend { ServiceId = "login", Address = "127.0.0.1", IsOpen = true };
        backend.Ports[80] = (uint)login.Port;
        Apply(new ProxyItem { Id = "login", Service = new ProxyService { Routes = { Routes.Parse("route", route) } } });
        Apply(new ProxyItem { Id = "login-task", Backend = backend });
        return login;
    }
}
