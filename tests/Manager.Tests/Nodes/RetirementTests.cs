using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;
using State = SwarmOrleans.Contracts.NodeStatus.Types.State;

namespace SwarmOrleans.Tests.Unit.Silo.Maintenance;

public sealed class RetirementTests
{
    private readonly MaintenanceWorld _world = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private ClaimWorld Swarm => _world.Swarm;

    [Fact]
    public async Task Manager_IsDemotedOnlyWhenItsTasksServeElsewhere_AndQuorumAllows()
    {
        _world.Promote("a", "b", "c");
        await Swarm.DeployAsync(ClaimWorld.Spec("web", ""));
        Assert.Collection(
            (await RetireAsync()).Effects,
            effect => Assert.StartsWith("service web is down until it has started elsewhere", effect),
            effect => Assert.Contains("two managers remain", effect));
        await _world.AdvanceAsync(steps: 1);
        await Swarm.DrainAsync("b");
        await Swarm.DrainAsync("c");
        await _world.AdvanceAsync();
        Assert.Equal("service web has 0 of 1 replicas ready", _world.A.Retirement.Note);

        await Swarm.ChangeNodeAsync("b", node => node.Spec.Availability = NodeSpec.Types.Availability.Active);
        _world.Unreachable.Add("c");
        await _world.AdvanceAsync();
        Assert.Contains("loss of quorum", _world.A.Retirement.Note);

        _world.Unreachable.Clear();
        await _world.AdvanceAsync();
        Assert.Equal(NodeRole.Worker, _world.A.Spec.DesiredRole);
        Assert.False(_world.A.Retirement.CanLeave);

        Swarm.Commit(new StoreTransaction().Remove<Manager>("a").Update(new Node(_world.A) { Role = NodeRole.Worker }));
        await _world.AdvanceAsync();
        Assert.True(_world.A.Retirement.CanLeave);
    }

    [Theory]
    [InlineData("/srv/files", "", "writes to bind mount /srv/files")]
    [InlineData("/srv/files:ro", "", "/srv/files, which does not move")]
    [InlineData("data /srv/files", "", "volume data cannot move: its task also writes to a bind mount")]
    [InlineData("data", "pinned", "volume data cannot move: no other node meets the constraints")]
    [InlineData("data", "everywhere", "every other node has a replica with its own copy")]
    [InlineData("data", "no affinity", "uses volume data, which does not move")]
    [InlineData("", "pinned", "service app will stay down")]
    [InlineData("", "no restart", "its restart policy starts no other task")]
    [InlineData("", "database", "service app loses its data")]
    public async Task WhatCannotMove_NeedsForce(string mounts, string trait, string cause)
    {
        var affinity = trait == "no affinity" ? VolumeAffinity.None : VolumeAffinity.Default;
        var spec = ClaimWorld.Spec("app", mounts, trait == "everywhere" ? 3ul : 1ul, affinity);
        spec.Task.Placement.Constraints.AddRange(trait == "pinned" ? ["node.hostname==a"] : []);
        spec.Task.Placement.MaxReplicas = 1;
        spec.Task.Restart = trait == "no restart" ? new RestartPolicy() : null;
        spec.Task.Container.Image = trait == "database" ? "postgres:15" : "image";
        await Swarm.DeployAsync(spec);

        Assert.Contains(cause, await RefusalAsync());
        Assert.False(RetirementRunner.IsDue(_world.A));

        Assert.Contains(cause, string.Join('\n', (await RetireAsync(force: true)).Effects));
        await _world.AdvanceAsync();
        Assert.True(_world.A.Retirement.CanLeave, _world.A.Retirement.Note);
    }

    [Fact]
    public async Task Force_GivesUpNoVolume_ForLackOfSpace()
    {
        await Swarm.DeployAsync(ClaimWorld.Spec("db", "data"));
        Swarm.Answers["b"] = new NodeVolumes();
        Swarm.Answers["c"] = new NodeVolumes();

        Assert.Contains("not enough space", await RefusalAsync(force: true));
    }

    [Fact]
    public async Task Force_PutsNoSecondWriterOnAnotherReplicasVolume()
    {
        await Swarm.DeployAsync(ClaimWorld.Preferring("db", "data", replicas: 3));

        Assert.Contains("would write to another's copy", await RefusalAsync(force: true));
    }

