using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.CommandLine;
using Source = SwarmOrleans.Contracts.RouteCertificate.Types.Source;

namespace SwarmOrleans.Tests.Unit.HttpRoutes;

/// <summary>What managers make of redirects and wildcard hosts.</summary>
public sealed class RouteOptionSettingTests : CommandLineTest
{
    private ServiceSpec Spec => World.Store.Current.FindByName<Service>("a")!.Spec;

    [Fact]
    public async Task Redirect_HasACertificate_ButNoPortThatTasksMustOpen()
    {
        await DoAsync("ingress", "enable", "-d", "--acme-email", "ops@shop.test");
        await CreateAsync("shop.test:80 www.shop.test,redirect=shop.test old.test:81,redirect=shop.test");
        Assert.Equal([80u], ServicePorts.RoutedOf(Spec));
        Assert.Equal(["old.test", "shop.test", "www.shop.test"], RouteQueries.TlsHosts(World.Store.Current).Order());
        Assert.Matches("www.shop.test,redirect=shop.test +a +- ", await DoAsync("route", "ls"));

        await DoAsync("service", "update", "a", "--route-rm", "shop.test", "--route-rm", "old.test,redirect=shop.test");
        Assert.Equal("www.shop.test", Assert.Single(Spec.Routes).Host);
        Assert.Equal(RouteTransport.None, Spec.Endpoint.RouteTransport);
    }

    [Fact]
    public async Task Wildcard_CausesNoOrder_AndSaysWhatItNeeds()
    {
        await DoAsync("ingress", "enable", "-d", "--acme-email", "ops@shop.test");
        await CreateAsync("*.shop.test:80 *.shop.internal:80");
        Assert.Contains("needs a certificate for *.shop.test", LastError, StringComparison.Ordinal);
        Assert.Equal(Source.None, RouteQueries.CertificateOf(World.Store.Current, "*.shop.test").Source);
        Assert.Equal(Source.LocalCa, RouteQueries.CertificateOf(World.Store.Current, "*.shop.internal").Source);
    }

    private Task<string> CreateAsync(string routes) =>
        DoAsync("service", "create", "--name", "a", "--image", "i", "--route", routes);
}
