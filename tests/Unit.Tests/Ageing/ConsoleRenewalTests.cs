using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Security;
using SwarmOrleans.Testing;
using SwarmOrleans.Tests.Unit.CommandLine;
using SwarmOrleans.Web;

namespace SwarmOrleans.Tests.Unit.Ageing;

public sealed class ConsoleRenewalTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("console-");
    private readonly LoginCa _authority = LoginCa.Create(TimeProvider.System.GetUtcNow());
    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string CertificatePath => Path.Combine(_directory.FullName, "console.pem");

    private string KeyPath => Path.Combine(_directory.FullName, "console.key");

    public void Dispose()
    {
        _authority.Dispose();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task RenewedCertificate_IsServed_OnceItsFilesAreAPair()
    {
        var old = _authority.IssueServer(["old.test"], TimeProvider.System.GetUtcNow());
        var renewed = _authority.IssueServer(["renewed.test"], TimeProvider.System.GetUtcNow());
        Write(old.CertificatePem, old.KeyPem);
        await using var test = TestStore.Create();
        var options = new WebConsoleOptions(new IPEndPoint(IPAddress.Loopback, 0), new(CertificatePath, KeyPath));
        await using var console = WebConsole.Build(
            options, test.Store, new LoopbackInvoker([]), () => null, _time, NullLoggerFactory.Instance);
        await console.StartAsync(Stop);
        var page = new Uri($"{console.Urls.Single()}/login");

        Write(renewed.CertificatePem[..200], renewed.KeyPem);
        await MustServeAsync(page, "old.test");
        Write(renewed.CertificatePem, old.KeyPem);
        await MustServeAsync(page, "old.test");
        File.Delete(KeyPath);
        await MustServeAsync(page, "old.test");

        Write(renewed.CertificatePem, renewed.KeyPem);
        await MustServeAsync(page, "renewed.test");
        await console.StopAsync(Stop);
    }

    private void Write(byte[] certificate, byte[] key)
    {
        File.WriteAllBytes(CertificatePath, certificate);
        File.WriteAllBytes(KeyPath, key);
    }

    // Both the client and the console check the name against the certificate.
    private async Task MustServeAsync(Uri page, string name)
    {
        _time.Advance(ConsoleCertificate.ReloadInterval);
        using var root = X509Certificate2.CreateFromPem(Encoding.ASCII.GetString(_authority.CertificatePem));
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { root },
        };
        using var client = new HttpClient(handler) { DefaultRequestHeaders = { Host = name } };
        using var response = await client.GetAsync(page, Stop);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }
}
