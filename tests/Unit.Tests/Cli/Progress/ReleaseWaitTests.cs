using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;
using ReleaseOutcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>The managers judge the services of a release, not the client.</summary>
public sealed class ReleaseWaitTests : IDisposable
{
    private readonly VirtualThread _thread = new();
    private readonly StringWriter _shown = new() { NewLine = "\n" };
    private readonly Release _release = new()
    {
        Number = 2,
        Stack = "shop",
        Services = { new ReleasedService { Name = "web", ServiceId = "web" } },
    };

    private readonly Service _service = new()
    {
        Id = "web",
        Spec = new ServiceSpec
        {
            Annotations = new Annotations { Name = "web" },
            Replicated = new ReplicatedService { Replicas = 1 },
            Task = new TaskSpec { Restart = new() { Condition = RestartPolicy.Types.RestartCondition.None } },
        },
    };

    private readonly SwarmTask _task = TaskOf("new");
    private readonly List<SwarmTask> _old = [];
    private bool _isGone;

    private ReleasedService Entry => _release.Services[0];

    public void Dispose() => _thread.Dispose();

    [Theory]
    [InlineData(TaskState.Running)]
    [InlineData(TaskState.Failed)]
    public async Task WhateverItsTasksDo_TheWaitEndsWithTheRelease(TaskState state)
    {
        _task.Status.State = state;
        var wait = Wait(WaitGoal.Converged);
        Advance(120);
        Assert.False(wait.IsCompleted);
        End(ReleaseOutcome.Succeeded);
        _thread.Finish(wait);
        Assert.Empty(await wait);
    }

    [Fact]
    public async Task DetachedWait_FailsIfTheNewTaskNeverTakesOver()
    {
        _old.Add(TaskOf("old"));
        _task.Status.State = TaskState.Starting;
        _task.Status.ClosedPorts = new ClosedPorts { Ports = { 3000 } };
        var wait = Wait(WaitGoal.Started);
        Advance(120);
        Assert.False(wait.IsCompleted);
        Entry.Reason = "a task was not ready";
        Advance(1);
        End(ReleaseOutcome.RolledBack);
        _thread.Finish(wait);
        Assert.Equal("the service was rolled back: a task was not ready", Assert.Single(await wait).Reason);
        Assert.StartsWith(
            "web: 0 of 1 tasks running, 1 old task still serves; routed port 3000 is closed",
            _shown.ToString(),
            StringComparison.Ordinal);
        Assert.Contains("rolling back: a task was not ready", _shown.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(TaskState.Running, UpdateStatus.Types.UpdateState.Updating, 1)]
    [InlineData(TaskState.Starting, UpdateStatus.Types.UpdateState.Updating, 0)]
    [InlineData(TaskState.Running, UpdateStatus.Types.UpdateState.RollbackStarted, 0)]
    [InlineData(TaskState.Running, UpdateStatus.Types.UpdateState.Paused, 0)]
    public void NewVersionThatServes_IsAnnouncedOnce_AndTheWaitGoesOn(
        TaskState task, UpdateStatus.Types.UpdateState update, int notices)
    {
        Entry.Change = ReleasedService.Types.Change.Updated;
        _service.UpdateStatus = new UpdateStatus { State = update };
        _service.Spec.Update = new UpdateConfig { Monitor = new() { Seconds = 30 } };
        _service.Spec.Routes.Add(new ServiceRoute { Host = "shop.test", TargetPort = 80 });
        _task.Status.State = task;
        _task.Status.Timestamp = Read()[0].Time;
        _release.StartedAt = Read()[0].Time;

        var wait = Wait(WaitGoal.Converged);
        Advance(10);

        const string Notice =
            "web is live: requests to https://shop.test go to the new version; watching it for 30s more";
        Assert.Equal(notices, _shown.ToString().Split('\n').Count(line => line == Notice));
        Assert.False(wait.IsCompleted);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void WaitForFailingRequests_NamesTheRollback_IfNoneWillFollow(bool hasVolume)
    {
        var mount = new Mount { Type = Mount.Types.Type.Volume, Source = "html", Readonly = !hasVolume };
        _service.Spec.Task.Container = new ContainerSpec { Mounts = { mount } };
        _service.Spec.Routes.Add(new ServiceRoute { Host = "shop.test", TargetPort = 80 });
        _service.SpecVersion = new() { Index = 1 };
        _service.RequestVerdict = new RequestVerdict { State = RequestVerdict.Types.State.Failing, Reason = "errors" };

        Assert.False(Wait(WaitGoal.Converged).IsCompleted);
        Advance(10);

        Assert.Contains("errors; waiting for a recovery", _shown.ToString());
        Assert.Equal(hasVolume, _shown.ToString().Contains("swarmctl stack rollback shop", StringComparison.Ordinal));
    }

    [Fact]
    public async Task DetachedWait_EndsWhileTheReleaseRuns()
    {
        var wait = Wait(WaitGoal.Started);
        _thread.Finish(wait);
        Assert.Empty(await wait);
    }

    [Fact]
    public async Task ServerThatHasExited_FailsAStrictWait_AlthoughTheReleaseHasSucceeded()
    {
        _task.Status.State = TaskState.Complete;
        var wait = Wait(WaitGoal.Running);
        End(ReleaseOutcome.Succeeded);
        _thread.Finish(wait);
        Assert.Equal("its task has exited with status 0", Assert.Single(await wait).Reason);
    }

    [Fact]
    public async Task StoppedServiceThatNobodyStarts_FailsAtOnce()
    {
        _service.Command = new ServiceCommand { Action = ServiceCommand.Types.Action.Stop };
        var wait = Wait(WaitGoal.Converged);
        _thread.Finish(wait);
        Assert.StartsWith("the service is stopped", Assert.Single(await wait).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "release 2 of stack shop was superseded: by release 3")]
    [InlineData(true, "release 2 of stack shop is gone: the stack was removed, or its history has dropped it")]
    public void SupersededOrRemovedRelease_EndsTheWait(bool isGone, string message)
    {
        var wait = Wait(WaitGoal.Converged);
        _isGone = isGone;
        _release.Reason = "by release 3";
        End(ReleaseOutcome.Superseded);
        Assert.Equal(message, Assert.Throws<CommandException>(() => _thread.Finish(wait)).Message);
    }

    private static SwarmTask TaskOf(string id) => new()
    {
        Id = id,
        Slot = 1,
        DesiredState = TaskState.Running,
        Status = new SwarmTaskStatus { State = TaskState.Running },
    };

    private void End(ReleaseOutcome outcome)
    {
        _release.Outcome = outcome;
        Entry.Outcome = outcome;
        Advance(1);
    }

    private Task<IReadOnlyList<ServiceFailure>> Wait(WaitGoal goal)
    {
        var wait = new StackWait((_, _) => Task.FromResult(Read()), new StackLines(_shown), _thread.Time)
        {
            Goals = new Dictionary<string, WaitGoal> { ["web"] = goal },
            EndsIfUnplaced = goal == WaitGoal.Started,
            Release = new ReleaseWatch(_release.Clone(), _ => Task.FromResult(_isGone ? null : _release.Clone()))
            {
                Live = new LiveNotice((_, _) => Task.FromResult<List<string>>(["https://shop.test"])),
            },
        };
        return wait.RunAsync(["web"], TestContext.Current.CancellationToken);
    }

    private IReadOnlyList<ServiceAssessment> Read() => [TestAssessments.Of(_service, [.. _old, _task], ["old"])];

    private void Advance(int seconds) => _thread.Advance(TimeSpan.FromSeconds(seconds));
}
