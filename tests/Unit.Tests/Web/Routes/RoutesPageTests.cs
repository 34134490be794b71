using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Web.Routes;

public sealed class RoutesPageTests : ConsoleWorld
{
    [Fact]
    public async Task Pages_ShowBackends_Expiry_AndTheAcmeError()
    {
        await World.CreateIngressAsync();
        await World.CreateServiceAsync("web", s => s.Routes.Add(new ServiceRoute { Host = "shop.example.com", Path = "/api", TargetPort = 80 }));
        await World.CreateAsync(
            new IngressConfig { Id = IngressConfig.RowId, Spec = new() { Enabled = true, Acme = new() } },
            new HostCertificate { Id = "shop.example.com", NotAfter = new Timestamp { Seconds = 86400 }, LastError = "invalid response <html>" });
        var (browser, _) = await LogInAsync();

        const string Link = "/routes/shop.example.com?path=%2Fapi";
        var (list, route) = (await PageAsync(browser, "/routes"), await PageAsync(browser, Link));
        Assert.Contains(Link, list, StringComparison.Ordinal);
        Assert.Contains("No task accepts requests", route, StringComparison.Ordinal);
        Assert.All([list, route], page => Assert.Matches("(?s)>web<.*ACME, expires.*1970-01-02.*invalid response &lt;html&gt;", page));
    }
}