    [Fact]
    public async Task Force_DoesNotCoverDataThatArrivesLater()
    {
        await RetireAsync(force: true);
        await Swarm.DeployAsync(ClaimWorld.Spec("app", "/srv/files"));

        await _world.AdvanceAsync();

        Assert.False(_world.A.IsDrained());
        Assert.Contains("/srv/files", _world.A.Retirement.Note);
    }

    [Fact]
    public async Task DnsRecord_RefusesIt_UntilItIsIgnoredOnce()
    {
        _world.DnsRecords.Add("shop.example.com leads to it");
        Assert.Contains("shop.example.com", await RefusalAsync());

        await _world.Retirements.BeginAsync(new() { NodeId = "a", IgnoresDns = true }, Stop);

        Assert.Equal(_world.DnsRecords, (await RetireAsync()).Effects);
    }

    [Fact]
    public async Task CancelledMove_StopsItBeforeTheDrain_AndARequestResumesIt()
    {
        await Swarm.DeployAsync(ClaimWorld.Spec("db", "data"));
        await RetireAsync();
        await _world.AdvanceAsync();
        await Swarm.Operations.CancelAsync(new() { Volume = "data" }, Stop);
        await _world.AdvanceAsync();
        Assert.True(_world.A.Retirement.HasFailed);
        Assert.Equal("a", Swarm.NodesOf("db"));

        await RetireAsync();
        await _world.AdvanceAsync();

        Assert.Single(Swarm.View.LocalVolumes.ActiveOperations);
        Assert.False(_world.A.IsDrained());
    }

    [Fact]
    public async Task LateCleanUpOfACancelledMove_DoesNotStopTheResumedRetirement()
    {
        await Swarm.DeployAsync(ClaimWorld.Spec("db", "data"));
        await RetireAsync();
        await _world.AdvanceAsync();
        await Swarm.Operations.CancelAsync(new() { Volume = "data" }, Stop);
        await _world.AdvanceAsync();
        var cancelled = Assert.Single(Swarm.View.All<VolumeOperation>());
        await RetireAsync();

        Swarm.Commit(new StoreTransaction().Update(cancelled.Clone()));
        await _world.AdvanceAsync();

        Assert.False(_world.A.Retirement.HasFailed);
        Assert.Single(Swarm.View.LocalVolumes.ActiveOperations);
    }

    [Fact]
    public async Task MoveThatIsCancelledAfterARepeatedRequest_StillStopsIt()
    {
        await Swarm.DeployAsync(ClaimWorld.Spec("db", "data"));
        await RetireAsync();
        await _world.AdvanceAsync();
        await RetireAsync();

        await Swarm.Operations.CancelAsync(new() { Volume = "data" }, Stop);
        await _world.AdvanceAsync();

        Assert.True(_world.A.Retirement.HasFailed);
    }

    [Fact]
    public async Task Cancellation_RestoresTheSpec_WhichNoUpdateMay()
    {
        _world.Promote("a", "b", "c");
        var before = _world.A.Spec;
        await RetireAsync();
        await _world.AdvanceAsync();
        var nodes = new Nodes(Swarm.Store, _world, _world.Time);
        var refusal = await Assert.ThrowsAsync<UseCaseException>(
            () => nodes.UpdateAsync("a", _world.A.Meta.Version, before, Stop));
        Assert.Contains("node retire a --cancel", refusal.Message);

        await _world.Retirements.CancelAsync("a", Stop);
        await _world.AdvanceAsync();

        Assert.Equal(before, _world.A.Spec);
    }

    [Fact]
    public async Task LastManager_AndAnotherRetirement_RefuseIt()
    {
        _world.Promote("a");
        Assert.Contains("last manager", await RefusalAsync(force: true));

        _world.Promote("b");
        await _world.Retirements.BeginAsync(new() { NodeId = "c" }, Stop);
        Assert.Contains("c is being retired", await RefusalAsync());
    }

    [Fact]
    public async Task DeadNodeWithData_IsLeftToAReplacement()
    {
        await Swarm.DeployAsync(ClaimWorld.Spec("db", "data", affinity: VolumeAffinity.Require));
        await Swarm.SetNodeAsync("a", State.Down);

        Assert.Contains("node replace a", await RefusalAsync(force: true));
    }

    private Task<MaintenancePlan> RetireAsync(bool force = false) =>
        _world.Retirements.BeginAsync(new RetireNodeRequest { NodeId = "a", Force = force }, Stop);

    private async Task<string> RefusalAsync(bool force = false) =>
        (await Assert.ThrowsAsync<UseCaseException>(() => RetireAsync(force))).Message;
}
