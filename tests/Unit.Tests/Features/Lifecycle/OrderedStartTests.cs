using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>The managers start stopped services in dependency order, without a client (DEP-5).</summary>
public sealed class OrderedStartTests
{
    private readonly ReleaseWorld _world = new();

    private ServiceCommandWrites Commands => new(_world.Store);

    [Theory]
    [InlineData("good:2", Outcome.Succeeded, "good")]
    [InlineData("deaf:2", Outcome.Failed, "")]
    public async Task Release_StartsAService_OnlyOnceItsIndirectDependencyIsHealthy(string db, Outcome end, string web)
    {
        await _world.DeployAsync(Chain("good"));
        await StopAsync("db", "web");

        var deployed = await UpAsync(Chain(db));

        Assert.Equal(["shop_db", "shop_web"], deployed.Started);
        Assert.Equal(end, (await _world.EndAsync(deployed)).Outcome);
        Assert.Equal(web, _world.Images("web"));
    }

    [Theory]
    [InlineData(false, "good")]
    [InlineData(true, "")]
    public async Task PendingStart_GoesOnWhenItsDependencyRecovers_UnlessItIsStopped(bool isStopped, string web)
    {
        await _world.DeployAsync(Chain("good"));
        await StopAsync("db", "web");
        await _world.EndAsync(await UpAsync(Chain("missing")));

        await StopAsync(isStopped ? ["web"] : []);
        await _world.UpdateAsync("db", spec => spec.Task.Container.Image = "good:3");
        await _world.PassAsync(30);

        Assert.Equal(("good:3", web), (_world.Images("db"), _world.Images("web")));
        Assert.Null(_world.Service("web").PendingStart);
    }

    [Fact]
    public async Task StopDuringARelease_SupersedesIt()
    {
        await _world.DeployAsync(Routed("good:1"));
        var deployed = await _world.StartAsync(Routed("deaf:2"));
        await _world.PassAsync(5);

        await StopAsync("web");

        Assert.Equal(Outcome.Superseded, (await _world.EndAsync(deployed)).Outcome);
    }

    [Fact]
    public async Task UpdateThatWasStopped_GetsANewProgressDeadline()
    {
        await _world.DeployAsync(Routed("good:1"));
        await _world.StartAsync(Routed("deaf:2"));
        await _world.PassAsync(5);
        await StopAsync("web");
        await _world.PassAsync(400);

        await StartAsync(_world.Service("web").Id);
        await _world.PassAsync(250);
        Assert.Equal("deaf:2", _world.Service("web").Spec.Task.Container.Image);

        await _world.PassAsync(100);
        Assert.Equal("good:1", _world.Service("web").Spec.Task.Container.Image);
    }

    [Fact]
    public async Task OptionalDependencyThatKeepsFailing_DoesNotKeepAServiceDown()
    {
        await _world.DeployAsync(Chain("good", isOptional: true));
        await StopAsync("db", "web");

        await UpAsync(Chain("missing", isOptional: true));
        await _world.PassAsync(60);

        Assert.Equal(("", "good"), (_world.Images("db"), _world.Images("web")));
    }

    [Fact]
    public async Task OptionalDependencyThatWaitsForAFailingOne_DoesNotKeepAServiceDown()
    {
        var specs = Chain("good");
        specs[2].DependsOn[0].Optional = true;
        await _world.DeployAsync(specs);
        await StopAsync("db", "app", "web");

        await UpAsync([Spec("db", "missing"), specs[1], specs[2]]);
        await _world.PassAsync(60);

        Assert.Equal(("", "good"), (_world.Images("app"), _world.Images("web")));
    }

    [Fact]
    public async Task DependencyThatWasMet_IsNotAwaitedAgain()
    {
        await _world.DeployAsync(Chain("good"));
        await StopAsync("app", "web");
        await UpAsync(Chain("good"));
        await _world.PassAsync(1);
        Assert.NotNull(_world.Service("web").PendingStart);

        await StopAsync("db");
        await _world.PassAsync(10);

        Assert.Equal("good", _world.Images("web"));
    }

    [Fact]
    public async Task MigrationThatIsStartedAgain_CompletesAgainBeforeItsDependantStarts()
    {
        await _world.DeployAsync(Migrated("done", "good"));
        await StopAsync("web");
        var migration = _world.Service("migrate").Id;

        await StartAsync(_world.Service("web").Id, migration);
        await _world.PassAsync(10);

        var runs = _world.View.Tasks.OfService(migration);
        var createdAt = Assert.Single(_world.Serving("web")).Meta.CreatedAt;
        Assert.Equal(2, runs.Count(run => run.Status.State == TaskState.Complete && run.Status.Timestamp < createdAt));
    }

    [Fact]
    public async Task ExitedServiceThatTheDeploymentReplaces_GetsNoStart()
    {
        await _world.DeployAsync(Migrated("done:1", "good"));

        Assert.Empty((await UpAsync(Migrated("done:2", "good"))).Started);
    }

    [Fact]
    public async Task Start_IsRefusedAsAWhole_ForAnUnknownService()
    {
        await _world.DeployAsync(Spec("web", "good"));
        await StopAsync("web");
        var id = _world.Service("web").Id;
        await Assert.ThrowsAsync<UseCaseException>(() => StartAsync(id, "unknown"));

        Assert.True(_world.Service("web").IsStopped());
    }

    private static ServiceSpec[] Chain(string db, bool isOptional = false)
    {
        var healthy = ServiceDependency.Types.Condition.Healthy;
        var app = Spec("app", "good");
        app.DependsOn.Add(new ServiceDependency { Service = "shop_db", Condition = healthy, Optional = isOptional });
        var web = Spec("web", "good");
        web.DependsOn.Add(new ServiceDependency { Service = "shop_app" });
        return [Spec("db", db), app, web];
    }

    private Task StartAsync(params string[] ids) => Commands.StartAsync(new() { ServiceIds = { ids } }, default);

    private Task<DeployedStack> UpAsync(ServiceSpec[] specs)
    {
        var request = Request(specs);
        request.StartsServices = true;
        request.StartingServices.AddRange(specs.Select(spec => spec.Annotations.Name));
        return _world.Deployments.ReleaseAsync(request, default);
    }

    private async Task StopAsync(params string[] names)
    {
        foreach (var name in names)
        {
            var request = new ServiceCommandRequest { ServiceId = _world.Service(name).Id };
            await Commands.StoreAsync(ServiceCommand.Types.Action.Stop, request, default);
        }

        await _world.PassAsync(3);
    }
}
