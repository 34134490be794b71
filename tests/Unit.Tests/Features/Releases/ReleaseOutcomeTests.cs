using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

public sealed class ReleaseOutcomeTests
{
    private readonly ReleaseWorld _world = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Deployment_MakesARelease_OnlyIfItChangesSomething()
    {
        var request = Request(Spec("db", "good:1"), Routed("good:1"));
        request.Note = new ReleaseNote { Message = "first", GitCommit = "abc123" };
        var started = await _world.Deployments.ReleaseAsync(request, Stop);
        Assert.Equal(started.Release!.Id, (await _world.Deployments.ReleaseAsync(request, Stop)).Release!.Id);

        var first = await _world.EndAsync(started);
        Assert.Equal((1UL, "local", "first", "abc123"), (first.Number, first.User, first.Message, first.GitCommit));
        Assert.Equal(Outcome.Succeeded, first.Outcome);
        Assert.Null((await _world.Deployments.ReleaseAsync(request, Stop)).Release);

        var second = await _world.DeployAsync(Spec("db", "good:1"), Routed("good:2"));
        Assert.Equal((2UL, "shop_web"), (second.Number, Assert.Single(second.Services).Name));
    }

    [Theory]
    [InlineData("two\nlines")]
    [InlineData("\u001b[2J")]
    public async Task Message_WithAControlCharacter_IsRefused(string message)
    {
        var request = Request(Routed("good:1"));
        request.Note = new ReleaseNote { Message = message };
        var error = await Assert.ThrowsAsync<UseCaseException>(() => _world.Deployments.ReleaseAsync(request, Stop));
        Assert.StartsWith("message: must be one line", error.Message, StringComparison.Ordinal);
        Assert.Empty(_world.View.All<Service>());
    }

    [Theory]
    [InlineData("good:2", Outcome.Succeeded, "good:2", "")]
    [InlineData("missing:2", Outcome.RolledBack, "good:1", "shop_web: a new task could not start")]
    [InlineData("deaf:2", Outcome.RolledBack, "good:1", "300 s: routed port 80 is closed; the task listens on 0.0.0.0")]
    public async Task OneRoutedReplica_ServesThroughout(string image, Outcome outcome, string serving, string reason)
    {
        await _world.DeployAsync(Routed("good:1"));
        _world.FewestServing = int.MaxValue;
        var release = await _world.DeployAsync(Routed(image));
        Assert.Equal((outcome, serving, 1), (release.Outcome, _world.Images("web"), _world.FewestServing));
        Assert.Contains(reason, release.Reason, StringComparison.Ordinal);
        Assert.Empty(KeptChanges.ClauseOf(release));
    }

    [Theory]
    [InlineData("crash3:2", Outcome.RolledBack)]
    [InlineData("crash10:2", Outcome.RolledBack)]
    [InlineData("crash40:2", Outcome.Failed)]
    [InlineData("crash200:2", Outcome.Succeeded)]
    public async Task RoutedService_ThatCrashes_IsRolledBackOnlyAtFirst(string image, Outcome outcome)
    {
        await _world.DeployAsync(Routed("good:1"));
        await _world.DeployAsync(Routed(image));
        await _world.PassAsync(120);
        Assert.Equal(outcome, _world.History[^1].Outcome);
    }

    [Theory]
    [InlineData(0, 0f, Outcome.Failed)]
    [InlineData(2, 0f, Outcome.Succeeded)]
    [InlineData(0, 1f, Outcome.Succeeded)]
    public async Task CrashDuringTheRollout_Counts_UnlessTheSpecAllowsIt(int monitor, float ratio, Outcome outcome)
    {
        await _world.DeployAsync(Spec("web", "good:1", replicas: 6));
        var spec = Spec("web", "crash8:2", replicas: 6);
        spec.Update = new UpdateConfig
        {
            Parallelism = 1,
            MaxFailureRatio = ratio,
            Monitor = monitor > 0 ? new Duration { Seconds = monitor } : null,
        };
        Assert.Equal(outcome, (await _world.DeployAsync(spec)).Outcome);
    }

    [Theory]
    [InlineData(false, UpdateStatus.Types.UpdateState.Paused)]
    [InlineData(true, UpdateStatus.Types.UpdateState.Completed)]
    public async Task ServiceUpdate_CountsALateCrash_ButNotThroughTheDockerApi(
        bool isDockerApi, UpdateStatus.Types.UpdateState state)
    {
        await _world.DeployAsync(Spec("web", "good:1", replicas: 6));
        await _world.UpdateAsync("web", spec => spec.Task.Container.Image = "crash8:2", isDockerApi);
        await _world.PassAsync(60);
        Assert.Equal(state, _world.Service("web").UpdateStatus.State);
    }

