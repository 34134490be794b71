using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Tasks;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;
using SwarmOrleans.Tests.Unit.Agent.Guarding;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;
using Cause = SwarmOrleans.Contracts.ContainerExit.Types.Cause;
using Condition = SwarmOrleans.Contracts.RestartPolicy.Types.RestartCondition;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Tests.Unit.Agent.Restarting;

/// <summary>A task with the volume "data" restarts in place, behind the real guard (LIF-1 to LIF-3).</summary>
public sealed class SupervisorTests : IDisposable
{
    private readonly VirtualThread _thread = new();
    private readonly FakeGuardedEngine _engine = new();
    private readonly CancellationTokenSource _session = new();
    private readonly FakeContainer _container;
    private readonly VolumeGuard _guard;
    private readonly RestartPolicy _policy = new() { Condition = Condition.Any, InPlace = true };
    private TaskRunner _runner = null!;

    public SupervisorTests()
    {
        _container = new FakeContainer(_thread.Time);
        _guard = new VolumeGuard(_engine, _ => LocalTaskState.Unknown, _thread.Time, NullLogger.Instance);
        _engine.Containers.Add(new EngineContainer { Id = "c", Name = "c", Writes = ["data"] });
        _engine.Copy = new ObservedCopy { Identity = new CopyIdentity { Id = "copy", Generation = 2 } };
    }

    private ContainerLifecycle Lifecycle => _runner.Status.Container.Lifecycle;

    public void Dispose()
    {
        _session.Cancel();
        _thread.Settle();
        _session.Dispose();
        _thread.Dispose();
    }

    [Fact]
    public void Standby_IsNeverRestarted()
    {
        Start();
        _runner.Update(new SwarmTask(_runner.Assigned) { IsStandby = true });
        _container.Exit(1);
        Pass(60);
        Assert.Equal((TaskState.Failed, 1UL), (_runner.Status.State, Lifecycle.Starts));
    }

    [Fact]
    public void Crash_IsRestartedWithBackoff_WithoutAManager()
    {
        Start();
        _engine.HasQuorum = false;
        foreach (var seconds in new[] { 1, 2, 4, 8, 16, 32, 60, 60 })
        {
            _container.Exit(1);
            Pass(seconds - 0.5);
            Assert.Equal("restarting after exit status 1", _runner.Status.Err);
            Pass(0.5);
            Assert.Equal((Phase.Running, ""), (Lifecycle.Phase, _runner.Status.Err));
        }

        Pass(11);
        _container.Exit(137, Cause.OutOfMemory);
        Pass(1);
        Assert.Equal((TaskState.Running, Phase.Running), (_runner.Status.State, Lifecycle.Phase));
        Assert.Equal((9ul, "exit status 137, out of memory"), (Lifecycle.Restarts, Lifecycle.LastExit.Describe()));
    }

    [Fact]
    public void MovedCrashLoop_KeepsItsBackoff_UntilItHasRunForAWhile()
    {
        var spec = new TaskSpec { Container = new ContainerSpec(), Restart = _policy };
        Run(new SwarmTask { Id = "t", Spec = spec, DesiredState = TaskState.Running, EarlierFailures = 5 });
        _container.Exit(1);
        Pass(31);
        Assert.Equal(1, _container.Starts);
        Pass(12);
        _container.Exit(1);
        Pass(1);
        Assert.Equal(3, _container.Starts);
    }

    [Fact]
    public void TaskWhoseRunningStateWasLost_ReportsThatItIsNotReady_InAStateThatManagersAccept()
    {
        _container.HasHealthCheck = true;
        Start();
        Assert.Equal(TaskState.Starting, _runner.Status.State);

        _runner.Update(new SwarmTask(_runner.Assigned) { Status = new SwarmTaskStatus { State = TaskState.Running } });
        Assert.Equal((TaskState.Running, Phase.Starting), (_runner.Status.State, Lifecycle.Phase));

        _container.Exit(1);
        Pass(2);
        SetHealth(HealthState.Healthy);
        Assert.Equal((TaskState.Running, Phase.Running), (_runner.Status.State, Lifecycle.Phase));
        Assert.Equal(1ul, Lifecycle.Restarts);
    }

    [Theory]
    [InlineData(Condition.None, 0, TaskState.Complete)]
    [InlineData(Condition.None, 3, TaskState.Failed)]
    [InlineData(Condition.OnFailure, 0, TaskState.Complete)]
    [InlineData(Condition.OnFailure, 3, TaskState.Running)]
    [InlineData(Condition.Any, 0, TaskState.Running)]
    public void Exit_FollowsThePolicy(Condition condition, int code, TaskState expected)
    {
        _policy.Condition = condition;
        Start();
        _container.Exit(code);
        Pass(5);
        Assert.Equal(expected, _runner.Status.State);
        Assert.Equal(expected == TaskState.Running ? 2 : 1, _container.Starts);
    }

