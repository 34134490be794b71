using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>Waiting for a service to converge.</summary>
public sealed class ProgressTests : IDisposable
{
    private readonly VirtualThread _thread = new();
    private readonly StringWriter _shown = new() { NewLine = "\n" };
    private readonly List<SwarmTask> _tasks = [];
    private readonly Service _service = new() { Id = "s", Spec = new ServiceSpec { Task = new(), Replicated = new ReplicatedService { Replicas = 2 } } };

    private int _made;

    public void Dispose() => _thread.Dispose();

    [Fact]
    public void Replicated_EndsWhenAllTasksRunAndStay()
    {
        var wait = Wait();
        Advance(1);
        Put(1, TaskState.Preparing);
        Put(2, TaskState.Running);
        Advance(1);
        Put(1, TaskState.Running);
        Advance(4);
        Assert.False(wait.IsCompleted);

        // One that fails while it is watched begins the time anew.
        Put(1, TaskState.Failed, error: "exit 1");
        Advance(1);
        Put(1, TaskState.Running);
        Advance(4);
        Assert.False(wait.IsCompleted);
        Advance(2);
        _thread.Finish(wait);
        Assert.Equal(
            "0 of 2 tasks running\n1 of 2 tasks running\nverifying that the tasks are stable\n1 of 2 tasks running\ntask 1: exit 1\n"
                + "verifying that the tasks are stable\n2 of 2 tasks running\nthe service has converged\n",
            _shown.ToString());
    }

    [Fact]
    public void TasksThatCannotStart_EndTheWait_AsInAStack()
    {
        var wait = Wait();
        for (var i = 0; i < 3; i++)
        {
            Assert.False(wait.IsCompleted);
            _tasks.Add(Of(1, TaskState.Rejected, "no such image", TaskState.Shutdown));
            Advance(1);
        }

        Assert.Equal("its tasks cannot start", Assert.Throws<CommandException>(() => _thread.Finish(wait)).Message);
    }

    [Fact]
    public void TasksThatAreToStop_DoNotCount()
    {
        Put(1, TaskState.Running);
        Put(2, TaskState.Running, desired: TaskState.Shutdown);
        var wait = Wait();
        Advance(10);
        Assert.False(wait.IsCompleted);
        _tasks.Add(Of(2, TaskState.Running));
        Advance(10);
        _thread.Finish(wait);
    }

    [Fact]
    public void Update_EndsWithItsState()
    {
        Put(1, TaskState.Running);
        Put(2, TaskState.Running);
        _service.UpdateStatus = new UpdateStatus { State = State.Updating };
        var wait = Wait();
        Assert.False(wait.IsCompleted);
        _service.UpdateStatus.State = State.Completed;
        Advance(1);
        _thread.Finish(wait);
        Assert.EndsWith("the update is complete\n", _shown.ToString(), StringComparison.Ordinal);

        _service.UpdateStatus = new UpdateStatus { State = State.Paused, Message = "task x failed" };
        Assert.Equal("the update is paused: task x failed", Assert.Throws<CommandException>(() => _thread.Finish(Wait())).Message);
    }

    [Fact]
    public void Job_EndsWithItsLastTask()
    {
        _service.Spec.ReplicatedJob = new ReplicatedJob { TotalCompletions = 2, MaxConcurrent = 1 };
        _service.JobStatus = new JobStatus { JobIteration = new ObjectVersion { Index = 1 } };
        Put(0, TaskState.Complete);
        Put(1, TaskState.Complete);
        var wait = Wait();
        Advance(1);
        Assert.False(wait.IsCompleted);
        _tasks.ForEach(t => t.JobIteration = new ObjectVersion { Index = 1 });
        Advance(1);
        _thread.Finish(wait);
        Assert.EndsWith("2 of 2 tasks completed\nthe job is complete\n", _shown.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Global_CountsNodes_AndNoReplicasAreThereAtOnce()
    {
        _service.Spec.Global = new GlobalService();
        _service.Spec.Update = new UpdateConfig { Monitor = new Duration { Seconds = 1 } };
        var wait = Wait();
        Advance(5);
        Assert.False(wait.IsCompleted);
        foreach (var node in new[] { "n1", "n2" })
        {
            var task = Of(0, TaskState.Running);
            task.NodeId = node;
            _tasks.Add(task);
        }

        Advance(2);
        _thread.Finish(wait);
        Assert.Contains("no task yet\n", _shown.ToString(), StringComparison.Ordinal);
        Assert.Contains("2 of 2 tasks running\n", _shown.ToString(), StringComparison.Ordinal);
        _service.Spec.Replicated = new ReplicatedService();
        _tasks.Clear();
        _thread.Finish(Wait());
    }

    [Fact]
    public void Terminal_IsWrittenOver_WithinItsWidth()
    {
        var time = new Microsoft.Extensions.Time.Testing.FakeTimeProvider();
        var screen = new LiveScreen(_shown, time);
        screen.TurnOn(new TerminalInfo(true, true, 50));
        var display = new TerminalDisplay(screen, "web");
        Put(1, TaskState.Preparing, error: "no such image: nowhere/none");
        display.Show(new(TestAssessments.Of(_service, _tasks)), "");
        time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(
            ["! web   2s  0 of 2 tasks running; no such image:", "            nowhere/none"], TestScreen.Of(_shown));
        Put(1, TaskState.Running);
        display.Show(new(TestAssessments.Of(_service, _tasks)), "a note");
        display.End("done");
        Assert.Equal(["✔ web   2s  1 of 2 tasks running; done"], TestScreen.Of(_shown));
    }

    private SwarmTask Of(ulong slot, TaskState state, string error = "", TaskState desired = TaskState.Running) =>
        new() { Id = $"{_made++}", Slot = slot, DesiredState = desired, Status = new() { State = state, Err = error } };

    private void Put(ulong slot, TaskState state, string error = "", TaskState desired = TaskState.Running)
    {
        _tasks.RemoveAll(t => t.Slot == slot);
        _tasks.Add(Of(slot, state, error, desired));
    }

    private Task Wait() => new ConvergenceWait(
        _ => Task.FromResult<ServiceAssessment?>(TestAssessments.Of(_service, _tasks)),
        new LineDisplay(_shown),
        _thread.Time).RunAsync(_service.Clone(), TestContext.Current.CancellationToken);

    private void Advance(int seconds) => _thread.Advance(TimeSpan.FromSeconds(seconds));
}
