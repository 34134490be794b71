using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Unit.Agent.Restarting;

namespace SwarmOrleans.Tests.Unit.Agent;

public sealed class SavedLogTests : IDisposable
{
    private readonly VirtualThread _thread = new();
    private readonly string _root = Directory.CreateTempSubdirectory("saved").FullName;
    private readonly FakeContainer _container;

    public SavedLogTests()
    {
        _container = new FakeContainer(_thread.Time);
        Write("one");
        Write("two", LogStream.Stderr);
        Write("three");
    }

    private string LogDirectory => Path.Combine(_root, "logs");

    public void Dispose()
    {
        _thread.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public void LogOfAReplacedTask_OutlivesItsContainerAndTheAgent_ButNotTheTask()
    {
        var first = RunAndReplace();
        Assert.True(_container.IsRemoved);
        _thread.Finish(first.StopAsync());

        var runner = Run(new SwarmTask(first.Assigned) { Status = first.Status });
        _thread.Advance(TimeSpan.FromMinutes(10));

        Assert.Equal("one two three", Read(runner, new() { Follow = true }));
        Assert.Equal("two three", Read(runner, new() { Tail = -3 }));
        Assert.Equal("", Read(runner, new() { Tail = -1 }));
        Assert.Equal("three", Read(runner, new() { Tail = 2 }));
        Assert.Equal("two", Read(runner, new() { Streams = { LogStream.Stderr } }));
        Assert.Equal("two three", Read(runner, new() { Since = new Timestamp { Seconds = 1 } }));
        _thread.Finish(runner.RemoveAsync(CancellationToken.None, CancellationToken.None));
        Assert.Empty(Directory.GetFiles(LogDirectory));
    }

    [Fact]
    public void LogThatCannotBeSaved_DoesNotKeepTheContainer()
    {
        File.WriteAllText(LogDirectory, "");
        RunAndReplace();
        Assert.True(_container.IsRemoved);
    }

    [Theory]
    [InlineData(1, LogTail.MaxLines)]
    [InlineData(10_000, 105)]
    public void LongLog_KeepsItsEnd(int lineLength, int keptLines)
    {
        for (var line = 0; line < keptLines + 10; line++)
        {
            Write(new string('x', lineLength));
        }

        Write("last");
        var lines = Read(RunAndReplace(), new()).Split(' ');
        Assert.Equal((keptLines, "last"), (lines.Length, lines[^1]));
    }

    [Fact]
    public void OldestLogs_GoBeyondTheLimit_AndThoseOfUnknownTasksAtTheStart()
    {
        var logs = new SavedLogs(LogDirectory, _thread.Time, NullLogger.Instance) { MaxBytes = 8192 };
        string[] ids = ["a", "b", "t"];
        foreach (var id in ids)
        {
            _thread.Finish(logs.SaveAsync(id, _container, CancellationToken.None));
        }

        Assert.Equal(["b", "t"], Directory.GetFiles(LogDirectory).Select(Path.GetFileName).Order());
        Assert.True(Adopted().Has("t"));
        Assert.Single(Directory.GetFiles(LogDirectory));
    }

    private void Write(string text, LogStream stream = LogStream.Stdout) => _container.Log.Add(new LogMessage
    {
        Data = ByteString.CopyFromUtf8(text),
        Stream = stream,
        Timestamp = new Timestamp { Seconds = _container.Log.Count },
    });

    private SavedLogs Adopted()
    {
        var logs = new SavedLogs(LogDirectory, _thread.Time, NullLogger.Instance);
        logs.Adopt(new HashSet<string> { "t" });
        return logs;
    }

    private TaskRunner RunAndReplace()
    {
        var spec = new TaskSpec { Container = new(), Restart = new() { InPlace = true }, Project = new() };
        var runner = Run(new SwarmTask { Id = "t", Spec = spec, DesiredState = TaskState.Running });
        runner.Update(new SwarmTask(runner.Assigned) { DesiredState = TaskState.Shutdown });
        _thread.Advance(TimeSpan.FromSeconds(10));
        return runner;
    }

    private TaskRunner Run(SwarmTask task)
    {
        var inputs = new FakeExecutor().Inputs;
        var runner = new TaskRunner(task, _container, inputs, _thread.Time, (_, _) => { }) { SavedLogs = Adopted() };
        runner.Start();
        _thread.Advance(TimeSpan.FromSeconds(1));
        return runner;
    }

    private string Read(TaskRunner runner, LogSubscriptionOptions options)
    {
        var reading = runner.ReadLogsAsync(options, CancellationToken.None).ToListAsync().AsTask();
        _thread.Finish(reading);
        Assert.All(reading.Result, message => Assert.Equal("t", message.Context.TaskId));
        return string.Join(' ', reading.Result.Select(message => message.Data.ToStringUtf8()));
    }
}
