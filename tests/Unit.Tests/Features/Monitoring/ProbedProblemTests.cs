using System.Net;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Monitoring;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Silo.Monitoring;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Releases;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Tests.Unit.Monitoring;

public sealed class ProbedProblemTests
{
    private readonly ProblemWorld _world = new();

    private ReleaseWorld Swarm => _world.Swarm;

    private DateTimeOffset Now => Swarm.Time.GetUtcNow();

    // Each word is errors/requests of 15 seconds, the newest last.
    [Theory]
    [InlineData("100/100", true)]
    [InlineData("1/1 0/0 1/1 0/0 1/1 0/0", true)]
    [InlineData("1/1 1/1", false)]
    [InlineData("10/100", false)]
    [InlineData("100/100 0/20", false)]
    [InlineData("100/100 0/1 0/0 0/0 0/0", false)]
    [InlineData("100/101 0/0 0/0 0/0 0/0", false)]
    [InlineData("100/100 0/0 0/0 0/0 0/0", true)]
    public async Task Route_FailsIfHalfOfItsLatestRequestsDo(string counts, bool fails)
    {
        await _world.CreateAsync(ReleaseWorld.Routed("good"), 200);

        Assert.Equal(fails, SymptomOfRequests(counts) is not null);
    }

    [Fact]
    public async Task Route_WithOneOfTwoReplicasBroken_DoesNotFlap()
    {
        await _world.CreateAsync(ReleaseWorld.Routed("good"), 200);

        Assert.Null(SymptomOfRequests("52/100 47/100"));
        Assert.NotNull(SymptomOfRequests("52/100 47/100", wasFailing: true));
        Assert.Null(SymptomOfRequests("52/100 20/100", wasFailing: true));
    }

    [Fact]
    public async Task Route_WithoutRequestsSinceABurstOfErrors_IsQuiet()
    {
        await _world.CreateAsync(ReleaseWorld.Routed("good"), 200);

        Assert.False(SymptomOfRequests("3/3 0/0")!.IsQuiet);
        Assert.True(SymptomOfRequests("3/3 0/0 0/0")!.IsQuiet);
    }

    [Fact]
    public async Task ListOfOneStackOrObject_HasLostQuorum_AndTheProxiesIfItHasRoutes()
    {
        await Swarm.DeployAsync(ReleaseWorld.Routed("good"), ReleaseWorld.Spec("db", "good"));
        _world.List.Set("routes", RouteProblems.OfSettings(Swarm.View, Now));
        _world.List.Set("cluster", ClusterProblems.Of(Swarm.View, Now));
        _world.List.Set("managers", [QuorumProblems.Of(Swarm.View, "a", [new("b") { Error = "down" }], null)]);

        Assert.Equal("ingress-disabled quorum-lost", KindsOf(new() { Stack = "shop" }));
        Assert.Equal("ingress-disabled quorum-lost", KindsOf(new() { ObjectId = Swarm.Service("web").Id }));
        Assert.Equal("quorum-lost", KindsOf(new() { ObjectId = Swarm.Service("db").Id }));
        Assert.Equal("quorum-lost", KindsOf(new() { Stack = "other" }));

        string KindsOf(ListProblemsRequest request) =>
            string.Join(' ', ProblemQueries.Select(Swarm.View, request, _world.List.List()).Select(p => p.Kind));
    }

    [Fact]
    public async Task ErrorsFromBeforeItsTaskWasReady_DoNotCount()
    {
        await _world.CreateAsync(ReleaseWorld.Routed("good"), 30);

        Assert.Null(SymptomOfRequests("100/100 0/0 0/0"));
    }

    [Fact]
    public async Task RouteToAClosedPort_IsCritical_AlthoughItsTaskIsHealthy()
    {
        await _world.CreateAsync(ReleaseWorld.Routed("good"), 10);
        await _world.ChangeTasksAsync(task => task.Status.ClosedPorts = new ClosedPorts { Ports = { 80 } });

        Assert.Equal(("route-port/shop.internal", Severity.Critical), (_world.Only.Id, _world.Only.Severity));
    }

