using System.Runtime.CompilerServices;
using Grpc.Core;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.TaskLogs;
using SwarmOrleans.Agent.Tasks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Agent;

public sealed class LogPublisherTests : IDisposable
{
    private readonly VirtualThread _thread = new();
    private readonly FakeExecutor _executor = new();
    private readonly string _directory = Directory.CreateTempSubdirectory("agent").FullName;
    private readonly CancellationTokenSource _session = new();
    private readonly TaskDatabase _database;
    private readonly Worker _worker;
    private readonly FakeLogs _logs = new();

    public LogPublisherTests()
    {
        _database = new TaskDatabase(Path.Combine(_directory, "tasks.db"));
        _worker = new Worker(_executor, _database, _executor.Inputs, _thread.Time, new StatusReporter());
    }

    public void Dispose()
    {
        _session.Cancel();
        _thread.Settle();
        _ = _worker.StopAsync(stopTasks: false, CancellationToken.None);
        _thread.Settle();
        _session.Dispose();
        _database.Dispose();
        _thread.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public void Subscription_SendsTheSelectedTasksLogs_AndThenSaysThatItIsDone()
    {
        _executor.Logs["a"] = ["a1", "a2"];
        _executor.Logs["b"] = ["b1"];
        Run(Assignments.Task("a"), Assignments.Task("b"));
        _logs.Say(new SubscriptionMessage { Id = "1", Selector = new LogSelector { TaskIds = { "a", "gone" } }, Options = new LogSubscriptionOptions() });
        _thread.Settle();
        Assert.Equal(["a a1", "a a2"], _logs.Lines("1"));
        Assert.True(_logs.Sent[^1].Close);

        // Agents are not to trust that all is there.
        _logs.Say(new SubscriptionMessage { Id = "2" });
        _thread.Settle();
        Assert.Equal(("2", true), (_logs.Sent[^1].SubscriptionId, _logs.Sent[^1].Close));
    }

    [Fact]
    public void Followed_TasksThatComeLaterAreSentToo_UntilItIsClosed()
    {
        _executor.Logs["a"] = ["a1"];
        _executor.Logs["b"] = ["b1"];
        Run(Assignments.Task("a"));
        var node = Assignments.Task("a").NodeId;
        _logs.Say(new SubscriptionMessage { Id = "1", Selector = new LogSelector { NodeIds = { node } }, Options = new LogSubscriptionOptions { Follow = true } });
        _thread.Settle();
        _worker.Apply(Assignments.Changed(Assignments.Task("b")));
        _thread.Settle();
        Assert.Equal(["a a1", "b b1"], _logs.Lines("1"));
        Assert.Equal(1, _logs.Publishing);
        _logs.Say(new SubscriptionMessage { Id = "1", Close = true });
        _thread.Settle();
        Assert.Equal(0, _logs.Publishing);
    }

    [Fact]
    public void NoFasterThanTenMegabytesASecond()
    {
        _executor.Logs["a"] = [.. Enumerable.Repeat(new string('x', 1 << 20), 40)];
        Run(Assignments.Task("a"));
        _logs.Say(new SubscriptionMessage { Id = "1", Selector = new LogSelector { TaskIds = { "a" } } });
        _thread.Advance(TimeSpan.FromSeconds(1));
        Assert.InRange(_logs.Lines("1").Count(), 15, 22);
        _thread.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(40, _logs.Lines("1").Count());
    }

    [Fact]
    public void LogStreamThatEnds_EndsTheSession()
    {
        _logs.Refusal = new RpcException(new Status(StatusCode.Unavailable, "connection lost"));
        var running = new LogPublisher(_worker, _thread.Time).RunAsync(_logs, _session.Token);
        _thread.Settle();
        Assert.IsType<RpcException>(running.Exception?.InnerException);
    }

    private void Run(params SwarmTask[] tasks)
    {
        _worker.Apply(Assignments.Complete(tasks));
        _ = new LogPublisher(_worker, _thread.Time).RunAsync(_logs, _session.Token);
        _thread.Settle();
    }

    private sealed class FakeLogs : ILogClient
    {
        private readonly Queue<SubscriptionMessage> _said = new();
        private TaskCompletionSource _changed = new();

        public RpcException? Refusal { get; set; }

        public List<PublishLogsMessage> Sent { get; } = [];

        public int Publishing { get; private set; }

        public IEnumerable<string> Lines(string id) =>
            Sent.Where(m => m.SubscriptionId == id).SelectMany(m => m.Messages).Select(m => $"{m.Context.TaskId} {m.Data.ToStringUtf8()}");

        public void Say(SubscriptionMessage message)
        {
            _said.Enqueue(message);
            _changed.TrySetResult();
        }

        public async IAsyncEnumerable<SubscriptionMessage> ListenAsync([EnumeratorCancellation] CancellationToken cancellationToken)
        {
            while (true)
            {
                if (Refusal is not null)
                {
                    throw Refusal;
                }

                while (_said.TryDequeue(out var message))
                {
                    yield return message;
                }

                _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                await _changed.Task.OrCancelledAsync(cancellationToken);
            }
        }

        public async Task PublishAsync(IAsyncEnumerable<PublishLogsMessage> messages, CancellationToken cancellationToken)
        {
            Publishing++;
            try
            {
                await foreach (var message in messages.WithCancellation(cancellationToken))
                {
                    Sent.Add(message);
                }
            }
            finally
            {
                Publishing--;
            }
        }
    }
}
