using PuppeteerSharp;
using SwarmOrleans.Tests.EndToEnd.ComposeDifferential;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>One oauth2-proxy and one application, behind the ingress proxy and behind Traefik.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class OAuth2ProxyTests : LabTest
{
    private const string Identity = "reached x-auth-request-email=ana@shop.test x-auth-request-user=ana";
    private const string Headers = "auth-header=X-Auth-Request-Email,auth-header=X-Auth-Request-User";
    private const string Forged = "X-Auth-Request-User: root";

    private const string Flags = "--http-address=0.0.0.0:4180 --reverse-proxy --set-xauthrequest "
        + "--upstream=static://202 --skip-provider-button --provider=oidc --skip-oidc-discovery "
        + "--oidc-issuer-url=http://127.0.0.1:9100 --oidc-jwks-url=http://127.0.0.1:9100/keys "
        + "--login-url=http://id.internal/authorize --redeem-url=http://127.0.0.1:9100/token --client-id=app "
        + "--client-secret=app --email-domain=shop.test --cookie-secret=0123456789abcdef0123456789abcdef";

    private const string Routers = """
        http:
          routers:
            app: {rule: 'PathPrefix("/")', service: app, tls: {}, middlewares: [login]}
            api: {rule: 'PathPrefix("/api")', service: app, tls: {}, middlewares: [api]}
            public: {rule: 'PathPrefix("/public")', service: app, tls: {}}
            login: {rule: 'PathPrefix("/oauth2")', service: login, tls: {}}
          middlewares:
            login:
              forwardAuth:
                address: http://127.0.0.1:4180/
                authResponseHeaders: &identity [X-Auth-Request-Email, X-Auth-Request-User]
            api: {forwardAuth: {address: 'http://127.0.0.1:4180/oauth2/auth', authResponseHeaders: *identity}}
          services:
            app: {loadBalancer: {servers: [url: 'http://127.0.0.1:8080']}}
            login: {loadBalancer: {servers: [url: 'http://127.0.0.1:4180']}}
        """;

    private const string OpenWebSocket = """
        () => new Promise((resolve, reject) => Object.assign(
            new WebSocket('wss://app.internal/live'), { onmessage: event => resolve(event.data), onerror: reject }))
        """;

    [Fact]
    public async Task Login_ReachesTheApplication_AsThroughTraefik()
    {
        var options = new LabOptions { Hosts = 1, Engines = false, SwarmdFlags = ["--disable-port-checks"] };
        await StartAsync(options, "chromium", "curl", "node", "oauth2-proxy", "traefik");
        var host = Hosts[0];
        var provider = await host.StartAsync("provider", "node", RouteClient.Script("provider.js"));
        var login = await host.StartAsync("login", "oauth2-proxy", $"{Flags} --cookie-refresh=4s".Split(' '));
        await host.StartAsync("app", "node", RouteClient.Script("guarded.js"));
        await host.WriteAsync("routers.yml", Routers);
        await host.StartAsync(
            "traefik",
            "traefik",
            "--global.checkNewVersion=false",
            "--entryPoints.tls.address=:9443",
            "--providers.file.filename=routers.yml");

        // The tasks only stand for the programs above, which both proxies share.
        await host.ShellAsync($"""
            set -e
            swarmctl ingress enable
            swarmctl service create --name login --image none --command sleep --args 3600 \
              --route login.internal:4180,plain-http,allow=192.0.2.1 --route app.internal/oauth2:4180
            swarmctl service create --name app --image none --command sleep --args 3600 \
              --route app.internal:8080,forward-auth=login.internal/,{Headers} --route app.internal/public:8080 \
              --route app.internal/api:8080,forward-auth=app.internal/oauth2/auth,{Headers}
            """);
        await UntilServedAsync();
        await BrowseAsync(443);
        Assert.InRange(provider.Log.Lines().Count(line => line == "refresh_token granted"), 2, 10);
        Assert.DoesNotContain("refused", provider.Log);

        // Traefik drops the refreshed cookie, so the browser comes back with a refresh token that is spent.
        await BrowseAsync(9443);
        Assert.Contains("refresh_token refused", provider.Log);

        await login.StopAsync();
        login = await host.StartAsync("steady-login", "oauth2-proxy", Flags.Split(' '));
        await UntilServedAsync();
        var session = await BrowseAsync(443, refreshes: 0);
        await CompareAllAsync(session);
        await login.StopAsync();
        await CompareAsync("500", "500", "GET", "/", session);
    }

    private async Task UntilServedAsync()
    {
        foreach (var port in new[] { 443, 9443 })
        {
            using var client = new RouteClient(Client, Hosts[0], port);
            await Wait.UntilAsync($"port {port} serves", async () =>
                await client.AskAsync("GET", "app.internal/") == "302"
                && await client.AskAsync("GET", "app.internal/public") == "200 reached");
        }
    }

    // Returns the Cookie header of the new session.
    private async Task<string> BrowseAsync(int port, int refreshes = 2)
    {
        using var site = new HostTunnel(Hosts[0], port);
        using var provider = new HostTunnel(Hosts[0], 9100);
        var rules = $"MAP app.internal {new Uri(site.Address).Authority}, "
            + $"MAP id.internal {new Uri(provider.Address).Authority}, MAP * ~NOTFOUND";
        await using var browser = await Puppeteer.LaunchAsync(new LaunchOptions
        {
            ExecutablePath = Tools.Find("chromium"),
            AcceptInsecureCerts = true,
            Timeout = 120_000,
            Args = ["--no-sandbox", "--disable-gpu", "--no-proxy-server", $"--host-resolver-rules=\"{rules}\""],
        });
        var page = await browser.NewPageAsync();
        await page.GoToAsync("https://app.internal/orders?page=2");
        await Task.WhenAll(page.WaitForNavigationAsync(), page.ClickAsync("a"));
        Assert.Equal("https://app.internal/orders?page=2", page.Url);
        Assert.Equal(Identity, await page.EvaluateExpressionAsync<string>("document.body.innerText"));
        Assert.Equal(Identity, await page.EvaluateFunctionAsync<string>(OpenWebSocket));
        for (var i = 0; i < refreshes; i++)
        {
            await Task.Delay(TimeSpan.FromSeconds(6), TestContext.Current.CancellationToken);
            var text = await page.EvaluateExpressionAsync<string>("fetch('/api').then(response => response.text())");
            Assert.True(text == Identity || port != 443, text);
        }

        return "Cookie: " + string.Join("; ", (await page.GetCookiesAsync()).Select(c => $"{c.Name}={c.Value}"));
    }

    private async Task CompareAllAsync(string session)
    {
        foreach (var protocol in new[] { "GET", "POST", "DELETE", "OPTIONS", "HTTP/2", "WebSocket" })
        {
            var admitted = $"{(protocol == "WebSocket" ? 101 : 200)} {Identity}";
            foreach (var (path, refusal) in new[] { ("/orders?a=%2F", "302"), ("/api/orders", "401") })
            {
                await CompareAsync(refusal, refusal, protocol, path);
                await CompareAsync(refusal, refusal, protocol, path, Forged, "Cookie: _oauth2_proxy=wrong");
                await CompareAsync(admitted, admitted, protocol, path, session);
                await CompareAsync(admitted, admitted, protocol, path, session, Forged);
            }
        }

        // The differences that docs/reference/routes/route-protection.md lists.
        const string Ana = $"200 {Identity}";
        await CompareAsync("200 reached", "200 reached x-auth-request-user=root", "GET", "/public", Forged);
        await CompareAsync(Ana, $"{Ana} x_auth_request_user=root", "GET", "/", session, "X_Auth_Request_User: root");
        await CompareAsync("400", "302", "GET", "/public/../orders");
        await CompareAsync("200 reached", "302", "GET", "/PUBLIC");
    }

    private async Task CompareAsync(string ours, string theirs, string protocol, string path, params string[] headers)
    {
        using var proxy = new RouteClient(Client, Hosts[0]);
        using var traefik = new RouteClient(Client, Hosts[0], 9443);
        var target = $"app.internal{path}";
        var actual = await proxy.AskAsync(protocol, target, headers);
        var other = await traefik.AskAsync(protocol, target, headers);
        Assert.True(actual == ours && other == theirs, $"{protocol} {path}: {actual}; through Traefik: {other}");
    }
}
