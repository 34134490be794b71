using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Security;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.CommandLine;

namespace SwarmOrleans.Tests.Unit.HttpRoutes;

/// <summary>Changes of the list of certificates, while the wildcard in "shop" serves two hosts.</summary>
public sealed class OwnCertificateTests : CommandLineTest
{
    private const string Kept = "pr=*.pr.test shop=a.shop.test,b.shop.test";

    private StoreView View => World.Store.Current;

    // As proxies get them.
    private string Served => string.Join(' ',
        from secret in View.All<Secret>().OrderBy(secret => secret.Spec.Annotations.Name, StringComparer.Ordinal)
        let item = ProxyItems.Of(View, secret)
        where item is not null
        select $"{secret.Spec.Annotations.Name}={string.Join(',', item.Certificate.Names)}");

    [Theory]
    [InlineData("--certificate pr", Kept)]
    [InlineData("--certificate pr; --http-port 81; --certificate pr", Kept)]
    [InlineData("--certificate next", "next=*.shop.test")]
    [InlineData("--certificate a", "a=a.shop.test shop=b.shop.test")]
    [InlineData("--certificate pr; --certificate next", "next=*.shop.test")]
    [InlineData("--certificate pr; --certificate shop", "shop=*.shop.test")]
    [InlineData("--certificate pr; --certificate none", "")]
    [InlineData("--certificate pr; --certificate-rm SHOP", "pr=*.pr.test")]
    [InlineData("--certificate pr --certificate-rm shop", "pr=*.pr.test")]
    [InlineData("--certificate pr; --certificate-rm pr; --http-port 81", "shop=a.shop.test,b.shop.test")]
    [InlineData("--certificate pr; --certificate-rm pr; --certificate none", "")]
    [InlineData("--certificate-add pr --certificate-add shop", "pr=*.pr.test shop=*.shop.test")]
    [InlineData("--certificate none --certificate-add pr", "pr=*.pr.test")]
    [InlineData("--certificate-rm shop", "")]
    [InlineData("--default-sni c.shop.test; --certificate pr", Kept + ",c.shop.test")]
    public async Task Flags_WithdrawOnlyWhatIsCoveredOrAskedFor(string commands, string served)
    {
        await StartAsync();
        foreach (var flags in commands.Split("; "))
        {
            await DoAsync(Enable(flags));
        }

        Assert.Equal(served, Served);
    }

    [Theory]
    [InlineData("shop", "pr=*.pr.test shop=*.shop.test")]
    [InlineData("a", "a=a.shop.test pr=*.pr.test")]
    public async Task WildcardRoute_KeepsItsCertificate_EvenWhileTheProxyIsOff(string first, string served)
    {
        await StartAsync("*.shop.test:80", first);
        await DoAsync("ingress", "disable");

        await DoAsync(Enable("--certificate pr"));

        Assert.Equal(served, Served);
    }

    [Fact]
    public async Task Output_NamesWhatIsKeptAndWhatIsLost()
    {
        await StartAsync();

        await DoAsync(Enable("--certificate pr"));
        Assert.Matches("shop still serves a.shop.test, b.shop.test.*--certificate-rm shop", LastError);
        Assert.Matches("a.shop.test:80 .* secret", await DoAsync("route", "ls"));
        await FailsAsync("--certificate-rm", "secret", "rm", "shop");

        await DoAsync(Enable("--certificate-rm shop"));
        Assert.Matches("no certificate covers a.shop.test, b.shop.test", LastError);
        await DoAsync("secret", "rm", "shop");
    }

    [Theory]
    [InlineData("--certificate-rm pr", "ingress inspect")]
    [InlineData("--certificate-rm shop --certificate-add shop", "the same command")]
    [InlineData("--certificate-rm shop --certificate-add missing", "not found")]
    public async Task BadFlags_ChangeNothing(string flags, string error)
    {
        await StartAsync();

        await FailsAsync(error, Enable(flags));

        Assert.Equal("shop=*.shop.test", Served);
    }

    [Theory]
    [InlineData("pr", Kept)]
    [InlineData(null, "")]
    public async Task OlderClient_GetsTheSame(string? listed, string served)
    {
        await StartAsync();
        var spec = new IngressSpec { Enabled = true, HttpPort = 80, HttpsPort = 443 };
        spec.CertificateSecrets.AddRange(listed is null ? [] : [listed]);

        await new IngressSettings(World.Store, World.Time).UpdateAsync(spec, 1, TestContext.Current.CancellationToken);

        Assert.Equal(served, Served);
    }

    internal static string PemOf(string host, DateTimeOffset issuedAt)
    {
        var key = ServerCertificate.NewKey();
        return $"{LocalCa.Create(issuedAt).Issue(host, key, issuedAt)}\n{key}";
    }

    private static string[] Enable(string flags) => ["ingress", "enable", "-d", .. flags.Split(' ')];

    private async Task StartAsync(
        string routes = "a.shop.test:80 b.shop.test:80 plain.shop.test:80,plain-http", string first = "shop")
    {
        var now = World.Time.GetUtcNow();
        await World.CreateSecretAsync("shop", PemOf("*.shop.test", now));
        await World.CreateSecretAsync("next", PemOf("*.shop.test", now));
        await World.CreateSecretAsync("a", PemOf("a.shop.test", now));
        await World.CreateSecretAsync("pr", PemOf("*.pr.test", now));
        await DoAsync(Enable($"--certificate {first}"));
        await DoAsync("service", "create", "--name", "web", "--image", "i", "--route", routes);
    }
}
