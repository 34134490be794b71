using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A real manager and real SMTP servers.</summary>
public sealed class EmailTests : IDisposable
{
    private static readonly string[] Addresses = ["--from", "swarm@shop.test", "--to", "ops@shop.test"];

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("email-test-");
    private readonly string _trusted;

    public EmailTests() => _trusted = WriteCertificate("trusted.pem");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task TestMessage_ArrivesWithEachKindOfTls_AndNeverWithout()
    {
        await using var swarm = await StartSwarmAsync();
        await using var implicitTls = new MailServer("smtps", _trusted);
        await using var startTls = new MailServer("smtp", _trusted, "LOGIN");
        await using var plain = new MailServer("smtp+insecure", _trusted);
        await using var stranger = new MailServer("smtp", WriteCertificate("untrusted.pem"));
        await Task.WhenAll(implicitTls.StartAsync(), startTls.StartAsync(), plain.StartAsync(), stranger.StartAsync());
        await AddAsync(swarm, "implicit", implicitTls.Url);
        await AddAsync(swarm, "starttls", startTls.Url);
        await swarm.DoAsync(["notify", "add", "relay", plain.Url, .. Addresses]);
        await AddAsync(swarm, "stripped", plain.Url.Replace("+insecure", "", StringComparison.Ordinal));
        await AddAsync(swarm, "untrusted", stranger.Url);
        await AddAsync(swarm, "misnamed", implicitTls.Url.Replace("localhost", "127.0.0.1", StringComparison.Ordinal));
        await AddAsync(swarm, "wrong", startTls.Url, "hunter2");

        var failures = await swarm.TryAsync("notify", "test", "stripped", "untrusted", "misnamed", "wrong");
        await swarm.DoAsync("notify", "test", "implicit", "starttls", "relay");

        Assert.Contains("stripped: the mail server does not offer STARTTLS", failures.StandardError);
        Assert.Contains("untrusted: the TLS handshake has failed", failures.StandardError);
        Assert.Contains("misnamed: the TLS handshake has failed", failures.StandardError);
        Assert.Contains("wrong: the mail server has refused the user or password", failures.StandardError);
        foreach (var server in new[] { implicitTls, startTls, plain })
        {
            await swarm.UntilAsync("the email is printed", () => Task.FromResult(server.Emails.Count > 0));
            var email = Assert.Single(server.Emails);
            Assert.Equal((server != plain, server != plain), ((bool)email["tls"]!, (bool)email["login"]!));
            Assert.Equal("""["ops@shop.test"]""", email["recipients"]!.ToJsonString());
            Assert.Equal([server == plain ? "TEST" : "[Küche] TEST"], server.Subjects);
        }

        Assert.Empty(stranger.Emails);
        var shown = await swarm.DoAsync("notify", "ls", "--output", "json") + failures.StandardError + swarm["m1"].Log;
        Assert.DoesNotMatch(@"hunter2|shop\.test|smtps?://", shown);
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task AlertAndItsEnd_Arrive_AlsoAtAServerThatWasDownForFiveMinutes()
    {
        await using var swarm = await StartSwarmAsync();
        await using var steady = new MailServer("smtps", _trusted);
        await using var late = new MailServer("smtp", _trusted);
        await steady.StartAsync();
        await AddAsync(swarm, "steady", steady.Url);
        await AddAsync(swarm, "late", late.Url);

        await swarm.DoAsync("service", "create", "--name", "web", "--image", "x", "--command", "/bin/false");
        await UntilMailedAsync(swarm, steady, "CRITICAL: service web");
        await UntilListedAsync(swarm, "cannot connect to the mail server");
        var outage = Task.Delay(TimeSpan.FromMinutes(5), TestContext.Current.CancellationToken);
        await UntilMailedAsync(swarm, steady, "WARNING: cluster");
        await swarm.DoAsync("service", "update", "web", "--command", "sleep", "--args", "2000");
        await UntilMailedAsync(swarm, steady, "RESOLVED: service web");

        // The waiting messages and the password outlast the manager's process.
        await swarm.KillAsync("m1");
        swarm.Restart("m1");
        await outage;
        await late.StartAsync();
        await UntilMailedAsync(swarm, late, "RESOLVED: service web");
        await UntilMailedAsync(swarm, steady, "RESOLVED: cluster");

        TestContext.Current.TestOutputHelper?.WriteLine($"{steady.Log}\n{late.Log}");
        Assert.Equal(["[Küche] CRITICAL: service web", "[Küche] RESOLVED: service web"], late.Subjects);
        Assert.Contains("Remedy", (string)late.Emails[0]["body"]!);
        Assert.DoesNotContain("hunter2", steady.Log + swarm["m1"].Log);
    }

    private static async Task AddAsync(TestSwarm swarm, string name, string url, string password = MailServer.Password)
    {
        var result = await TryAddAsync(swarm, name, url, password);
        Assert.True(result.IsSuccess, result.StandardError);
    }

    private static Task<CliWrap.Buffered.BufferedCommandResult> TryAddAsync(
        TestSwarm swarm, string name, string url, string password)
    {
        string[] login = ["--user", MailServer.User, "--password-file", "-"];
        return swarm.TryWithInputAsync(
            $"{password}\n", ["notify", "add", name, url, "--label", "Küche", .. Addresses, .. login]);
    }

    private static Task UntilListedAsync(TestSwarm swarm, string error) => swarm.UntilAsync(
        error, async () => (await swarm.RunAsync("notify", "ls")).Contains(error, StringComparison.Ordinal), 240);

    private static Task UntilMailedAsync(TestSwarm swarm, MailServer server, string title) => swarm.UntilAsync(
        title, () => Task.FromResult(server.Subjects.Contains($"[Küche] {title}")), 240);

    private async Task<TestSwarm> StartSwarmAsync(string? swarmd = null)
    {
        Assert.SkipUnless(MailServer.IsInstalled, "needs the Debian package python3-aiosmtpd");
        var swarm = new TestSwarm
        {
            Swarmd = swarmd ?? BuiltPrograms.Swarmd,
            EnvironmentOf = _ => new() { ["SSL_CERT_FILE"] = _trusted },
        };
        await swarm.StartAsync(managers: 1, workers: 0);
        return swarm;
    }

    private string WriteCertificate(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("localhost");
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddHours(-1), now.AddDays(1));
        var path = Path.Combine(_directory.FullName, name);
        File.WriteAllText(path, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        return path;
    }
}
