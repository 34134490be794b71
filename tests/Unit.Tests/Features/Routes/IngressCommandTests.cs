using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Daemon.RaftTool;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Ingress;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.CommandLine;

namespace SwarmOrleans.Tests.Unit.HttpRoutes;

/// <summary>Bindings, former CAs and the access log, as <c>swarmctl ingress</c> sets and shows them.</summary>
public sealed class IngressCommandTests : CommandLineTest, IProxyStatuses
{
    private const string Staging = "https://acme-staging.invalid/dir";
    private const string Production = "https://acme.invalid/dir";
    private const string Key = "----____c2VjcmV0IGtleQ";

    private static readonly string[] Enable = ["ingress", "enable", "-d"];
    private static readonly string[] Bind =
        [.. Enable, "--acme-directory", Production, "--acme-eab-key-id", "kid", "--acme-eab-key-file", "-"];

    private IngressConfig Config => World.Store.Current.IngressConfig!;

    [Theory]
    [InlineData(Key)]
    [InlineData($"\uFEFF{Key}==\r\n")]
    [InlineData("++++////c2VjcmV0IGtleQ==\n")]
    public async Task BindingKey_IsKeptButNeverShown(string text)
    {
        var shown = await StoreAsync(text, [.. Bind, "--output", "json"]);
        shown += await DoAsync([.. Enable, "--acme-email", "ops@shop.test", "--output", "json"]);
        shown += await DoAsync("ingress", "disable", "--output", "json");
        shown += Redaction.Of(Config).ToString();

        Assert.Equal("++++////c2VjcmV0IGtleQ==", Config.EabHmacKey.ToBase64());
        Assert.Contains("\"kid\"", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("c2VjcmV0", shown, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--acme-eab-key-id")]
    [InlineData("--acme-directory")]
    public async Task None_RemovesTheBindingKey(string flag)
    {
        await StoreAsync(Key, Bind);
        await DoAsync([.. Enable, flag, "none"]);
        Assert.Empty(Config.EabHmacKey);
    }

    [Fact]
    public async Task OtherDirectory_KeepsTheBinding_WithAWarning()
    {
        await StoreAsync(Key, Bind);
        await DoAsync([.. Enable, "--acme-directory", Staging]);
        Assert.Contains("--acme-eab-key-id none", LastError, StringComparison.Ordinal);
        Assert.NotEmpty(Config.EabHmacKey);
    }

    [Theory]
    [InlineData("--acme-eab-key-id kid", Key, "--acme-eab-key-file")]
    [InlineData("--acme-eab-key-file -", Key, "--acme-eab-key-id")]
    [InlineData("--acme-eab-key-id kid --acme-eab-key-file -", "\n", "must hold the HMAC key in base64url")]
    [InlineData("--acme-eab-key-id kid --acme-eab-key-file -", "key: c2VjcmV0", "must hold the HMAC key in base64url")]
    [InlineData("--acme-eab-key-id kid --acme-eab-key-file c2VjcmV0", "", "cannot read the file")]
    [InlineData("--acme-eab-key-id k\tid --acme-eab-key-file -", Key, "without spaces")]
    public async Task InvalidBinding_IsRefused_WithoutQuotingTheKey(string flags, string input, string rule)
    {
        var error = await RunAsync(input, 255, [.. Enable, "--acme-directory", Production, .. flags.Split(' ')]);
        Assert.Contains(rule, error, StringComparison.Ordinal);
        Assert.DoesNotContain("c2VjcmV0", error, StringComparison.Ordinal);
    }

    [Fact]
    public Task Reissue_NeedsADirectory() => FailsAsync("reissue: needs an ACME directory", [.. Enable, "--reissue"]);

    [Fact]
    public async Task FromStagingToProduction_TheCommandsNameTheFlag()
    {
        await IssueFromStagingAsync();

        await DoAsync([.. Enable, "--acme-directory", Production]);
        Assert.Equal(
            $"Warning: 1 host keeps its certificate from {Staging} until 2030-03-02T00:00:00Z; "
                + "swarmctl ingress enable --reissue replaces it now\n",
            LastError);
        Proxies = this;
        Assert.Matches("Former CA +: 1 host keeps its certificate", await DoAsync("ingress", "inspect"));

        await DoAsync([.. Enable, "--reissue"]);
        Assert.Equal($"Replacing the certificate of 1 host from {Staging}\n", LastError);
    }

    [Fact]
    public async Task AccessLogSetting_IsAwaited()
    {
        Proxies = this;
        var description = new NodeDescription { Hostname = "n" };
        await World.CreateAsync(new Node { Id = "n", Spec = new(), Description = description });
        await DoAsync("ingress", "enable");
        Assert.Matches("Access log +: true", await DoAsync("ingress", "inspect"));

        await DoAsync("ingress", "enable", "--access-log=false", "-d");
        Assert.Matches("(?s)Access log +: false.*n: it has the previous settings", await DoAsync("ingress", "inspect"));
    }

    [Fact]
    public async Task SecretWithTheChainBeforeTheLeaf_IsRefusedWithTheRightOrder()
    {
        var now = World.Time.GetUtcNow();
        var ca = LocalCa.Create(now);
        var key = ServerCertificate.NewKey();
        await World.CreateSecretAsync("tls", ca.Certificate + ca.Issue("a.test", key, now) + key);

        await FailsAsync("with DNS names, then its chain", [.. Enable, "--certificate", "tls"]);
    }

    Task<IReadOnlyList<ProxyStatus>> IProxyStatuses.CollectAsync(CancellationToken cancellationToken)
    {
        var settings = new ProxySettings { HttpPort = 80, HttpsPort = 443 };
        var status = new ProxyStatus { NodeId = "n", Hostname = "n", Settings = settings };
        return Task.FromResult<IReadOnlyList<ProxyStatus>>([status]);
    }

    private async Task IssueFromStagingAsync()
    {
        await DoAsync([.. Enable, "--acme-directory", Staging]);
        await DoAsync("service", "create", "--name", "a", "--image", "i", "--route", "shop.invalid:80");
        var now = World.Time.GetUtcNow();
        await World.CreateAsync(new HostCertificate
        {
            Id = "shop.invalid",
            Directory = Staging,
            Chain = "chain",
            RenewAt = now.AddDays(60).ToTimestamp(),
            NotAfter = now.AddDays(90).ToTimestamp(),
        });
    }
}
