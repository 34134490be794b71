using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Security;

namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class EdgeRemedyTests : RemedyTest
{
    [Fact]
    public async Task RouteAuthentication_EndsWithTheLoginRoute()
    {
        await ServeAsync("--route-add b.internal:81 --route-add a.internal:80,forward-auth=b.internal");
        await CtlAsync("service update web --route-rm b.internal");

        await RemedyAsync("restore it", () => CtlAsync("service update web --route-add b.internal:81"));
    }

    [Fact]
    public async Task IgnoredAccessRule_EndsWithTheOption()
    {
        await ServeAsync("--label-add traefik.http.middlewares.m.ipallowlist.sourcerange=::1");

        await RemedyAsync("add allow=CIDR", () => CtlAsync("service update web --route a.internal:80,allow=::1"));
    }

    [Fact]
    public async Task DefaultSni_EndsWithoutTheSetting()
    {
        await ServeAsync("--route-add b.internal:80");
        await CtlAsync("ingress enable -d --default-sni b.internal");
        await CtlAsync("service update web --route-rm b.internal");

        await RemedyAsync("name another host");
    }

    [Fact]
    public async Task ConsoleCertificate_EndsWithNewFiles()
    {
        Report(manager => manager.WebCertNotAfter = Now.AddDays(13).ToTimestamp());

        await RemedyAsync("replace the files", () => Report(m => m.WebCertNotAfter = Now.AddDays(15).ToTimestamp()));
    }

    [Fact]
    public async Task ConsoleCertificate_ThatIsManaged_EndsWithItsOrder()
    {
        await CtlAsync("ingress enable -d --console c.internal");
        var row =
            new HostCertificate { Id = "c.internal", IsForConsole = true, NotAfter = Now.AddDays(9).ToTimestamp() };

        await RemedyAsync("wait for the order", () => Create(row));
    }

    [Fact]
    public async Task ConsoleDown_EndsWithAnotherPort()
    {
        await CtlAsync("ingress enable -d --console c.internal");
        Report(manager => manager.ConsoleUrl = "https://c.internal:8443");
        Report(manager => manager.ConsoleError = "cannot listen on port 8443");

        await RemedyAsync("free the port", () => CtlAsync("ingress enable -d --console c.internal:9443"));
    }

    [Fact]
    public async Task LocalCa_EndsWithARotation()
    {
        await CtlAsync("ingress enable -d");
        var old = LocalCa.Create(Now.AddYears(-20).AddDays(5));
        Assert.Contains("CERTIFICATE", old.Issue("a.internal", ServerCertificate.NewKey(), Now));
        Change<IngressConfig>(IngressConfig.RowId, config => config.LocalCaCertificate = old.Certificate);

        await RemedyAsync("replace it");
    }

    [Fact]
    public async Task LoginCa_EndsWithNewLogins()
    {
        using var old = LoginCa.Create(Now.AddDays(50) - LoginCa.RootValidity);
        Change<Cluster>(View.Cluster!.Id, cluster => cluster.Logins = new LoginAuthority
        {
            CaCert = ByteString.CopyFrom(old.CertificatePem),
            CaKey = ByteString.CopyFrom(old.KeyPem),
            Logins = { new Login { Name = "ana", Serial = "1", ExpiresAt = Now.AddDays(40).ToTimestamp() } },
        });
        var logins = new UserLogins(Store, Swarm.Time);
        await logins.CreateAsync("ana", isReadOnly: false, [], TimeSpan.FromDays(1), Stop);

        await RemedyAsync("revoke all logins", async () =>
        {
            await logins.RevokeAsync("ana", Stop);
            await logins.CreateAsync("ana", isReadOnly: false, [], TimeSpan.FromDays(365), Stop);
        });
    }

    private async Task ServeAsync(string flags)
    {
        await CtlAsync("ingress enable -d");
        await CtlAsync("service create --name web --image good --route a.internal:80");
        await PassAsync(30);
        await CtlAsync($"service update web {flags}");
    }

    private void Report(Action<Manager> change)
    {
        if (View.Find<Manager>("a") is null)
        {
            Create(new Manager { Id = "a" });
        }

        Change("a", change);
    }
}
