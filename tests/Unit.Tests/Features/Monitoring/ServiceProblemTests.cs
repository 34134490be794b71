using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Monitoring;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Releases;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;
using RunState = SwarmOrleans.Contracts.ScheduledRun.Types.State;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Tests.Unit.Monitoring;

public sealed class ServiceProblemTests
{
    private readonly ProblemWorld _world = new();

    private ReleaseWorld Swarm => _world.Swarm;

    [Fact]
    public async Task StartsUpdatesAndAFinishedMigration_AreNeverAProblem()
    {
        await Swarm.StartAsync(ReleaseWorld.Migrated("done:1", "good:1"));
        await _world.PassAsync(120);
        await Swarm.StartAsync(ReleaseWorld.Migrated("done:2", "good:2"));
        await _world.PassAsync(400);

        Assert.Equal("good:2", Swarm.Images("web"));
        Assert.Empty(_world.KindsSeen);
        Assert.Equal((1, 1), (_world.Stored.Ready, _world.Stored.Desired));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task HeldService_CountsInARehearsal_OnlyIfItIsAPartOfIt(bool isRehearsed, int desired)
    {
        await Swarm.DeployAsync(ReleaseWorld.Spec("web", "good:1"));
        var held = new Service(Swarm.Service("web")) { RecoveryHold = "it waits" };
        var rehearsal = new Recovery { Id = Recovery.RowId, IsRehearsal = true };
        rehearsal.ServiceIds.Add(isRehearsed ? held.Id : "other");
        Swarm.Commit(new StoreTransaction().Update(held).Create(rehearsal));

        Assert.Equal(desired, ServiceProblems.Of(Swarm.View, held, null, Swarm.Time.GetUtcNow()).Desired);
    }

    [Fact]
    public async Task OutageOfANode_IsAsOldAsItsLoss_NotAsItsTask()
    {
        await _world.CreateAsync(ProblemWorld.Plain("good:1"), 540);

        await _world.ChangeNodeAsync(node => node.Status.State = NodeStatus.Types.State.Down);

        var outage = Assert.Single(_world.List.List(), problem => problem.Kind == "below-replicas");
        Assert.Equal(Swarm.Time.GetUtcNow(), outage.Since.ToDateTimeOffset());
    }

    [Fact]
    public async Task Shutdown_IsListedAtOnce_AndMovesNoTask()
    {
        await _world.CreateAsync(ProblemWorld.Plain("good:1"), 540);
        var task = Assert.Single(Swarm.View.All<SwarmTask>());
        var now = Swarm.Time.GetUtcNow().ToTimestamp();

        await _world.ChangeNodeAsync(node => node.Status.Unconfirmed = new() { IsShuttingDown = true, Since = now });

        Assert.Equal((Severity.Critical, now), (_world.Only.Severity, _world.Only.Since));
        var stop = TestContext.Current.CancellationToken;
        Assert.False(Assert.Single(await new Tasks(Swarm.Store).ListAsync(null, stop)).IsServing());
        await _world.PassAsync(60);
        Assert.Equal(task, Assert.Single(Swarm.View.All<SwarmTask>()));
        await _world.ChangeNodeAsync(node => node.Status.Unconfirmed = null);
        Assert.Empty(_world.Kinds);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task ServiceThatARestoreHasStopped_IsPending_ButNeverListed(bool wasRunning, int pending)
    {
        await _world.CreateAsync(ProblemWorld.Plain("good:1"), 10);
        var stop = new ServiceCommand { Action = ServiceCommand.Types.Action.Stop, Sequence = 1 };
        var service = new Service(Swarm.Service("web")) { RestoreHold = "r", Command = stop };
        var entry = new RestorePlan.Types.AffectedService { Id = service.Id, WasRunning = wasRunning };
        var row = new VolumeRestore { Id = "r", Volume = "data", Plan = new() { Services = { entry } } };
        Swarm.Commit(new StoreTransaction().Update(service).Create(row));

        await _world.PassAsync(300);

        Assert.Equal(pending, _world.List.Pending().Count);
        Assert.Empty(_world.KindsSeen);
    }

    [Fact]
    public async Task LongRollingUpdate_ThatProgresses_IsNoProblem()
    {
        await _world.CreateAsync(ProblemWorld.Plain("good:1", replicas: 120), 10);
        await Swarm.UpdateAsync("web", spec => spec.Task.Container.Image = "good:2");
        await _world.PassAsync(330);

        Assert.Contains("good:1", Swarm.Images("web"), StringComparison.Ordinal);
        Assert.Empty(_world.KindsSeen);
    }

    [Fact]
    public async Task RollingUpdate_WhoseTasksWaitForTheMemoryOfTheOldOnes_IsNoProblem()
    {
        var spec = ProblemWorld.Plain("good:1", replicas: 4);
        spec.Task.Resources = new ResourceRequirements { Reservations = new Resources { MemoryBytes = 1 << 28 } };
        await _world.CreateAsync(spec, 10);
        await Swarm.UpdateAsync("web", next => next.Task.Container.Image = "good:2");
        await _world.PassAsync(60);

        Assert.Equal("good:2 good:2 good:2 good:2", Swarm.Images("web"));
        Assert.Empty(_world.KindsSeen);

        await Swarm.UpdateAsync("web", next => next.Task.Resources.Reservations.MemoryBytes = 1 << 29);
        await _world.PassAsync(20);
        Assert.Contains("no suitable node", _world.Only.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task UpdateThatAnOperatorHasPaused_IsOnlyAdvice()
    {
        await _world.CreateAsync(ProblemWorld.Plain("good:1", replicas: 5), 10);
        await Swarm.UpdateAsync("web", spec => spec.Task.Container.Image = "good:2");
        await _world.PassAsync(3);
        Swarm.Commit(new StoreTransaction().Update(Rollouts.Pause(Swarm.Service("web"))!));
        await _world.PassAsync(20);

        Assert.Equal(("update-paused", Severity.Advice), (_world.Only.Kind, _world.Only.Severity));
    }

    [Fact]
    public async Task GlobalService_WhoseOnlyNodeIsDown_IsCritical()
    {
        var spec = ProblemWorld.Plain("good");
        spec.Global = new GlobalService();
        await _world.CreateAsync(spec, 10);
        await _world.ChangeNodeAsync(node => node.Status.State = NodeStatus.Types.State.Down);
        await _world.PassAsync(40);

        Assert.Equal("no-eligible-node node-down", _world.Kinds);
        Assert.Equal(Severity.Critical, _world.List.List()[0].Severity);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(20, true)]
    public async Task QuickFailures_AreOldEnoughForAMessage_OnlyIfTheyGoOn(ulong count, bool isAnnounced)
    {
        await _world.CreateAsync(ProblemWorld.Plain("good"), 10);
        for (var failures = 1ul; failures <= count; failures++)
        {
            var lifecycle = new ContainerLifecycle { Failures = failures };
            await _world.ChangeTasksAsync(task => task.Status.Container.Lifecycle = lifecycle);
            await _world.PassAsync(5);
        }

        await _world.PassAsync(65);

        Assert.Equal(isAnnounced, Assert.Single(_world.List.Observe()).Age >= Announcements.MinAge);
    }

    [Fact]
    public async Task IdleSwarm_IsNotAssessed_AndAChangeAssessesOnlyItsService()
    {
        await Swarm.StartAsync(ReleaseWorld.Spec("web", "good"), ReleaseWorld.Spec("db", "good", replicas: 20));
        await _world.PassAsync(400);
        var before = _world.Assessed;
        await _world.PassAsync(600);
        Assert.Equal(before, _world.Assessed);

        await _world.ChangeTasksAsync(task => task.Status.Message = "changed");
        Assert.Equal(before + 1, _world.Assessed);
    }

    [Fact]
    public async Task TaskThatNoNodeTakes_IsListedWithTheSchedulersReason_UntilItsServiceIsRemoved()
    {
        var spec = ProblemWorld.Plain("good");
        spec.Task.Placement = new Placement { Constraints = { "node.hostname==nowhere" } };
        await _world.CreateAsync(spec, 3);

        Assert.Equal(Severity.Critical, _world.Only.Severity);
        Assert.StartsWith("0 of 1 replicas are ready: no suitable node", _world.Only.Cause, StringComparison.Ordinal);

        await Swarm.Services.RemoveAsync(Swarm.Service("web").Id, TestContext.Current.CancellationToken);
        await _world.PassAsync(3);
        Assert.Equal("", _world.Kinds);
        Assert.Equal(0, _world.Stored.Desired);
    }

    [Fact]
    public async Task TaskThatNeverGetsReady_IsListedAfterHalfAMinute()
    {
        await _world.CreateAsync(ProblemWorld.Plain("deaf"), 20);
        Assert.Equal("", _world.Kinds);

        await _world.PassAsync(15);
        Assert.Contains("still starting on a", _world.Only.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OutageThatBecomesACrashLoop_IsOneProblem_WithOneStartTime()
    {
        await _world.CreateAsync(ProblemWorld.Plain("missing"), 4);
        var first = _world.Only;
        Assert.Equal("below-replicas", first.Kind);

        for (var second = 0; second < 120; second++)
        {
            await _world.PassAsync(1);
            Assert.Equal((first.Id, first.Since), (_world.Only.Id, _world.Only.Since));
        }

        Assert.Equal("crash-loop", _world.Only.Kind);
        await Swarm.UpdateAsync("web", spec => spec.Task.Container.Image = "good");
        await _world.PassAsync(20);
        Assert.Equal("", _world.Kinds);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(180)]
    public async Task CrashLoop_StaysListedWhileItsTaskHappensToRun(int life)
    {
        await _world.CreateAsync(ProblemWorld.Plain($"crash{life}"), 3 * (life + 10));
        for (var second = 0; second < 400; second++)
        {
            await _world.PassAsync(1);
            Assert.Equal("crash-loop", _world.Kinds);
        }
    }

    [Fact]
    public async Task RestartsInPlace_AreACrashLoop_ThatEndsWithinTwoMinutesOfTheLast()
    {
        await _world.CreateAsync(ProblemWorld.Plain("good"), 10);
        for (var failures = 1ul; failures <= 3; failures++)
        {
            var lifecycle = new ContainerLifecycle { Failures = failures, LastExit = new ContainerExit { Code = 3 } };
            await _world.ChangeTasksAsync(task => task.Status.Container.Lifecycle = lifecycle);
            await _world.PassAsync(20);
        }

        Assert.Equal("1 of 1 replicas are in a crash loop; last exit: exit status 3", _world.Only.Cause);
        await _world.PassAsync(90);
        Assert.Equal("", _world.Kinds);
    }

    [Theory]
    [InlineData(Phase.Unhealthy, "fails its health check")]
    [InlineData(Phase.Stopped, "was stopped outside the swarm")]
    [InlineData(Phase.Paused, "is paused")]
    public async Task ContainerThatDoesNotServe_IsListed_AlthoughItsTaskIsRunning(Phase phase, string cause)
    {
        await _world.CreateAsync(ProblemWorld.Plain("good"), 10);
        await _world.ChangeTasksAsync(task => task.Status.Container.Lifecycle = new() { Phase = phase });

        Assert.Equal($"0 of 1 replicas are ready: its container {cause}", _world.Only.Cause);
    }

    [Fact]
    public async Task DatabaseThatIsPinnedToARenamedNode_AsksForTheNewName()
    {
        await _world.ChangeNodeAsync(node => node.Description.Hostname = "old");
        var spec = ProblemWorld.Plain("good").WithData();
        spec.Task.Placement = new Placement { Constraints = { "node.hostname==old" } };
        await _world.CreateAsync(spec, 10);

        await _world.ChangeNodeAsync(node => node.Description.Hostname = "new");

        var problem = Assert.Single(_world.List.List(), problem => problem.Kind == "no-eligible-node");
        Assert.Contains("node.hostname==new", problem.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ContainerThatARebootHasEnded_IsNotBlamedOnAnyone()
    {
        var exit = new ContainerExit { Cause = ContainerExit.Types.Cause.EngineRestart };
        await _world.CreateAsync(ProblemWorld.Plain("good"), 10);
        await _world.ChangeTasksAsync(
            task => task.Status.Container.Lifecycle = new() { Phase = Phase.Stopped, LastExit = exit });

        Assert.Contains("ended when its engine or machine restarted", _world.Only.Cause);
    }

    [Fact]
    public async Task ContainerThatStoppedWithItsEngine_AsksForTheEngine_BeforeItsNodeReportsIt()
    {
        await _world.CreateAsync(ProblemWorld.Plain("good"), 10);
        await _world.ChangeTasksAsync(
            task => task.Status.Container.Lifecycle = new() { Phase = Phase.Stopped, StartedAt = new() });

        Assert.Contains("is not responding", _world.Only.Cause, StringComparison.Ordinal);
        Assert.Contains("restart the engine", _world.Only.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ServiceWithoutAReadyTask_IsPending_UntilItIsListed()
    {
        await _world.CreateAsync(ProblemWorld.Plain("good"), 10);
        Assert.Empty(_world.List.Pending());

        await _world.ChangeTasksAsync(task => task.Status.Container.Lifecycle = new() { Phase = Phase.Starting });

        Assert.Equal("", _world.Kinds);
        Assert.StartsWith("0 of 1 replicas", Assert.Single(_world.List.Pending()).Cause, StringComparison.Ordinal);
        await _world.PassAsync(40);
        Assert.Equal("below-replicas", _world.Kinds);
        Assert.Empty(_world.List.Pending());
    }

    [Fact]
    public async Task ServiceThatIsScaledToZero_IsNoProblem()
    {
        await _world.CreateAsync(ProblemWorld.Plain("missing"), 40);
        await Swarm.UpdateAsync("web", spec => spec.Replicated.Replicas = 0);
        await _world.PassAsync(2);

        Assert.Equal("", _world.Kinds);
    }

    [Fact]
    public async Task ServerThatHasExitedWithZero_HasNotFinished()
    {
        var spec = ReleaseWorld.Routed("done");
        spec.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
        await _world.CreateAsync(spec, 15);

        Assert.Contains("the restart policy starts no other", _world.Only.Cause, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("done", "")]
    [InlineData("missing", "job-failed")]
    public async Task Job_IsAProblemOnlyIfItFails(string image, string kinds)
    {
        var spec = ProblemWorld.Plain(image);
        spec.ReplicatedJob = new ReplicatedJob { MaxConcurrent = 1, TotalCompletions = 1 };
        spec.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
        await _world.CreateAsync(spec, 60);

        Assert.Equal(kinds, _world.Kinds);
        Assert.Equal(kinds, string.Join(' ', _world.KindsSeen));
    }

    [Theory]
    [InlineData("", RunState.Failed, RunState.Succeeded)]
    [InlineData("", RunState.Succeeded, RunState.Running, RunState.Skipped)]
    [InlineData("has failed", RunState.Succeeded, RunState.Failed)]
    [InlineData("has failed", RunState.Failed, RunState.Running)]
    [InlineData("was missed", RunState.Succeeded, RunState.Missed)]
    [InlineData("3 due times", RunState.Running, RunState.Skipped, RunState.Skipped, RunState.Skipped)]
    public void ScheduledJob_IsAProblemUntilARunSucceeds(string ending, params RunState[] runs)
    {
        var service = new Service { Id = "job", Spec = ProblemWorld.Plain("done"), ScheduleStatus = new() };
        service.Spec.ReplicatedJob = new ReplicatedJob();
        service.ScheduleStatus.Runs.AddRange(runs.Select(run => new ScheduledRun { State = run, Due = new() }));

        var symptoms = ServiceProblems.Of(Swarm.View, service, null, Swarm.Time.GetUtcNow()).Symptoms;

        Assert.Equal(ending.Length > 0 ? 1 : 0, symptoms.Count);
        Assert.All(symptoms, symptom => Assert.EndsWith(ending, symptom.Cause, StringComparison.Ordinal));
    }

    [Fact]
    public async Task FailedRelease_IsListedForItsStack_UntilOneSucceeds()
    {
        await Swarm.DeployAsync(ReleaseWorld.Routed("good:1"));
        await Swarm.DeployAsync(ReleaseWorld.Routed("missing"));
        await _world.PassAsync(150);
        Assert.Equal(("release-failed/shop", "shop"), (_world.Only.Id, _world.Only.Object.Stack));
        Assert.StartsWith("release 2 has failed", _world.Only.Cause, StringComparison.Ordinal);
        var redacted = ProblemTexts.WithoutTaskError(_world.Only.Cause);
        Assert.Equal("release 2 has failed and was rolled back (error redacted)", redacted);
        Assert.Equal(Severity.Warning, _world.Only.Severity);
        Swarm.Time.Advance(TimeSpan.FromHours(1));
        await _world.AssessAsync();
        Assert.Equal(Severity.Advice, _world.Only.Severity);

        await Swarm.DeployAsync(ReleaseWorld.Routed("good:2"));
        await _world.PassAsync(2);
        Assert.Equal("", _world.Kinds);
    }

    [Fact]
    public async Task StoppedEngine_IsCalledStopped_AndIsToBeStarted()
    {
        await _world.CreateAsync(ProblemWorld.Plain("good"), 10);
        var condition = new NodeCondition
        {
            Type = NodeCondition.Types.Type.EngineUnresponsive,
            IsStopped = true,
            Since = (Swarm.Time.GetUtcNow() - TimeSpan.FromHours(1)).ToTimestamp(),
        };
        await _world.ChangeNodeAsync(node => node.Status.Conditions.Add(condition));

        Assert.Contains("systemctl start docker", $"{_world.List.List()[0]}", StringComparison.Ordinal);
        Assert.Contains("Docker is stopped on", _world.List.List()[1].Cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task UnresponsiveEngine_IsCritical_AndItsServicesAreNotCalledReady()
    {
        await _world.CreateAsync(ProblemWorld.Plain("good"), 10);
        var condition = new NodeCondition
        {
            Type = NodeCondition.Types.Type.EngineUnresponsive,
            Message = "the engine does not respond",
            Since = (Swarm.Time.GetUtcNow() - TimeSpan.FromHours(1)).ToTimestamp(),
        };
        await _world.ChangeNodeAsync(node => node.Status.Conditions.Add(condition));

        Assert.Equal("engine-unresponsive below-replicas", _world.Kinds);
        Assert.Equal(condition.Since, _world.List.List()[0].Since);
        Assert.EndsWith("the state of its task is unknown", _world.List.List()[1].Cause, StringComparison.Ordinal);

        await _world.ChangeNodeAsync(node => node.Status.Conditions.Clear());
        Assert.Equal("", _world.Kinds);
    }

    [Theory]
    [InlineData(NodeSpec.Types.Availability.Active, Severity.Warning)]
    [InlineData(NodeSpec.Types.Availability.Drain, Severity.Advice)]
    public async Task NodeThatIsDown_IsOnlyAdviceDuringMaintenance(NodeSpec.Types.Availability mode, Severity severity)
    {
        await _world.ChangeNodeAsync(node => node.Spec.Availability = mode);
        await _world.ChangeNodeAsync(node => node.Status.State = NodeStatus.Types.State.Down);

        Assert.Equal(("node-down/a", severity), (_world.Only.Id, _world.Only.Severity));
    }

    [Fact]
    public async Task FullDiskAndAClone_AreListedForTheirNode()
    {
        var disk = new NodeCondition { Type = NodeCondition.Types.Type.DiskPressure, IsExhausted = true };
        await _world.ChangeNodeAsync(node => node.Status.Conditions.Add(disk));
        await _world.ChangeNodeAsync(node => node.Status.DuplicateIdentity = new() { Addr = "10.0.0.9" });

        Assert.Equal("node-pressure duplicate-identity", _world.Kinds);
    }

    [Fact]
    public async Task MissingVolume_IsListedWhileAServiceClaimsIt()
    {
        await _world.CreateAsync(ProblemWorld.Plain("good"), 10);
        var claim = new VolumeClaim { Id = "claim", Volume = "data", NodeId = "a", Service = "shop_web" };
        var copy = new VolumeCopy { Id = VolumeCopy.IdOf("a", "data"), Volume = "data", NodeId = "a" };
        copy.Expected = new CopyIdentity { Id = "one" };
        copy.IsMissing = true;
        Swarm.Commit(new StoreTransaction().Create(claim).Create(copy));
        await _world.AssessAsync();
        Assert.Equal("volume data on a is missing", _world.Only.Cause);

        await Swarm.Services.RemoveAsync(Swarm.Service("web").Id, TestContext.Current.CancellationToken);
        await _world.PassAsync(5);
        Assert.Equal("", _world.Kinds);
    }
}