    [Fact]
    public async Task UpdateThatContinuesAfterFailures_StillFailsItsRelease()
    {
        await _world.DeployAsync(Spec("web", "good:1", replicas: 2));
        var spec = Spec("web", "crash3:2", replicas: 2);
        spec.Update = new UpdateConfig { FailureAction = UpdateConfig.Types.FailureAction.Continue };
        Assert.Equal(Outcome.Failed, (await _world.DeployAsync(spec)).Outcome);
    }

    [Theory]
    [InlineData("crash3:1", "a new task has failed with exit status 1, and keeps failing")]
    [InlineData("missing:1", "its tasks cannot start")]
    [InlineData("deaf:1", "a task was not ready within the progress deadline of 300 s")]
    public async Task FailedFirstRelease_RemovesNothing(string image, string reason)
    {
        var release = await _world.DeployAsync(Spec("db", "good:1"), Routed(image));
        Assert.Equal(Outcome.Failed, release.Outcome);
        Assert.StartsWith($"shop_web: {reason}", release.Reason, StringComparison.Ordinal);
        Assert.Equal("good:1", _world.Images("db"));
        Assert.Contains(_world.View.Tasks.OfService(_world.Service("web").Id), task => task.IsWanted());
    }

    [Theory]
    [InlineData("20s", 30, Outcome.Failed)]
    [InlineData("0s", 400, Outcome.Running)]
    public async Task ProgressDeadline_CanBeSet_AndStopsNoTask(string deadline, int seconds, Outcome outcome)
    {
        var spec = Routed("deaf:1");
        spec.Annotations.Labels["swarmorleans.update-progress-deadline"] = deadline;
        await _world.StartAsync(spec);
        await _world.PassAsync(seconds);
        Assert.Equal(outcome, _world.History[^1].Outcome);
        Assert.True(Assert.Single(_world.View.All<SwarmTask>()).IsWanted());
    }

    [Fact]
    public async Task FailedMigration_FailsTheRelease_AndTheOldVersionServes()
    {
        await _world.DeployAsync(Migrated("done:1", "good:1"));
        var release = await _world.DeployAsync(Migrated("crash1:2", "good:2"));
        Assert.Equal((Outcome.Failed, "good:1"), (release.Outcome, _world.Images("web")));
        Assert.StartsWith("shop_migrate: a new task has failed", release.Reason, StringComparison.Ordinal);
        Assert.EndsWith("its dependency shop_migrate has failed", release.Reason, StringComparison.Ordinal);
        Assert.Equal("its rollout still waits, and starts if shop_migrate recovers", release.Services[1].Warning);

        // The dependant's spec is the same, and the release still waits for it.
        var fix = await _world.DeployAsync(Migrated("done:3", "good:2"));
        Assert.Equal((Outcome.Succeeded, "good:2"), (fix.Outcome, _world.Images("web")));
    }

    [Theory]
    [InlineData(null, Outcome.Running)]
    [InlineData("1m", Outcome.Failed)]
    public async Task LongMigration_HasNoDeadline_UnlessItSetsOne(string? deadline, Outcome outcome)
    {
        var specs = Migrated("good:1", "good:1");
        if (deadline is not null)
        {
            specs[0].Annotations.Labels["swarmorleans.update-progress-deadline"] = deadline;
        }

        await _world.StartAsync(specs);
        await _world.PassAsync(400);
        Assert.Equal(outcome, _world.History[^1].Outcome);
    }

    [Fact]
    public async Task SameDeploymentAfterAFailure_IsJudgedAgain()
    {
        await _world.DeployAsync(Routed("crash3:1"));
        var retry = await _world.DeployAsync(Routed("crash3:1"));
        Assert.Equal((2UL, Outcome.Failed), (retry.Number, retry.Outcome));
    }

    [Fact]
    public async Task SameDeployment_DoesNotJoinARunningRelease_ThatHasAFailure()
    {
        ServiceSpec[] specs = [Spec("db", "missing:1"), Routed("deaf:1")];
        await _world.StartAsync(specs);
        await _world.PassAsync(60);
        Assert.Equal([Outcome.Failed, Outcome.Running], _world.History[0].Services.Select(entry => entry.Outcome));

        var retry = await _world.StartAsync(specs);
        Assert.Equal([Outcome.Failed, Outcome.Running], _world.History.Select(release => release.Outcome));
        Assert.Equal([Outcome.Running, Outcome.Running], retry.Release!.Services.Select(entry => entry.Outcome));
        Assert.Equal(Outcome.Failed, (await _world.EndAsync(retry)).Outcome);
    }

