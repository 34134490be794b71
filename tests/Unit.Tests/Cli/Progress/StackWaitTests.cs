using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>Waiting for the services of a stack: each until it has converged or failed.</summary>
public sealed class StackWaitTests : IDisposable
{
    private readonly VirtualThread _thread = new();
    private readonly StringWriter _shown = new() { NewLine = "\n" };
    private readonly Dictionary<string, (Service Service, List<SwarmTask> Tasks)> _services = new() { ["web"] = New("web"), ["db"] = New("db") };

    public void Dispose() => _thread.Dispose();

    [Fact]
    public async Task ServiceWhoseTasksCannotStart_Fails_TheOtherConverges()
    {
        var wait = Wait();
        Put("web", TaskState.Running);
        for (var i = 0; i < 3; i++)
        {
            Assert.False(wait.IsCompleted);
            Put("db", TaskState.Rejected, "no such image");
            Advance(1);
        }

        Advance(6);
        _thread.Finish(wait);
        var failure = Assert.Single(await wait);
        Assert.Equal(("db", "its tasks cannot start", "no such image"), (failure.Service, failure.Reason, failure.Task!.Status.Err));
        Assert.Contains("web: 1 of 1 tasks running; the service has converged\n", _shown.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task TaskThatIsNotRestarted_IsAFailure_AfterItsTime()
    {
        Put("web", TaskState.Running);
        Put("db", TaskState.Failed, "exit 1");
        GiveUp("db");
        var wait = Wait();
        Advance(2);
        Assert.False(wait.IsCompleted);
        Advance(4);
        _thread.Finish(wait);
        Assert.Equal("its tasks are not restarted", Assert.Single(await wait).Reason);
    }

    [Fact]
    public async Task RolledBackService_HasFailed_WithTheTaskOfTheNewSpec()
    {
        var (web, tasks) = _services["web"];
        web.SpecVersion = new ObjectVersion { Index = 7 };
        Put("web", TaskState.Failed, "exit 2");
        Put("db", TaskState.Running);
        var wait = Wait();
        Advance(1);
        web.SpecVersion = new ObjectVersion { Index = 3 };
        web.UpdateStatus = new UpdateStatus { State = State.RollbackCompleted, Message = "done" };
        tasks.Clear();
        Put("web", TaskState.Running);
        Advance(6);
        _thread.Finish(wait);
        var failure = Assert.Single(await wait);
        Assert.Equal(("web", "the service was rolled back: done", "exit 2"), (failure.Service, failure.Reason, failure.Task!.Status.Err));
    }

    [Fact]
    public async Task JobThatFailsLate_IsReportedWithItsTask_AndFailsItsDependant()
    {
        _services["db"].Service.Spec.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
        _services["web"].Service.DependencyWait = new DependencyWait { Service = "db" };
        Put("web", TaskState.Running);
        Put("db", TaskState.Running);
        var wait = Wait("db");
        Advance(60);
        Assert.False(wait.IsCompleted);
        _services["db"].Tasks[0].Status.State = TaskState.Failed;
        Advance(6);
        _thread.Finish(wait);
        Assert.Equal([("db", "db.0"), ("web", null)], (await wait).Select(f => (f.Service, f.Task?.Id)));
    }

    [Fact]
    public async Task ServiceThatRunsOnce_IsJudgedByItsLatestRun()
    {
        _services["db"].Service.Spec.Task.Restart = _services["web"].Service.Spec.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.OnFailure };
        Put("web", TaskState.Failed);
        Put("web", TaskState.Complete);
        Put("db", TaskState.Complete);
        Put("db", TaskState.Failed);
        GiveUp("db");
        var wait = Wait();
        Advance(17);
        _thread.Finish(wait);
        Assert.Equal("db", Assert.Single(await wait).Service);
        Assert.Contains("web: 1 of 1 tasks completed", _shown.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void OldTaskOfASpecThatCameBack_DoesNotFailASlowRollout()
    {
        var (web, tasks) = _services["web"];
        var watch = new ServiceWatch(_thread.Time, WaitGoal.Converged, isUnchanged: false, TimeSpan.Zero);
        Put("web", TaskState.Shutdown);
        Put("web", TaskState.Running);
        web.SpecVersion = new ObjectVersion { Index = 9 };
        var state = TestAssessments.Of(web, tasks, outdated: [tasks[1].Id]);
        watch.Observe(state, []);
        Advance(60);
        Assert.Equal(Outcome.None, watch.Observe(state, []).Outcome);
    }

    private static (Service, List<SwarmTask>) New(string name) => (
        new Service { Id = name, Spec = new ServiceSpec { Annotations = new Annotations { Name = name }, Task = new TaskSpec(), Replicated = new ReplicatedService { Replicas = 1 } } }, []);

    // As the reconciler leaves a slot that has used up its attempts.
    private void GiveUp(string service)
    {
        var (owner, tasks) = _services[service];
        owner.Spec.Task.Restart = new() { Condition = RestartPolicy.Types.RestartCondition.OnFailure, MaxAttempts = 1 };
        foreach (var task in tasks)
        {
            task.DesiredState = TaskState.Shutdown;
        }
    }

    private void Put(string service, TaskState state, string error = "")
    {
        var (owner, tasks) = _services[service];
        tasks.Add(new SwarmTask
        {
            Id = $"{service}.{tasks.Count}",
            Slot = 1,
            Meta = new Meta { CreatedAt = new() { Seconds = tasks.Count } },
            SpecVersion = owner.SpecVersion,
            DesiredState = TaskState.Running,
            Status = new SwarmTaskStatus { State = state, Err = error },
        });
    }

    private Task<IReadOnlyList<ServiceFailure>> Wait(params string[] jobs) => new StackWait(
        (ids, _) => Task.FromResult<IReadOnlyList<ServiceAssessment>>(
            [.. ids.Select(id => TestAssessments.Of(_services[id].Service, _services[id].Tasks))]),
        new StackLines(_shown),
        _thread.Time)
    { Jobs = [.. jobs] }.RunAsync(_services.Keys, TestContext.Current.CancellationToken);

    private void Advance(int seconds) => _thread.Advance(TimeSpan.FromSeconds(seconds));
}
