using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Tests.Unit.Agent.Restarting;

public sealed class SuspensionTests : IDisposable
{
    private readonly SupervisedWorld _world = new();

    public static TheoryData<bool> Policies { get; } = [false, true];

    public static MatrixTheoryData<bool, bool, bool> Restarts { get; } =
        new([false, true], [false, true], [false, true]);

    private FakeContainer Container => _world.Container;

    private ContainerLifecycle? Lifecycle => _world.Status.Container.Lifecycle;

    public void Dispose() => _world.Dispose();

    [Theory]
    [Covers("VOL-6")]
    [MemberData(nameof(Policies))]
    public void Backup_StopsAndStartsTheSameContainer_WhoseLaterCrashStillCounts(bool inPlace)
    {
        _world.Start(inPlace);
        for (var starts = 2; starts <= 3; starts++)
        {
            Suspend(true);
            MustBeSuspended();
            Suspend(false);
            MustRun(starts);
        }

        Assert.Equal([RunState.Running, RunState.Running], Container.Drains);
        Assert.Equal(inPlace, Lifecycle is not null);
        _world.Exit(1);
        Assert.Equal(inPlace ? TaskState.Running : TaskState.Failed, _world.Status.State);
        Assert.Equal(inPlace ? 4 : 3, Container.Starts);
    }

    [Theory]
    [MemberData(nameof(Restarts))]
    public void RestartedAgent_Continues(bool inPlace, bool isStopping, bool backupEnds)
    {
        _world.Start(inPlace);
        Container.IgnoresStops = isStopping;
        Suspend(true);
        Assert.Equal(isStopping, Lifecycle?.Phase != Phase.Stopped);

        _world.RestartAgent(task =>
        {
            Container.IgnoresStops = false;
            task.IsSuspended = !backupEnds;
            if (isStopping)
            {
                Container.Exit(137, ContainerExit.Types.Cause.EngineClient);
            }
        });

        if (!backupEnds)
        {
            MustBeSuspended();
            Suspend(false);
        }

        MustRun(starts: 2);
    }

    [Theory]
    [MemberData(nameof(Policies))]
    public void RestartedAgent_StopsAContainerThatStillRuns(bool inPlace)
    {
        _world.Start(inPlace);
        Container.IgnoresStops = true;
        Suspend(true);

        _world.RestartAgent(_ => Container.IgnoresStops = false);

        MustBeSuspended();
    }

    [Theory]
    [MemberData(nameof(Policies))]
    public void ResumedContainer_IsNotReady_UntilItIsHealthy(bool inPlace)
    {
        ResumeWithHealthCheck(inPlace);
        Assert.Equal((RunState.Running, Phase.Starting), (Container.Now.State, Lifecycle?.Phase));

        _world.RestartAgent();
        Assert.Equal((RunState.Running, Phase.Starting), (Container.Now.State, Lifecycle?.Phase));

        BecomeHealthy();
        MustRun(starts: 2);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void ResumedContainer_ThatCrashesOrTurnsUnhealthy_EndsATaskThatIsReplaced(bool crashes)
    {
        ResumeWithHealthCheck(inPlace: false);

        Container.Set(Container.Now with { Health = crashes ? HealthState.Unknown : HealthState.Unhealthy });
        if (crashes)
        {
            Container.Exit(1);
        }

        _world.Pass(30);

        Assert.Equal((TaskState.Failed, 2), (_world.Status.State, Container.Starts));
    }

    [Theory]
    [MemberData(nameof(Policies))]
    public void SuspendedTask_CanBeShutDown(bool inPlace)
    {
        _world.Start(inPlace);
        Suspend(true);

        _world.Assign(task => (task.DesiredState, task.IsSuspended) = (TaskState.Shutdown, false));

        Assert.Equal((TaskState.Shutdown, 1), (_world.Status.State, Container.Starts));
    }

    [Fact]
    public void RefusedStart_EndsATaskThatIsReplaced()
    {
        _world.Start(inPlace: false);
        Suspend(true);
        Container.Refusal = "port is in use";

        Suspend(false);

        Assert.Equal((TaskState.Failed, "port is in use"), (_world.Status.State, _world.Status.Err));
    }

    [Theory]
    [InlineData(Action.Start, Phase.Running, 2)]
    [InlineData(Action.Restart, Phase.Running, 2)]
    [InlineData(Action.Stop, Phase.Stopped, 1)]
    public void Command_WaitsForTheEndOfTheBackup(Action action, Phase phase, int starts)
    {
        _world.Start(inPlace: true);
        Suspend(true);
        _world.Assign(task => task.Command = new ServiceCommand { Action = action, Sequence = 1 });
        MustBeSuspended();

        Suspend(false);

        Assert.Equal((phase, starts, 1ul), (Lifecycle!.Phase, Container.Starts, Lifecycle.CommandSequence));
        Assert.False(Lifecycle.IsSuspended);
    }

    [Fact]
    public void StoppedContainer_StaysStopped()
    {
        _world.Start(inPlace: true);
        _world.Assign(task => task.Command = new ServiceCommand { Action = Action.Stop, Sequence = 1 });

        Suspend(true);
        Suspend(false);

        Assert.Equal((Phase.Stopped, 1), (Lifecycle!.Phase, Container.Starts));
    }

    private void Suspend(bool isSuspended) => _world.Assign(task => task.IsSuspended = isSuspended);

    private void ResumeWithHealthCheck(bool inPlace)
    {
        Container.HasHealthCheck = true;
        Container.Set(Container.Now with { HealthPoll = TimeSpan.FromSeconds(1) });
        _world.Start(inPlace);
        BecomeHealthy();
        Suspend(true);
        Suspend(false);
    }

    private void BecomeHealthy()
    {
        Container.Set(Container.Now with { Health = HealthState.Healthy });
        _world.Pass(30);
    }

    private void MustBeSuspended()
    {
        Assert.Equal((TaskState.Running, RunState.Exited), (_world.Status.State, Container.Now.State));
        Assert.Equal((Phase.Stopped, "stopped for a backup of its volume"), (Lifecycle?.Phase, _world.Status.Err));
    }

    private void MustRun(int starts)
    {
        Assert.Equal((TaskState.Running, ""), (_world.Status.State, _world.Status.Err));
        Assert.Equal((RunState.Running, starts), (Container.Now.State, Container.Starts));
        Assert.True(Lifecycle is null or { Phase: Phase.Running, IsSuspended: false, Failures: 0 }, $"{Lifecycle}");
        Assert.False(Container.IsWithdrawn || Container.IsRemoved);
    }
}
