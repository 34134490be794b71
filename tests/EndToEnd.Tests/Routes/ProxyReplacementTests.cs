using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

[Trait(Tier.Trait, Tier.Extended)]
public sealed class ProxyReplacementTests : LabTest
{
    private const int MinRequests = 20_000;
    private const int Replacements = 3;

    // The update happens in a layer that only this host sees.
    private const string MountLayer = """
        set -e
        libraries=$(dirname "$(readlink -f "$(ldconfig -p | awk '/libssl.so.3 / { print $NF; exit }')")")
        mkdir -p /run/layer/upper /run/layer/work
        mount -t overlay overlay -o "lowerdir=$libraries,upperdir=/run/layer/upper,workdir=/run/layer/work" "$libraries"
        echo "$libraries/libssl.so.3"
        """;

    private readonly ConcurrentQueue<string> _failures = new();
    private int _requests;
    private volatile bool _isReplacing = true;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task UpdatedOpenSsl_ReplacesTheProxy_AndNoRequestFails()
    {
        await StartAsync(new LabOptions { Hosts = 1 }, "curl");
        var host = Hosts[0];
        var library = (await host.ShellAsync(MountLayer)).Trim();
        await Lab.Dns.AddAsync("shop.internal", host);
        await host.ShellAsync("swarmctl ingress enable");
        await host.ShellAsync("swarmctl service create --name shop --image tiny --route shop.internal:80,plain-http "
            + "--route shop.internal/tls:80,strip-prefix");
        await Client.UntilPrintsAsync("curl -fsk https://shop.internal/tls/cgi-bin/who", "^[0-9a-f]{12} ");
        var root = X509Certificate2.CreateFromPem(await host.ShellAsync("swarmctl ingress ca"));

        var clients = Task.WhenAll(
            LoadAsync(root, "http://shop.internal", HttpVersion.Version11, keepsAlive: false),
            LoadAsync(root, "http://shop.internal", HttpVersion.Version11, keepsAlive: true),
            LoadAsync(root, "https://shop.internal/tls", HttpVersion.Version11, keepsAlive: true),
            LoadAsync(root, "https://shop.internal/tls", HttpVersion.Version20, keepsAlive: true));
        try
        {
            for (var count = 0; count < Replacements || _requests < MinRequests; count++)
            {
                var old = await host.ShellAsync("cat /var/lib/swarmd/worker/proxy.pid");
                await host.ShellAsync($"cp {library} {library}.new && mv {library}.new {library}");
                await host.UntilPrintsAsync($"test -e /proc/{old.Trim()}/exe || echo exited", "exited");
                TestContext.Current.TestOutputHelper?.WriteLine($"replaced after {_requests} requests");
            }

            await SurviveBrokenUpdateAsync(host, library);
        }
        finally
        {
            _isReplacing = false;
            await clients;
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{_failures.Count} of {_requests} requests failed");
        Assert.Empty(_failures);
        var mappings = await host.ShellAsync("grep libssl /proc/$(cat /var/lib/swarmd/worker/proxy.pid)/maps");
        Assert.DoesNotContain("deleted", mappings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ProxyWhoseStateDirectoryWasReplaced_GivesWayToANewOne()
    {
        await StartAsync(new LabOptions { Hosts = 1 }, "curl");
        var host = Hosts[0];
        await Lab.Dns.AddAsync("shop.internal", host);
        await host.ShellAsync("swarmctl ingress enable");
        var old = await host.ShellAsync("cat /var/lib/swarmd/worker/proxy.pid");

        await host.Swarmd.Process.StopAsync();
        await host.ShellAsync("cd /var/lib; mv swarmd swarmd.old; cp -a swarmd.old swarmd; rm swarmd/*.sock");
        await host.Swarmd.StartAsync();

        await host.UntilPrintsAsync($"test -e /proc/{old.Trim()}/exe || echo exited", "exited");
        await host.ShellAsync("swarmctl service create --name shop --image tiny --route shop.internal:80,plain-http");
        await Client.UntilPrintsAsync("curl -fs http://shop.internal/cgi-bin/who", "^[0-9a-f]{12} ");
    }

    private static async Task SurviveBrokenUpdateAsync(Host host, string library)
    {
        var old = await host.ShellAsync("cat /var/lib/swarmd/worker/proxy.pid");
        await host.ShellAsync($"cp {library} {library}.good && echo >{library}.new && mv {library}.new {library}");
        await Wait.UntilAsync("the agent warns", () => host.Swarmd.Process.Log.Contains("its successor failed"));
        Assert.Equal(old, await host.ShellAsync("cat /var/lib/swarmd/worker/proxy.pid"));
        await host.ShellAsync($"mv {library}.good {library}");
        await host.UntilPrintsAsync($"test -e /proc/{old.Trim()}/exe || echo exited", "exited");
    }

    // Neither the client nor the proxy repeats a POST with a body.
    private async Task LoadAsync(X509Certificate2 root, string origin, System.Version version, bool keepsAlive)
    {
        var handler = Client.CreateHttpHandler();
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { root },
        };
        using var client = new HttpClient(handler) { DefaultRequestVersion = version };
        client.DefaultRequestHeaders.ConnectionClose = !keepsAlive;
        while (_isReplacing)
        {
            Interlocked.Increment(ref _requests);
            try
            {
                using var response = await client.PostAsync($"{origin}/cgi-bin/who", new StringContent("a"), Stop);
                response.EnsureSuccessStatusCode();
            }
            catch (HttpRequestException e)
            {
                _failures.Enqueue($"{origin}, HTTP/{version}: {e.GetBaseException().Message}");
            }
        }
    }
}
