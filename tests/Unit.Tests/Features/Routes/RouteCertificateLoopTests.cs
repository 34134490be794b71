using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Silo.Ingress;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.HttpRoutes;

/// <summary>Orders, renewals and backoff in virtual time. The CA's certificates last nine days.</summary>
public sealed class RouteCertificateLoopTests
{
    private const string Host = "shop.test";

    [Fact]
    public void NewLeader_ContinuesTheOrder_AndRenewsAfterTwoThirds()
    {
        using var world = new World();
        world.Ca.Verdict = "pending";
        world.PassSeconds(5);
        world.Lead();
        world.Ca.Verdict = "ready";
        world.PassSeconds(5);
        Assert.NotNull(world.Certificate.NotAfter);
        world.PassHours(143);
        Assert.Single(world.Ca.Orders);
        world.PassHours(2);
        Assert.Equal([null, null], world.Ca.Orders.Select(o => o.Replaces));
    }

    [Fact]
    public void RenewalWindow_IsFollowed_WhenTheCaMovesIt()
    {
        using var world = new World();
        world.Ca.Window = world.Now.AddDays(7);
        world.PassHours(12);
        var start = (world.Ca.Window = world.Now.AddHours(8)).Value;
        world.PassHours(10);
        Assert.InRange(world.Ca.Orders[1].At, start, start.AddMinutes(65));
        Assert.Equal("aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE", world.Ca.Orders[1].Replaces);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void FailedRenewal_SuggestsARevocation_OnlyIfTheCaHasAdvancedIt(bool isAdvanced)
    {
        using var world = new World();
        world.AddProxyNode();
        world.Ca.Window = world.Now.AddHours(142);
        world.PassHours(12);
        world.Ca.Verdict = "invalid";
        world.Ca.Window = isAdvanced ? world.Now.AddHours(-2) : world.Ca.Window;
        world.PassHours(140);

        var cause = RouteProblems.OfSettings(world.View, world.Now).Single(s => s.Kind == "route-certificate").Cause;

        Assert.True(world.Row.RenewalWindowEnd.ToDateTimeOffset() < world.Now);
        Assert.Contains(isAdvanced ? "revoked it: dns" : "is not renewed: dns", cause, StringComparison.Ordinal);
    }

    [Fact]
    public void ReplacedCertificate_ServesUntilItsSuccessorIsIssued()
    {
        using var world = new World();
        world.Ca.Verdict = "invalid";
        world.UseOwnCertificate(Host);
        world.UseOwnCertificate("other.test");
        world.PassSeconds(30);
        Assert.Equal(RouteCertificate.Types.Source.Secret, world.Certificate.Source);
        Assert.Equal("dns: no A record", world.Certificate.LastError);

        world.Ca.Verdict = "ready";
        world.PassHours(1);

        Assert.True(world.Certificate is { Source: RouteCertificate.Types.Source.Acme, NotAfter: not null });
        Assert.Null(ProxyItems.Of(world.View, world.View.FindByName<Secret>(Host)));
    }

    [Fact]
    public void ReplacedCertificate_GivesWayToTheLocalCa_OnlyWhenItExpires()
    {
        using var world = new World();
        world.SetHosts("a.internal");
        world.UseOwnCertificate("a.internal");
        world.UseOwnCertificate("other.test");

        world.PassHours(23);
        Assert.Equal(RouteCertificate.Types.Source.Secret, RouteQueries.CertificateOf(world.View, "a.internal").Source);

        world.PassHours(2);
        Assert.Empty(ReplacedCertificates.In(world.View.IngressConfig));
        Assert.NotNull(RouteQueries.CertificateOf(world.View, "a.internal").NotAfter);
    }

    [Fact]
    public void FailedRenewal_KeepsTheEndOfItsWindow()
    {
        using var world = new World();
        world.Ca.Window = world.Now.AddDays(7);
        world.PassHours(12);
        world.Ca.Verdict = "invalid";
        world.Ca.Window = world.Now.AddHours(-2);
        world.PassHours(10);

        Assert.True(world.Row.RenewalWindowEnd.ToDateTimeOffset() < world.Now);
        Assert.Equal("dns: no A record", world.Certificate.LastError);
    }

    [Fact]
    public void WrongDns_FailsAtMostFiveValidationsAnHour_DespiteRetriesAndElections()
    {
        using var world = new World();
        world.Ca.Verdict = "invalid";
        for (var minute = 0; minute < 120; minute++)
        {
            world.PassSeconds(60);
            world.Retry();
            world.Lead();
        }

        Assert.Equal("dns: no A record", world.Certificate.LastError);
        Assert.Equal(5, world.Ca.Orders.Max(first => world.Ca.Orders.Count(o => o.At >= first.At && o.At <= first.At.AddHours(1))));
        world.Ca.Verdict = "ready";
        world.PassHours(1);
        Assert.True(world.Certificate is { LastError: "", NotAfter: not null });
    }

    [Fact]
    public void RetryAfter_IsObeyed()
    {
        using var world = new World();
        world.Ca.RateLimit = TimeSpan.FromHours(10);
        world.PassHours(1);
        world.Retry();
        world.PassHours(8);
        Assert.Equal((1, "rateLimited: too many"), (world.Ca.Orders.Count, world.Certificate.LastError));
        world.PassHours(2);
        Assert.Equal(2, world.Ca.Orders.Count);
    }

    [Fact]
    public void NothingIsOrdered_WithoutAProxy_ForALocalName_OrForARouteThatReturns()
    {
        using var world = new World { Proxy = new ProxyStatus { Hostname = "n", Problem = "port in use" } };
        world.SetHosts(Host, "a.internal");
        world.PassHours(1);
        Assert.Equal((0, "waiting for the ingress proxy on n: port in use"), (world.Ca.Orders.Count, world.Certificate.LastError));
        Assert.NotNull(RouteQueries.CertificateOf(world.View, "a.internal").NotAfter);
        world.Proxy.Settings = new ProxySettings { HttpPort = 80 };
        foreach (var hosts in (string[][])[[Host], [], [Host], []])
        {
            world.SetHosts(hosts);
            world.PassHours(1);
        }

        world.PassHours(9 * 24);
        Assert.Single(world.Ca.Orders);
        Assert.Null(world.View.Find<HostCertificate>(Host));
    }

    [Fact]
    public void ManyNames_ShareTheAccountsBudget()
    {
        using var world = new World();
        world.Ca.RateLimit = TimeSpan.FromDays(1);
        world.SetHosts([.. Enumerable.Range(0, 120).Select(i => $"h{i}.test")]);
        world.PassSeconds(330);
        Assert.Equal(105, world.Ca.Orders.Count);
    }

    [Theory]
    [InlineData(HttpStatusCode.TooManyRequests, 3, 1)]
    [InlineData(HttpStatusCode.NotFound, 5, 1)]
    [InlineData(HttpStatusCode.NotFound, 6, 2)]
    public void Order_SurvivesBriefErrors_AtEachStep(HttpStatusCode status, int count, int orders)
    {
        for (var step = 0; step < 7; step++)
        {
            using var world = new World();
            foreach (var answer in Enumerable.Repeat(HttpStatusCode.OK, step).Concat(Enumerable.Repeat(status, count)))
            {
                world.Ca.Faults.Enqueue(answer);
            }

            world.PassSeconds(150);
            Assert.Empty(world.Ca.Faults);
            Assert.NotNull(world.Certificate.NotAfter);
            Assert.Equal(orders, world.Ca.Orders.Count);
        }
    }

    [Fact]
    public void Console_HasKeysThatNoProxyEverGets()
    {
        using var world = new World();
        world.PassSeconds(5);
        List<string> keys = [world.Row.Key];
        world.SetHosts();
        world.Change(request => request.Spec.Console = new ConsoleSpec { Host = Host, Port = 8443 });
        Assert.Null(ConsoleSettings.CertificateOf(world.View));
        foreach (var hours in new[] { 1, 145 })
        {
            world.PassHours(hours);
            keys.Add(ConsoleSettings.CertificateOf(world.View)!.Key);
            Assert.Null(ProxyItems.Of(world.View, world.Row));
        }

        world.Change(request => request.Spec.Console = null);
        world.SetHosts(Host);
        Assert.Null(ProxyItems.Of(world.View, world.Row));
        world.PassSeconds(5);
        Assert.NotNull(ProxyItems.Of(world.View, world.Row));
        Assert.Distinct(keys.Append(world.Row.Key));
    }

    [Fact]
    public void NewLocalCa_ReplacesItsCertificatesOnce()
    {
        using var world = new World();
        world.SetHosts("a.internal");
        world.PassSeconds(2);
        var root = X509Certificate2.CreateFromPem(world.Change(r => r.RotateLocalCa = true).LocalCaCertificate);
        world.PassSeconds(2);
        var chain = world.View.Find<HostCertificate>("a.internal")!.Chain;
        world.PassSeconds(2);
        Assert.Equal(root.Subject, X509Certificate2.CreateFromPem(chain).Issuer);
        Assert.Equal(chain, world.View.Find<HostCertificate>("a.internal")!.Chain);
    }

    internal sealed class World : IProxyStatuses, IDisposable
    {
        public const string OtherUrl = "https://staging.invalid";

        private readonly VirtualThread _thread = new();
        private readonly TestStore _test;
        private readonly IngressSettings _settings;
        private CancellationTokenSource _term = new();

        public World()
        {
            (_test, Ca) = (TestStore.Create(_thread.Time), new FakeAcmeServer(_thread.Time));
            OtherCa = new FakeAcmeServer(_thread.Time, OtherUrl);
            _settings = new IngressSettings(_test.Store, _thread.Time);
            _thread.Finish(_settings.UpdateAsync(new IngressSpec { Enabled = true, HttpPort = 80, HttpsPort = 443, Acme = new AcmeSpec { Directory = FakeAcmeServer.Url } }, 0, default));
            _thread.Finish(_test.CreateAsync(new Service { Id = "s", Spec = ControlWorld.Spec() }));
            Lead();
            SetHosts(Host);
        }

        public FakeAcmeServer Ca { get; }

        public FakeAcmeServer OtherCa { get; }

        public HostCertificate Row => View.Find<HostCertificate>(Host)!;

        public ProxyStatus Proxy { get; init; } = new() { Settings = new ProxySettings { HttpPort = 80 } };

        public DateTimeOffset Now => _thread.Time.GetUtcNow();

        public StoreView View => _test.Store.Current;

        public RouteCertificate Certificate => RouteQueries.CertificateOf(View, Host);

        public Task<IReadOnlyList<ProxyStatus>> CollectAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<ProxyStatus>>([Proxy]);

        public void Lead()
        {
            Interlocked.Exchange(ref _term, new CancellationTokenSource()).Cancel();
            _ = new RouteCertificateLoop(_test.Store, this, CaOf, _thread.Time, NullLogger.Instance).RunAsync(_test.Store.Leadership.Term, _term.Token);
        }

        public void SetHosts(params string[] hosts)
        {
            var service = new Service(View.Find<Service>("s")) { Spec = ControlWorld.Spec(change: s => s.Routes.AddRange(hosts.Select(h => new ServiceRoute { Host = h }))) };
            _thread.Finish(_test.Store.CommitAsync(new StoreTransaction().Update(service), default).AsTask());
        }

        public IngressInfo Change(Action<UpdateIngressRequest> change)
        {
            var config = View.IngressConfig!;
            var request = new UpdateIngressRequest { Spec = config.Spec.Clone(), SpecVersion = config.SpecVersion };
            change(request);
            var update = _settings.UpdateAsync(request, default);
            _thread.Finish(update);
            return update.Result;
        }

        /// <summary>Replaces the list with a certificate that lasts one more day.</summary>
        public void UseOwnCertificate(string host)
        {
            var data = Google.Protobuf.ByteString.CopyFromUtf8(OwnCertificateTests.PemOf(host, Now.AddDays(-29)));
            var spec = new SecretSpec { Annotations = new() { Name = host }, Data = data };
            _thread.Finish(_test.CreateAsync(new Secret { Id = $"secret-{host}", Spec = spec }));
            Change(request =>
            {
                request.Spec.CertificateSecrets.Clear();
                request.Spec.CertificateSecrets.Add(host);
            });
        }

        public void AddProxyNode() => _thread.Finish(_test.CreateAsync(new Node
        {
            Id = "proxy",
            Spec = new NodeSpec(),
            Description = new NodeDescription { Capabilities = { FrozenCapabilities.Of(allowsExec: true) } },
            Status = new NodeStatus { State = NodeStatus.Types.State.Ready },
        }));

        public void Retry() => _thread.Finish(_settings.RetryAsync(Host, default));

        public void PassSeconds(int seconds) => Pass(seconds * 2, TimeSpan.FromSeconds(0.5));

        public void PassHours(int hours) => Pass(hours * 180, TimeSpan.FromSeconds(20));

        public void Dispose()
        {
            _term.Cancel();
            _thread.Dispose();
        }

        private FakeAcmeServer CaOf(AcmeSpec spec) => spec.Directory == OtherUrl ? OtherCa : Ca;

        private void Pass(int steps, TimeSpan step)
        {
            for (; steps > 0; steps--)
            {
                _thread.Time.Advance(step);
                _thread.Settle();
            }
        }
    }
}
