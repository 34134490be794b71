using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Silo.LocalVolumes.ClaimWorld;

namespace SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

public sealed class VolumeAffinityTests
{
    private readonly ClaimWorld _world = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("data")]
    [InlineData("data-{{.Task.Slot}}")]
    [InlineData("/srv/data")]
    public async Task Slots_ReturnToTheirNodes_ThroughUpdatesCrashesScalingAndRemoval(string mount)
    {
        // The old task's reservation leaves no room for the new one until it has stopped.
        var spec = Spec("db", mount, replicas: 2);
        spec.Task.Resources = new() { Reservations = new() { MemoryBytes = 700 << 20 } };
        await _world.DeployAsync(spec);
        var nodes = _world.NodesOf("db");
        for (var i = 0; i < 7; i++)
        {
            _world.SetState(_world.Tasks("db")[0], TaskState.Failed);
            await _world.SettleAsync();
            Assert.Equal(nodes, _world.NodesOf("db"));
        }

        await _world.UpdateAsync("db", s => s.Task.ForceUpdate++);
        Assert.Contains(_world.Tasks("db"), task => task.Spec.ForceUpdate == 1);
        Assert.Equal((nodes, 0), (_world.NodesOf("db"), _world.Warnings.Count));

        await _world.UpdateAsync("db", s => s.Replicated.Replicas = 0);
        await _world.Services.RemoveAsync(_world.Service("db").Id, Stop);
        await _world.DeployAsync(Spec("other", ""));
        _world.ChangeLeader();
        await _world.DeployAsync(spec);
        Assert.Equal(nodes, _world.NodesOf("db"));
    }

    [Fact]
    public async Task Canary_MakesNoClaim_AndIsWarnedAbout()
    {
        await _world.DeployAsync(Spec("db", "data"));

        await _world.UpdateAsync("db", s => (s.Task.Container.Image, s.Update) = ("next", new UpdateConfig { Canary = new() { Percent = 10 } }));

        Assert.Matches("^[abc]{2}$", _world.NodesOf("db"));
        Assert.Equal(1UL, Assert.Single(_world.View.All<VolumeClaim>()).Slot);
        Assert.Contains("a canary is an additional task", Assert.Single(_world.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task RedeployedService_FollowsTheWriterThatHasLeftItsCopy()
    {
        await _world.ReportAsync("a", "uploads");
        await _world.DeployAsync(Preferring("app", "uploads"), Preferring("worker", "uploads"));
        await _world.Services.RemoveAsync(_world.Service("worker").Id, Stop);
        await _world.SettleAsync();
        await _world.DrainAsync("a");
        await _world.ChangeNodeAsync("a", n => n.Spec.Availability = NodeSpec.Types.Availability.Active);

        await _world.DeployAsync(Preferring("worker", "uploads"));

        Assert.Matches("^(bb|cc)$", _world.NodesOf("app") + _world.NodesOf("worker"));
    }

    [Theory]
    [InlineData("/var/run/docker.sock", "", "")]
    [InlineData("/srv/app.sock", "", "")]
    [InlineData("/srv/conf:ro", "", "")]
    [InlineData("tmp-{{.Task.ID}}", "", "")]
    [InlineData(":anonymous", "", "")]
    [InlineData("data", "local", "nfs")]
    [InlineData("data", "", "cifs")]
    public async Task DataThatIsNotOnTheNode_MakesNoClaim(string mount, string driver, string type)
    {
        var spec = Spec("app", mount);
        spec.Task.Container.Mounts[0].VolumeOptions = type.Length == 0 ? null : new() { DriverConfig = new() { Name = driver, Options = { ["type"] = type } } };
        await _world.DeployAsync(spec);

        Assert.NotEqual("-", _world.NodesOf("app"));
        Assert.Empty(_world.View.All<VolumeClaim>());
        Assert.False(LocalMounts.IsLocalDriver("rexray", null));
    }

    [Fact]
    public async Task ExternalNfsVolume_LosesItsClaim_OnceTheAgentReportsIt()
    {
        await _world.DeployAsync(Spec("app", "share", affinity: VolumeAffinity.Require));
        await _world.Catalog.ReportAsync(_world.NodesOf("app"), new VolumeInventory { Remote = { "share" } }, Stop);
        await _world.DrainAsync(_world.NodesOf("app"));

        Assert.NotEqual("-", _world.NodesOf("app"));
    }

    [Fact]
    public async Task Prefer_FailsOverTogether_AndNamesWhatStaysBehind()
    {
        await _world.ReportAsync("a", "data");
        await _world.DeployAsync(Preferring("db", "data"), Preferring("sidecar", "data"));
        await _world.DrainAsync("a");

        Assert.Contains(_world.Warnings, w => w.StartsWith("db.1 leaves volume data behind on a", StringComparison.Ordinal));
        Assert.Equal(_world.NodesOf("db"), _world.NodesOf("sidecar"));
        Assert.Equal($"a=Stale {_world.NodesOf("db")}=Claimed", _world.Copies("data"));
        Assert.Single(LocalVolumeQueries.LeftBehindBy(_world.View, _world.Service("db")));
    }

    [Fact]
    public async Task Prefer_WaitsForANodeThatIsReconnecting_ButNotForOneThatIsDown()
    {
        await _world.ReportAsync("a", "data");
        await _world.ChangeNodeAsync("a", n => n.Status.State = NodeStatus.Types.State.Unknown);
        await _world.DeployAsync(Preferring("db", "data"));
        Assert.Equal("-", _world.NodesOf("db"));

        await _world.ChangeNodeAsync("a", n => n.Status.State = NodeStatus.Types.State.Down);
        Assert.Matches("[bc]", _world.NodesOf("db"));
    }

    [Theory]
    [InlineData(VolumeAffinity.Default)]
    [InlineData(VolumeAffinity.Require)]
    public async Task Require_AsClusterDefault_WaitsUntilTheClaimIsReleased(VolumeAffinity setting)
    {
        var cluster = _world.View.Cluster!.Clone();
        cluster.Spec.VolumeAffinity = setting;
        _world.Commit(new StoreTransaction().Update(cluster));
        await _world.ReportAsync("b", "data");
        await _world.DeployAsync(Spec("db", "data"), Spec("cache", "tmp", 3, VolumeAffinity.None));
        await _world.DrainAsync("b");

        Assert.Matches("node b has volume data.*volume move data.*volume restore data.*volume release data --node b", _world.Explain("db"));
        Assert.Matches("^[ac]{3}$", _world.NodesOf("cache"));

        await _world.Catalog.ReleaseAsync(new LocalVolumeRequest { Volume = "data" }, Stop);
        await _world.SettleAsync();
        Assert.Matches("[ac]", _world.NodesOf("db"));
    }

    [Fact]
    public async Task SeveralUnclaimedCopies_BlockRequire_AndWarnUnderPrefer()
    {
        await _world.ReportAsync("a", "one", "two");
        await _world.ReportAsync("c", "one", "two");
        await _world.DeployAsync(Spec("strict", "one"), Preferring("lax", "two"));

        Assert.Contains("unclaimed copies on a, c; choose one", _world.Explain("strict"), StringComparison.Ordinal);
        Assert.StartsWith("volume two has unclaimed copies on a, c; lax.1 uses one", Assert.Single(_world.Warnings), StringComparison.Ordinal);
        Assert.Matches("[ac]", _world.NodesOf("lax"));
    }

    [Fact]
    public async Task ServicesThatShareVolumesTransitively_StartOnOneNode()
    {
        var web = Spec("s3", "v1 v2", 3, VolumeAffinity.Require);
        await _world.DeployAsync(Spec("s1", "v1"), Spec("s2", "v2"), web);

        Assert.Matches(@"^(\w)\1{4}$", _world.NodesOf("s1") + _world.NodesOf("s2") + _world.NodesOf("s3"));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("c")]
    public async Task NewSharedVolume_GoesWhereItsConstrainedUserCanFollow(string node)
    {
        var later = Spec("proxy", "static:ro", replicas: 0, VolumeAffinity.Require);
        later.Task.Placement.Constraints.Add($"node.hostname=={node}");
        await _world.DeployAsync(Spec("app", "static"), later);

        Assert.Equal(node, _world.NodesOf("app"));
    }

    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 1)]
    public async Task Replicas_Spread_UnlessTheyShare(bool shares, int nodes)
    {
        var spec = Spec("web", "data", 6);
        spec.Task.Placement.ShareVolumes = shares;
        await _world.DeployAsync(spec);

        Assert.Equal(Enumerable.Repeat(6 / nodes, nodes), _world.NodesOf("web").GroupBy(n => n).Select(g => g.Count()));
    }

    [Fact]
    public async Task StoppedReader_FollowsTheWriter_AfterAFailover()
    {
        await _world.ReportAsync("a", "data");
        await _world.DeployAsync(Preferring("db", "data"), Preferring("dump", "data:ro"));
        await _world.UpdateAsync("dump", s => s.Replicated.Replicas = 0);
        await _world.UpdateAsync("db", s => s.Task.Placement.Constraints.Add("node.hostname==c"));
        Assert.StartsWith("db.1 leaves volume data behind on a", Assert.Single(_world.Warnings), StringComparison.Ordinal);

        await _world.UpdateAsync("dump", s => s.Replicated.Replicas = 1);
        Assert.Equal("c", _world.NodesOf("dump"));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("c")]
    public async Task RejectedFirstTask_GivesUpItsClaim(string nodeWithPath)
    {
        _world.Rejects = task => task.NodeId != nodeWithPath;
        await _world.DeployAsync(Spec("app", "/srv/only", affinity: VolumeAffinity.Require));

        Assert.Equal($"{nodeWithPath}=Claimed", _world.Copies("/srv/only"));
    }

    [Fact]
    public async Task TasksWithoutCapacity_ArePlacedAsItAppears()
    {
        var spec = Spec("db", "data", 5);
        spec.Task.Resources = new() { Reservations = new() { MemoryBytes = 700 << 20 } };
        await _world.DeployAsync(spec);
        Assert.Equal("no suitable node (insufficient resources on 3 nodes)", _world.Tasks("db")[4].Status.Err);

        await _world.ChangeNodeAsync("b", n => n.Description.Resources.MemoryBytes = 4L << 30);
        Assert.EndsWith("bb", _world.NodesOf("db"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task TasksThatRunWithoutClaims_AreAdopted()
    {
        await _world.DeployAsync(Spec("db", "data"));
        var claim = Assert.Single(_world.View.All<VolumeClaim>());
        _world.Commit(new StoreTransaction().Remove(claim));

        Assert.Equal(claim.NodeId, Assert.Single(ClaimWrites.Missing(_world.View)).NodeId);
    }

    [Fact]
    public async Task StartFirst_WarnsOfTwoWriters()
    {
        var spec = Spec("db", "data conf:ro");
        spec.Update = new UpdateConfig { Order = UpdateConfig.Types.UpdateOrder.StartFirst };
        await _world.DeployAsync(spec);

        Assert.Contains("two writers on volume data", Assert.Single(_world.Warnings), StringComparison.Ordinal);
    }
}
