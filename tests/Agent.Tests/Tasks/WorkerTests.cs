using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Tasks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Agent;

public sealed class WorkerTests : IDisposable
{
    private readonly VirtualThread _thread = new();
    private readonly FakeExecutor _executor = new();
    private readonly string _directory = Directory.CreateTempSubdirectory("worker").FullName;
    private readonly StatusReporter _reporter = new();
    private readonly TaskDatabase _database;
    private readonly Worker _worker;

    public WorkerTests()
    {
        _database = new TaskDatabase(Path.Combine(_directory, "tasks.db"));
        _worker = NewWorker();
    }

    public void Dispose()
    {
        _database.Dispose();
        _thread.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    [Covers("TestWorkerAssign")]
    public void CompleteMessage_RemovesTasksThatItLacks()
    {
        Apply(Assignments.Complete(Assignments.Task("a"), Assignments.Task("b")));
        _executor.Calls.Clear();
        Apply(Assignments.Complete(Assignments.Task("b"), Assignments.Task("c")));
        Assert.Equal(["a wait cancelled", "a shutdown", "a remove"], CallsOf("a"));
        Assert.Empty(CallsOf("b"));
        Assert.Equal(["c prepare", "c start", "c wait"], CallsOf("c"));
        Assert.Equal(["b", "c"], Saved().Select(t => t.Id));
    }

    [Fact]
    [Covers("TestWorkerUpdate")]
    public void IncrementalMessage_ChangesItsOwnTasksOnly()
    {
        Apply(Assignments.Complete(Assignments.Task("a"), Assignments.Task("b")));
        _executor.Calls.Clear();
        Apply(Assignments.Changed(Assignments.Task("c")));
        Assert.Equal(["c prepare", "c start", "c wait"], _executor.Calls);
        Apply(Assignments.Removed(Assignments.Task("a"), Assignments.Task("unknown")));
        Assert.Equal(["a wait cancelled", "a shutdown", "a remove"], CallsOf("a"));
        Assert.Equal(["b", "c"], Saved().Select(t => t.Id));
    }

    [Fact]
    public void TaskThatARestoredClusterLacks_KeepsItsVolumes_UnlikeOneThatIsRemoved()
    {
        var forgotten = new SwarmTask(Assignments.Task("forgotten")) { ServiceId = "db" };
        var reaped = new SwarmTask(forgotten) { Id = "reaped" };
        var removed = new SwarmTask(forgotten) { Id = "removed", DesiredState = TaskState.Remove };
        Apply(Assignments.Complete(forgotten, reaped, removed));

        Apply(Assignments.Removed(reaped));
        Apply(Assignments.Complete());

        Assert.Equal(["forgotten"], _executor.KeptVolumes);
        Assert.Empty(Saved());
    }

    [Fact]
    public void AdoptedTask_ReportsItsNestedVolumes_WithANewMessage_SoThatManagersStoreThem()
    {
        _executor.NestedVolumes = ["/db/data"];

        Apply(Assignments.Complete(Assignments.Task("a", state: TaskState.Running)));

        var status = Assert.Single(Saved()).Status;
        Assert.Equal(["/db/data"], status.NestedVolumes);
        Assert.EndsWith("a volume below a mount", status.Message);
    }

    [Fact]
    public void KnownTask_KeepsItsOwnState_AnUnknownOneBeginsWithTheManagers()
    {
        Apply(Assignments.Complete(Assignments.Task("a"), Assignments.Task("b", state: TaskState.Running)));
        Apply(Assignments.Complete(Assignments.Task("a"), Assignments.Task("b")));
        Assert.Equal(["a prepare", "a start", "a wait"], CallsOf("a"));
        Assert.Equal(["b wait"], CallsOf("b"));
    }

    [Fact]
    public void EveryReportedState_IsSavedBefore()
    {
        _executor.Lasting.Add("start");
        Apply(Assignments.Complete(Assignments.Task("a")));
        Assert.Equal(TaskState.Starting, Assert.Single(Saved()).Status.State);
        _executor.Finish("a start");
        _thread.Settle();
        Assert.Equal(TaskState.Running, Assert.Single(Saved()).Status.State);
    }

    [Fact]
    public void Adopt_TasksOfTheDatabase_ContinueFromTheirSavedState()
    {
        _database.Save([Assignments.Task("new"), Assignments.Task("half"), Assignments.Task("runs"), Assignments.Task("over")]);
        _database.SaveStatus("half", new SwarmTaskStatus { State = TaskState.Preparing });
        _database.SaveStatus("runs", new SwarmTaskStatus { State = TaskState.Running });
        _database.SaveStatus("over", new SwarmTaskStatus { State = TaskState.Complete });
        _worker.Adopt();
        _thread.Settle();
        Assert.Equal(["new prepare", "new start", "new wait"], CallsOf("new"));
        Assert.Equal(["half prepare", "half start", "half wait"], CallsOf("half"));
        Assert.Equal(["runs wait"], CallsOf("runs"));
        Assert.Empty(CallsOf("over"));
        Apply(Assignments.Complete(Assignments.Task("runs")));
        Assert.Equal(["runs wait"], CallsOf("runs"));
        Assert.Equal(["over shutdown", "over remove"], CallsOf("over"));
    }

    [Theory]
    [InlineData(TaskState.Running)]
    [InlineData(TaskState.Complete)]
    public void AdoptedTask_StartsOnlyWithTheFirstSession(TaskState desired)
    {
        var session = new TaskCompletionSource();
        _database.Save([Assignments.Task("a", desired)]);
        _worker.Adopt(session.Task);
        _thread.Settle();
        Assert.Empty(_executor.Calls);
        session.SetResult();
        _thread.Settle();
        Assert.Equal(["a prepare", "a start", "a wait"], _executor.Calls);
    }

    [Theory]
    [InlineData(TaskState.Ready)]
    [InlineData(TaskState.Running)]
    [InlineData(TaskState.Complete)]
    public void Templates_AreExpanded_AndADefaultHostNameFitsItsLimit(TaskState desired)
    {
        var name = new string('a', 52);
        var task = Assignments.Task("a", desired);
        task.NodeId = "0123456789abcdefghijklmno";
        task.Spec.Project = new ProjectService { HasDefaultHostname = true };
        task.Spec.Container.Hostname = name + "-{{.Task.Slot}}";
        Apply(Assignments.Complete(task));
        Assert.Equal($"{name}-0123456789", _executor.LastTask?.Spec.Container.Hostname);
    }

    [Fact]
    public void StoppedWorker_LeavesItsTasks_AndTheNextOneTakesThemUp()
    {
        Apply(Assignments.Complete(Assignments.Task("a")));
        _thread.Finish(_worker.StopAsync(stopTasks: false, CancellationToken.None));
        NewWorker().Adopt();
        _thread.Settle();
        Assert.Equal(["a prepare", "a start", "a wait", "a wait cancelled", "a wait"], _executor.Calls);
    }

    [Fact]
    public void StoppedWorker_AskedTo_StopsItsTasks()
    {
        Apply(Assignments.Complete(Assignments.Task("a")));
        _thread.Finish(_worker.StopAsync(stopTasks: true, CancellationToken.None));
        Assert.Equal(["a wait cancelled", "a shutdown", "a remove"], _executor.Calls.Skip(3));
    }

    [Fact]
    [Covers("TestWorkerWait")]
    public void Stop_WaitsForRemovalsUnderWay()
    {
        _executor.Lasting.Add("shutdown");
        Apply(Assignments.Complete(Assignments.Task("a")));
        Apply(Assignments.Complete());
        var stopped = _worker.StopAsync(stopTasks: false, CancellationToken.None);
        _thread.Settle();
        Assert.False(stopped.IsCompleted);
        _executor.Finish("a shutdown");
        _thread.Finish(stopped);
        Assert.Equal("a remove", _executor.Calls[^1]);
    }

    [Fact]
    public void TaskWhoseRuntimeDoesNotAnswer_IsNotForgotten_ItIsRemovedWhenItDoes()
    {
        Apply(Assignments.Complete(Assignments.Task("a")));
        _executor.FailNext("shutdown", new TaskException("no answer", isTemporary: true));
        _executor.FailNext("remove", new TaskException("no answer", isTemporary: true));
        Apply(Assignments.Complete());
        Assert.Equal((TaskState.Shutdown, "a"), (Assert.Single(Saved()).DesiredState, Saved().Single().Id));
        _thread.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(["a shutdown", "a shutdown", "a remove", "a shutdown", "a remove"], _executor.Calls.TakeLast(5));
        Assert.Empty(Saved());
    }

    [Fact]
    public void TaskThatWasToGoBefore_IsKnownUntilItIsGone()
    {
        Apply(Assignments.Complete(Assignments.Task("a")));
        Apply(Assignments.Complete(Assignments.Task("a", desired: TaskState.Remove)));
        _executor.FailNext("remove", new TaskException("no answer", isTemporary: true));
        Apply(Assignments.Complete());
        Assert.Equal(TaskState.Remove, Assert.Single(Saved()).DesiredState);
        _thread.Advance(TimeSpan.FromSeconds(3));
        Assert.Empty(Saved());
    }

    [Fact]
    public void TaskThatCouldNotBeRemoved_IsByTheNextAgent()
    {
        Apply(Assignments.Complete(Assignments.Task("a")));
        _executor.FailNext("remove", new TaskException("no answer", isTemporary: true));
        Apply(Assignments.Complete());
        _thread.Finish(_worker.StopAsync(stopTasks: false, CancellationToken.None));
        _executor.Calls.Clear();
        var next = NewWorker();
        next.Adopt();
        _thread.Settle();
        Assert.Equal(["a shutdown"], _executor.Calls);
        next.Apply(Assignments.Complete());
        _thread.Settle();
        Assert.Equal("a remove", _executor.Calls[^1]);
        Assert.Empty(Saved());
    }

    [Fact]
    public void TaskThatComesBackWhileItIsRemoved_BeginsWhenItIsGone()
    {
        _executor.Lasting.Add("remove");
        Apply(Assignments.Complete(Assignments.Task("a")));
        Apply(Assignments.Complete());
        Apply(Assignments.Complete(Assignments.Task("a")));
        Assert.Equal("a remove", _executor.Calls[^1]);
        _executor.Finish("a remove");
        _thread.Settle();
        Assert.Equal(["a prepare", "a start", "a wait"], _executor.Calls.TakeLast(3));
        Assert.Single(Saved());
    }

    [Fact]
    public void NodeThatLeaves_IsToldOfTasksThatMayStillRun()
    {
        _database.Save([Assignments.Task("a", state: TaskState.Running)]);
        for (var attempt = 0; attempt < 9; attempt++)
        {
            _executor.FailNext("shutdown", new TaskException("no answer", isTemporary: true));
        }

        var left = LeftTasks.RemoveAsync(_executor, _database, "", _thread.Time, CancellationToken.None);
        _thread.Advance(TimeSpan.FromSeconds(11));
        Assert.True(left.IsCompleted);
        Assert.Equal("tasks of this node may still run: no answer", Assert.IsType<TaskException>(left.Exception?.InnerException).Message);
    }

    [Fact]
    public void LeftTasks_KeepTheirVolumes_AndNoneStarts()
    {
        _database.Save([Assignments.Task("db", state: TaskState.Running), Assignments.Task("new")]);

        _thread.Finish(LeftTasks.RemoveAsync(_executor, _database, "", _thread.Time, CancellationToken.None));

        Assert.Equal(["db", "new"], _executor.KeptVolumes.Distinct().Order());
        Assert.DoesNotContain(_executor.Calls, call => call.StartsWith("start", StringComparison.Ordinal));
    }

    [Fact]
    public void ReportAll_ReportsEveryTaskOnce_AsItStands()
    {
        _executor.Lasting.Add("start");
        Apply(Assignments.Complete(Assignments.Task("a"), Assignments.Task("b", desired: TaskState.Ready)));
        var manager = new FakeManager("m1", _thread.Time);
        _ = _reporter.RunAsync("s1", manager, CancellationToken.None);
        _thread.Settle();
        manager.Reports.Clear();
        _worker.ReportAll();
        _thread.Settle();
        Assert.Equal(
            [("a", TaskState.Starting), ("b", TaskState.Ready)],
            Assert.Single(manager.Reports).Updates.Select(u => (u.TaskId, u.Status.State)).Order());
    }

    private Worker NewWorker() => new(_executor, _database, _executor.Inputs, _thread.Time, _reporter);

    private void Apply(AssignmentsMessage message)
    {
        _worker.Apply(message);
        _thread.Settle();
    }

    private IEnumerable<SwarmTask> Saved() => _database.Load().OrderBy(t => t.Id, StringComparer.Ordinal);

    private IEnumerable<string> CallsOf(string task) => _executor.Calls.Where(c => c.StartsWith($"{task} ", StringComparison.Ordinal));
}