    [Theory]
    [InlineData(0, TaskState.Failed)]
    [InlineData(30, TaskState.Running)]
    public void Attempts_AreLimited_WithinTheWindow(int windowSeconds, TaskState expected)
    {
        _policy.MaxAttempts = 2;
        _policy.Window = new Duration { Seconds = windowSeconds };
        Start();
        for (var i = 0; i < 3; i++)
        {
            _container.Exit(1);
            Pass(20);
        }

        Assert.Equal((expected, expected == TaskState.Failed), (_runner.Status.State, Lifecycle.IsExhausted));
    }

    [Theory]
    [InlineData(Condition.Any, 0, Phase.Running)]
    [InlineData(Condition.OnFailure, 137, Phase.Running)]
    [InlineData(Condition.OnFailure, 0, Phase.Stopped)]
    [InlineData(Condition.None, 0, Phase.Stopped)]
    public void EngineRestart_IsNeitherAFailureNorACompletion(Condition condition, int code, Phase expected)
    {
        _policy.Condition = condition;
        Start();
        _engine.HasQuorum = false;
        _container.Exit(code, Cause.EngineRestart);
        Pass(1);
        Assert.Equal((TaskState.Running, expected, 0ul), (_runner.Status.State, Lifecycle.Phase, Lifecycle.Failures));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(12)]
    public void ContainerThatExitsWithItsEngine_IsNeitherABackendNorRunning_WhileTheEngineIsDown(int stopSeconds)
    {
        Start();
        _container.IsEngineDown = true;
        Pass(stopSeconds);
        _container.Exit(0, Cause.EngineRestart);
        Pass(30);
        Assert.Equal((true, Phase.Stopped), (_container.IsWithdrawn, Lifecycle.Phase));
        Assert.Null(Lifecycle.LastExit);

        _container.IsEngineDown = false;
        Pass(2);
        Assert.Equal((false, Phase.Running, ""), (_container.IsWithdrawn, Lifecycle.Phase, _runner.Status.Err));
    }

    [Fact]
    public void AfterAReboot_TheStartNeedsAManager()
    {
        Start();
        _thread.Finish(_runner.StopAsync());
        _container.Exit(255, Cause.EngineRestart);
        _engine.HasQuorum = false;
        Adopt();
        Pass(30);
        Assert.Equal(1, _container.Starts);
        Assert.StartsWith("waiting to check its volumes", _runner.Status.Err, StringComparison.Ordinal);

        _engine.HasQuorum = true;
        Pass(1);
        Assert.Equal((2, ""), (_container.Starts, _runner.Status.Err));
    }

    [Theory]
    [InlineData("copy", 3, 2)]
    [InlineData("copy", 1, 1)]
    [InlineData("other", 9, 1)]
    public void ChangedVolume_NeedsAManager(string id, ulong generation, int expectedStarts)
    {
        Start();
        _engine.HasQuorum = false;
        _engine.Copy = new ObservedCopy { Identity = new CopyIdentity { Id = id, Generation = generation } };
        _container.Exit(1);
        Pass(5);
        Assert.Equal(expectedStarts, _container.Starts);
    }

    [Fact]
    public void Restart_WaitsForDockerComposeOnItsVolume()
    {
        Start();
        var rival = new EngineContainer { Id = "x", Name = "shop-db-1", IsRunning = true, Writes = ["data"] };
        _engine.Containers.Add(rival with { ComposeProject = "shop" });
        _container.Exit(1);
        Pass(30);
        Assert.Equal((1, true), (_container.Starts, _runner.Status.WaitsForVolume));

        _engine.Containers.RemoveAt(1);
        Pass(1);
        Assert.Equal((2, false), (_container.Starts, _runner.Status.WaitsForVolume));
    }

    [Fact]
    public void ContainerThatAToolStops_StaysDown_AlsoForANewAgent_UntilItIsStarted()
    {
        Start();
        _container.Exit(0, Cause.EngineClient);
        Pass(60);
        _thread.Finish(_runner.StopAsync());
        Adopt();
        Pass(60);
        Assert.Equal("stopped through the engine, with exit status 0", _runner.Status.Err);

        _container.Start();
        Pass(1);
        Assert.Equal((Phase.Running, 0ul, 2), (Lifecycle.Phase, Lifecycle.Restarts, _container.Starts));
    }