    [Fact]
    public async Task LaterDeployment_SupersedesTheRelease_AndAnswersForItsRollout()
    {
        await _world.DeployAsync(Spec("db", "good:1"), Routed("good:1"));
        await _world.StartAsync(Spec("db", "good:1"), Routed("crash4:2"));
        await _world.PassAsync(3);
        var third = await _world.DeployAsync(Spec("db", "good:3").WithData(), Routed("crash4:2"));
        var second = _world.History[1];
        Assert.Equal((Outcome.Superseded, "release 3 has taken its place"), (second.Outcome, second.Reason));
        Assert.Equal((Outcome.RolledBack, "good:1"), (third.Outcome, _world.Images("web")));
        Assert.Equal(", except for shop_db", KeptChanges.ClauseOf(third));
    }

    [Theory]
    [InlineData("good:3", 1, Outcome.Superseded)]
    [InlineData("good:2", 3, Outcome.Succeeded)]
    public async Task UpdateByHand_SupersedesTheRelease_UnlessItOnlyScales(string image, int replicas, Outcome outcome)
    {
        await _world.DeployAsync(Routed("good:1"));
        var started = await _world.StartAsync(Routed("good:2"));
        await _world.PassAsync(5);
        await _world.UpdateAsync("web", spec =>
        {
            spec.Task.Container.Image = image;
            spec.Replicated.Replicas = (ulong)replicas;
        });
        Assert.Equal(outcome, (await _world.EndAsync(started)).Outcome);
    }

    [Fact]
    public async Task AutomaticRollback_SkipsASpecThatNeverRan()
    {
        await _world.DeployAsync(Routed("good:1"));
        await _world.StartAsync(Routed("deaf:2"));
        await _world.PassAsync(5);
        var release = await _world.DeployAsync(Routed("crash5:3"));
        Assert.Equal((Outcome.RolledBack, "good:1"), (release.Outcome, _world.Images("web")));
    }

    [Fact]
    public async Task FirstReleaseThatNeverServed_IsNotRolledBackTo()
    {
        await _world.DeployAsync(Routed("deaf:1"));
        Assert.Equal(Outcome.Failed, (await _world.DeployAsync(Routed("missing:2"))).Outcome);
        Assert.Equal("missing:2", _world.Service("web").Spec.Task.Container.Image);
    }

    [Fact]
    public async Task ImagesVolumeBelowAMount_GetsAWarning()
    {
        var started = await _world.StartAsync(Routed("good:1"));
        await _world.PassAsync(4);
        var task = _world.Serving("web").Single().Clone();
        task.Status.NestedVolumes.Add("/data/db");
        _world.Commit(new StoreTransaction().Update(task));

        var release = await _world.EndAsync(started);
        Assert.StartsWith("its image declares /data/db as a volume", release.Services[0].Warning);
    }

    [Fact]
    public async Task ReorderedMounts_MakeNoRelease()
    {
        await _world.DeployAsync(WithMounts("/a", "/b"));

        Assert.Null((await _world.StartAsync(WithMounts("/b", "/a"))).Release);
        Assert.NotNull((await _world.StartAsync(WithMounts("/b", "/c"))).Release);

        static ServiceSpec WithMounts(params string[] targets)
        {
            var spec = Spec("web", "good:1");
            var mounts = targets.Select(target => new Mount { Type = Mount.Types.Type.Tmpfs, Target = target });
            spec.Task.Container.Mounts.AddRange(mounts);
            return spec;
        }
    }

    [Fact]
    public async Task RenamedRoutedService_GetsAWarning()
    {
        await _world.DeployAsync(Routed("good:1"));
        var renamed = Routed("good:1");
        renamed.Annotations.Name = "shop_app";
        var warnings = (await _world.StartAsync(renamed)).Warnings;
        Assert.Contains(
            "route shop.internal moves to the new service shop_app, and is down until that is ready", warnings);
    }

    [Fact]
    public async Task Revisions_KeepTheLastSpecThatRan_ThroughManyFailures()
    {
        await _world.DeployAsync(Spec("web", "good:1"));
        for (var version = 2; version < 15; version++)
        {
            Assert.Equal(Outcome.Failed, (await _world.DeployAsync(Spec("web", $"crash1:{version}"))).Outcome);
        }

        var service = _world.Service("web");
        var revisions = _world.View.Find<ServiceProgress>(service.Id)!.Revisions;
        Assert.True(RevisionChoice.IsPreviousUnfinished(service, revisions));
        Assert.Equal("good:1", RevisionChoice.LastFinished(service, revisions)!.Spec.Task.Container.Image);
    }
}