    [Theory]
    [InlineData(60, "", null)]
    [InlineData(25, "rate limited", Severity.Advice)]
    [InlineData(60, "rate limited", Severity.Warning, -1)]
    [InlineData(5, "rate limited", Severity.Warning)]
    [InlineData(-1, "", Severity.Critical)]
    public async Task RouteCertificate_GetsMoreSevereAsItExpires(
        int days, string error, Severity? severity, int windowDays = 1)
    {
        await _world.CreateAsync(ReleaseWorld.Routed("good"), 1);
        Assert.Equal("ingress-disabled", Assert.Single(RouteProblems.OfSettings(Swarm.View, Now)).Kind);
        var config = new IngressConfig { Id = IngressConfig.RowId, Spec = new IngressSpec { Enabled = true } };
        var end = Now.AddDays(days).ToTimestamp();
        var certificate = new HostCertificate { Id = "shop.internal", NotAfter = end, LastError = error };
        certificate.RenewalWindowEnd = Now.AddDays(windowDays).ToTimestamp();
        Swarm.Commit(new StoreTransaction().Create(config).Create(certificate));

        Assert.Equal(severity, RouteProblems.OfSettings(Swarm.View, Now).SingleOrDefault()?.Severity);
    }

    [Fact]
    public async Task ImageWithoutLayers_IsAProblemOfDoctor_OnceAServiceRunsIt()
    {
        var digest = $"sha256:{new string('a', 64)}";
        var image = new StoredImage { Id = $"app@{digest}", Name = "app", Digest = digest, Tags = { "1" } };
        image.Config = new ImageBlob { Digest = digest, Size = 1 };
        image.Platform = new Platform { Os = "linux", Architecture = "amd64" };
        Swarm.Commit(new StoreTransaction().Create(image));
        BlobHolder empty = new("m1", _ => false);
        BlobHolder full = new("m2", _ => true);
        Assert.Empty(ImageProblems.Of(Swarm.View, [full]));
        Assert.Equal("image-copies", Assert.Single(ImageProblems.Of(Swarm.View, [empty, full])).Kind);
        Assert.Empty(FindingsOf(ImageProblems.Of(Swarm.View, [empty])));

        await Swarm.Services.CreateAsync(
            ProblemWorld.Plain($"{SwarmImage.Prefix}app:1"), TestContext.Current.CancellationToken);

        var finding = Assert.Single(FindingsOf(ImageProblems.Of(Swarm.View, [empty])));
        Assert.Equal("image app", finding.Hostname);
        Assert.StartsWith("no manager has all layers of tag 1", finding.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Managers_AreListedIfLockedOrUnreachable_AndForFailedOrOverdueBackups()
    {
        var cluster = Swarm.View.Cluster!.Clone();
        cluster.Spec.BackupPolicy = new BackupPolicy { PublicKey = "key" };
        var transaction = new StoreTransaction().Update(cluster);
        ManagerProbe[] probes =
        [
            new("a") { Backup = new BackupStatus { CreatedAt = Now.AddMinutes(-59).ToTimestamp() } },
            new("b") { Backup = new BackupStatus { CreatedAt = Now.AddHours(-2).ToTimestamp() } },
            new("c") { Backup = new BackupStatus { Error = "no space left on device" } },
            new("d") { Error = "refused", IsLocked = true },
            new("e") { Error = "timed out" },
        ];
        Array.ForEach(probes, probe => transaction.Create(new Manager { Id = probe.ManagerId }));
        Swarm.Commit(transaction);

        _world.List.Set("managers", ManagerProblems.Of(Swarm.View, "a", probes, Now));
        Assert.Equal("backup-failed backup-failed manager-locked", _world.Kinds);
        Swarm.Time.Advance(TimeSpan.FromSeconds(15));
        Assert.Equal("backup-failed backup-failed manager-locked manager-unreachable", _world.Kinds);
        var quorum = QuorumProblems.Of(Swarm.View, "a", probes, null);
        Assert.Contains("cannot reach d (locked), e", quorum.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task LockNotice_IsSeenOnlyWhileItIsShown()
    {
        var stop = TestContext.Current.CancellationToken;
        using var probe = new System.Net.Sockets.TcpListener(IPAddress.Loopback, 0);
        probe.Start();
        var address = (IPEndPoint)probe.LocalEndpoint;
        probe.Stop();
        using var unlocked = new CancellationTokenSource();
        var showing = LockNotice.ShowAsync(address, unlocked.Token);

        Assert.True(await LockNotice.IsShownAtAsync(address, Swarm.Time, stop));
        await unlocked.CancelAsync();
        await showing;
        Assert.False(await LockNotice.IsShownAtAsync(address, Swarm.Time, stop));
    }

    [Fact]
    public void Rotation_ReachesEveryObject_AndTheSuspectsInEachRound()
    {
        var rotation = new Rotation(10);
        var all = Enumerable.Range(0, 95).ToList();

        var rounds = Enumerable.Range(0, 10).Select(_ => rotation.Next(all, item => item == 50)).ToList();

        Assert.Equal(all, rounds.SelectMany(round => round).Distinct().Order());
        Assert.All(rounds, round => Assert.True(round.Contains(50) && round.Count <= 11));
    }

    [Fact]
    public async Task Deployer_GetsOnlyTheProblemsOfItsStacks_AndNoSummary()
    {
        await _world.CreateAsync(ProblemWorld.Plain("missing"), 4);
        var response = new ListProblemsResponse { Problems = { _world.Only }, Summary = new SwarmSummary() };
        foreach (var stack in (string[])["mine", "other"])
        {
            var subject = new ProblemObject { Type = ProblemObject.Types.Type.Stack, Id = stack };
            response.Problems.Add(new Problem { Id = stack, Object = subject });
        }

        response.Problems.Add(new Problem { Id = "quorum-lost", Object = new ProblemObject() });
        response.Pending.AddRange(response.Problems);

        var shown = (ListProblemsResponse)DeployerResponses.Filter(new DeployerScope(Swarm.View, ["mine"]), response);

        Assert.Equal("mine", Assert.Single(shown.Problems).Id);
        Assert.Equal("mine", Assert.Single(shown.Pending).Id);
        Assert.Null(shown.Summary);
    }

    [Fact]
    public async Task TasksError_CanBeRedactedFromACause()
    {
        await _world.CreateAsync(ProblemWorld.Plain("good"), 10);
        await _world.ChangeTasksAsync(task => task.Status = new() { State = TaskState.Failed, Err = "hunter2" });

        Assert.EndsWith("hunter2", _world.Only.Cause, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", ProblemTexts.WithoutTaskError(_world.Only.Cause), StringComparison.Ordinal);
    }

    private List<Finding> FindingsOf(IEnumerable<Symptom> symptoms)
    {
        var list = new ProblemList(Swarm.Time);
        list.Set("test", symptoms);
        var diagnosis = new Diagnosis();
        Findings.AddTo(diagnosis, list.Observe(), int.MaxValue);
        return [.. diagnosis.Findings];
    }

    private Symptom? SymptomOfRequests(string counts, bool wasFailing = false)
    {
        var intervals = new List<RequestInterval>();
        foreach (var word in counts.Split(' ').Reverse())
        {
            var numbers = Array.ConvertAll(word.Split('/'), number => long.Parse(number, provider: null));
            intervals.Insert(0, new RequestInterval(Now.AddSeconds(-15 * intervals.Count), numbers[1], numbers[0]));
        }

        var service = Swarm.Service("web");
        return RouteProblems.OfRequests(Swarm.View, service, service.Spec.Routes[0], intervals, Now, wasFailing);
    }
}