    [Fact]
    public void ContainerThatAToolHasStopped_IsRemovedWhenItsTaskIsReplaced()
    {
        Start();
        _container.Exit(0, Cause.EngineClient);
        Pass(1);
        _runner.Update(new SwarmTask(_runner.Assigned) { DesiredState = TaskState.Shutdown });
        Pass(1);
        Assert.Equal((TaskState.Shutdown, true), (_runner.Status.State, _container.IsRemoved));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ReplacedContainer_IsRemoved_ButOneThatFailedKeepsItsLogForAWhile(bool hasFailed)
    {
        Start();
        if (hasFailed)
        {
            _container.Exit(1);
            Pass(2);
        }

        _runner.Update(new SwarmTask(_runner.Assigned) { DesiredState = TaskState.Shutdown });
        Pass(1);
        Assert.Equal(!hasFailed, _container.IsRemoved);
        Pass(300);
        Assert.True(_container.IsRemoved);
    }

    [Fact]
    public void CompletedContainer_StaysUntilItHasASuccessor()
    {
        _policy.Condition = Condition.None;
        Start();
        _container.Exit(0);
        Pass(600);
        Assert.False(_container.IsRemoved);
        _runner.NoteSuccessor();
        Pass(1);
        Assert.True(_container.IsRemoved);
    }

    [Fact]
    public void RefusedRestart_IsRetried_AndARefusedFirstStartFailsTheTask()
    {
        Start();
        _container.Refusal = "no such directory";
        _container.Exit(1);
        Pass(20);
        Assert.Equal("cannot start it again: no such directory", _runner.Status.Err);
        _container.Refusal = null;
        Pass(20);
        Assert.Equal((Phase.Running, ""), (Lifecycle.Phase, _runner.Status.Err));

        _thread.Finish(_runner.StopAsync());
        _container.Set(new ContainerObservation("c", RunState.Created));
        _container.Refusal = "port is in use";
        Run(new SwarmTask(_runner.Assigned) { Status = null });
        Assert.Equal((TaskState.Failed, "port is in use"), (_runner.Status.State, _runner.Status.Err));
    }

    [Fact]
    public void Commands_StopStartAndRestartTheSameContainer_Once()
    {
        Start();
        Command(Action.Stop);
        Assert.Equal((Phase.Stopped, TimeSpan.FromSeconds(3)), (Lifecycle.Phase, _container.LastStopTimeout));
        Command(Action.Start);
        Command(Action.Start);
        Assert.Equal((Phase.Running, 2), (Lifecycle.Phase, _container.Starts));
        Command(Action.Restart);
        _thread.Finish(_runner.StopAsync());
        Adopt();
        Assert.Equal((Phase.Running, 3, 0ul), (Lifecycle.Phase, _container.Starts, Lifecycle.Failures));

        _container.Set(_container.Now with { State = RunState.Paused });
        Pass(1);
        Assert.Equal(Phase.Paused, Lifecycle.Phase);
        Command(Action.Start);
        Assert.Equal((Phase.Running, 3, 5ul), (Lifecycle.Phase, _container.Starts, Lifecycle.CommandSequence));
    }

    [Theory]
    [InlineData(Condition.Any, false, 2)]
    [InlineData(Condition.Any, true, 1)]
    [InlineData(Condition.None, false, 1)]
    public void UnhealthyContainer_IsRestartedOnlyAfterItWasHealthy(Condition condition, bool keeps, int expectedStarts)
    {
        _policy.Condition = condition;
        _policy.KeepUnhealthy = keeps;
        _container.HasHealthCheck = true;
        Start();
        SetHealth(HealthState.Unhealthy);
        Assert.Equal((TaskState.Starting, Phase.Unhealthy), (_runner.Status.State, Lifecycle.Phase));

        SetHealth(HealthState.Healthy);
        Assert.Equal((TaskState.Running, 1), (_runner.Status.State, _container.Starts));

        SetHealth(HealthState.Unhealthy);
        SetHealth(HealthState.Unhealthy);
        Assert.Equal((Phase.Unhealthy, expectedStarts), (Lifecycle.Phase, _container.Starts));
        Assert.Equal((ulong)expectedStarts - 1, Lifecycle.Failures);
    }

    private void SetHealth(HealthState health)
    {
        _container.Set(_container.Now with { Health = health });
        Pass(60);
    }

    private void Command(Action action)
    {
        var command = new ServiceCommand
        {
            Action = action,
            Sequence = (_runner.Assigned.Command?.Sequence ?? 0) + 1,
            StopTimeout = new Duration { Seconds = 3 },
        };
        _runner.Update(new SwarmTask(_runner.Assigned) { Command = command });
        Pass(30);
    }

    private void Start()
    {
        var mount = new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = "/data" };
        _ = _guard.RunAsync(_engine, _session.Token);
        Run(new SwarmTask
        {
            Id = "t",
            ServiceAnnotations = new Annotations { Labels = { ["com.docker.stack.namespace"] = "shop" } },
            Spec = new TaskSpec
            {
                Container = new ContainerSpec { Mounts = { mount } },
                Restart = _policy,
                Project = new ProjectService(),
            },
            DesiredState = TaskState.Running,
        });
    }

    private void Adopt() => Run(new SwarmTask(_runner.Assigned) { Status = _runner.Status });

    private void Run(SwarmTask task)
    {
        var inputs = new FakeExecutor().Inputs;
        _runner = new TaskRunner(task, _container, inputs, _thread.Time, (_, _) => { }) { Guard = _guard.Starts };
        _runner.Start();
        Pass(1);
    }

    private void Pass(double seconds)
    {
        _thread.Settle();
        for (var i = 0; i < seconds * 2; i++)
        {
            _thread.Time.Advance(TimeSpan.FromSeconds(0.5));
            _thread.Settle();
        }
    }
}
