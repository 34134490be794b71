using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>The guards that managers keep for <c>aspire deploy</c>.</summary>
public sealed class AppHostTests
{
    private readonly ReleaseWorld _world = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task ExplicitStart_IsNotRunByADeployment_ARollback_OrScaling()
    {
        var tool = Spec("tool", "done");
        tool.Task.Restart = new RestartPolicy();
        await _world.DeployAsync(tool, Spec("web", "good"));
        await _world.DeployAsync(
            Labelled("tool", "done:2", "explicit-start"), Labelled("web", "good", "explicit-start"));
        Assert.Equal(0ul, _world.Service("tool").Spec.Replicated.Replicas);
        Assert.Single(_world.Serving("web"));

        Assert.Equal(Outcome.Succeeded, (await _world.RollBackAsync(1)).Outcome);
        Assert.Empty(_world.View.Tasks.OfService(_world.Service("tool").Id));
        var error = await Assert.ThrowsAsync<UseCaseException>(
            () => _world.UpdateAsync("tool", spec => spec.Replicated.Replicas = 1));
        Assert.Matches("swarmctl run shop_tool", error.Message);
    }

    [Fact]
    public async Task Environment_IsKept_WhileAVolumeIsLeft()
    {
        await _world.DeployAsync(Spec("web", "good"));
        Assert.Matches("no recorded environment", Assert.Single((await DeployAsync("Production")).Warnings));
        Assert.Empty((await DeployAsync("production")).Warnings);
        await Assert.ThrowsAsync<UseCaseException>(() => DeployAsync("Staging"));

        _world.Commit(new StoreTransaction().Create(new VolumeCopy { Id = "c", Volume = "shop_data", NodeId = "a" }));
        await new StackRemovals(_world.Store).RemoveAsync(Stack, Stop);
        await _world.PassAsync(10);
        Assert.True(OrderExpiry.Of(_world.View, _world.Time.GetUtcNow().AddYears(1)).IsEmpty);
        await Assert.ThrowsAsync<UseCaseException>(() => DeployAsync("Staging"));

        _world.Commit(new StoreTransaction().Remove<VolumeCopy>("c"));
        await DeployAsync("Staging");
        Assert.Matches("has environment Staging", Assert.Single((await DeployAsync("Test", replaces: true)).Warnings));
    }

    [Theory]
    [InlineData("80 migrates", Outcome.Failed, "deaf")]
    [InlineData("80", Outcome.RolledBack, "good")]
    public async Task MigrationPastTheDeadline_PausesTheUpdate(string check, Outcome outcome, string image)
    {
        var spec = Labelled("web", "good", "ready", check);
        spec.Update = new UpdateConfig { FailureAction = UpdateConfig.Types.FailureAction.Rollback };
        spec.Update.Order = UpdateConfig.Types.UpdateOrder.StartFirst;
        await _world.DeployAsync(spec.Clone());
        spec.Task.Container.Image = "deaf";

        Assert.Equal(outcome, (await _world.DeployAsync(spec)).Outcome);
        Assert.Equal(image, _world.Service("web").Spec.Task.Container.Image);
        Assert.Equal("good", _world.Images("web"));
    }

    [Theory]
    [InlineData("80/health", false)]
    [InlineData("80 optional", true)]
    public async Task ReadinessCheck_IsEnforcedFromTheFirstRelease_UnlessItIsOptional(string label, bool isOptional)
    {
        await _world.DeployAsync(Labelled("web", "good", "ready", label));
        Assert.Equal(isOptional, _world.Serving("web").Single().Readiness.IsOptional);
    }

    [Fact]
    public async Task NewLabels_RestartNothing_AndOnlyANewServiceGetsTheDefaultBackup()
    {
        await _world.DeployAsync(Spec("web", "good"));
        var first = _world.Serving("web").Single().Id;
        var web = Labelled("web", "good", "backup-default", "off");
        web.Annotations.Labels["swarmorleans.ready"] = "80";
        await _world.DeployAsync(web, Labelled("db", "good", "backup-default", "off"));
        await _world.DeployAsync(web, Labelled("db", "good:2", "backup-default", "off"));

        Assert.Equal(first, _world.Serving("web").Single().Id);
        Assert.DoesNotContain(BackupNames.ModeLabel, _world.Service("web").Spec.Annotations.Labels.Keys);
        Assert.Equal("off", _world.Service("db").Spec.Annotations.Labels[BackupNames.ModeLabel]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Rollback_KeepsTheLaterKeys_AndNoOtherSecret(bool isOfStack)
    {
        var spec = Labelled("web", "good", "key-directory", "/run/secrets/keys");
        Mount(spec, "keys/1.xml");
        await _world.DeployAsync(spec.Clone());
        Mount(spec, "/run/secrets/keys/2.xml");
        Mount(spec, "keys.txt");
        spec.Task.Container.Image = "good:2";
        await _world.DeployAsync(spec);

        if (isOfStack)
        {
            await _world.RollBackAsync();
        }
        else
        {
            var stored = _world.Service("web");
            var request = new UpdateServiceRequest { ServiceId = stored.Id, ServiceVersion = stored.Meta.Version };
            request.Spec = stored.Spec;
            request.Rollback = UpdateServiceRequest.Types.Rollback.Previous;
            await _world.Services.UpdateAsync(request, Stop);
            await _world.PassAsync(60);
        }

        var container = Assert.Single(_world.Serving("web")).Spec.Container;
        Assert.Equal("good", container.Image);
        Assert.Equal(["keys/1.xml", "/run/secrets/keys/2.xml"], container.Secrets.Select(secret => secret.File.Name));
    }

    private void Mount(ServiceSpec spec, string target)
    {
        var name = $"key{spec.Task.Container.Secrets.Count}";
        _world.Commit(new StoreTransaction().Create(
            new Secret { Id = name, Spec = new() { Annotations = new() { Name = name } } }));
        var file = new FileTarget { Name = target, Uid = "0", Gid = "0", Mode = 292 };
        spec.Task.Container.Secrets.Add(new SecretReference { SecretId = name, SecretName = name, File = file });
    }

    private static ServiceSpec Labelled(string name, string image, string label, string value = "true")
    {
        var spec = Spec(name, image);
        spec.Annotations.Labels[$"swarmorleans.{label}"] = value;
        return spec;
    }

    private async Task<DeployedStack> DeployAsync(string environment, bool replaces = false)
    {
        var request = Request(Spec("web", "good"));
        request.Environment = environment;
        request.ReplacesEnvironment = replaces;
        request.Beginning = await _world.Deployments.BeginAsync(Stack, Stop);
        return await _world.Deployments.ReleaseAsync(request, Stop);
    }
}
