using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class LogCommandTests : CommandLineTest
{
    [Fact]
    public async Task ServiceLogs_ShowWhoWroteWhat_OnItsOwnStream()
    {
        var service = await World.CreateServiceAsync();
        await World.CreateAsync(
            ControlWorld.TaskOf(service, "t1", TaskState.Running, nodeId: "n1"),
            new Node { Id = "n1", Spec = new NodeSpec { Annotations = new Annotations() }, Description = new NodeDescription { Hostname = "worker" } });
        Logs.Say("t1", LogStream.Stdout, "hello\n");
        Logs.Say("t1", LogStream.Stderr, "trouble\n");
        Logs.Say("gone", LogStream.Stdout, "no end");
        Assert.Equal("web.1@worker❯ hello\ngone@worker❯ no end", await DoAsync("service", "logs", "web"));
        Assert.Equal("web.1@worker❯ trouble\n", LastError);
        var selector = new LogSelector { ServiceIds = { service.Id } };
        var options = new LogSubscriptionOptions { AcceptsWarnings = true };
        Assert.Equal(new SubscribeLogsRequest { Selector = selector, Options = options }, Logs.Request);
    }

    [Fact]
    public async Task ServiceLogs_AreMergedByTime_AndNameOldTasksByTheirIds()
    {
        var service = await World.CreateServiceAsync();
        await World.CreateAsync(
            ControlWorld.TaskOf(service, "t1", TaskState.Shutdown, TaskState.Shutdown, nodeId: "n1"),
            ControlWorld.TaskOf(service, "t2", TaskState.Running, nodeId: "n1"));
        Logs.Say("t2", LogStream.Stdout, "new\n", second: 2);
        Logs.Say("t1", LogStream.Stdout, "old\n");
        Assert.Equal("web.1.t1@n1❯ old\nweb.1@n1❯ new", await DoAsync("service", "logs", "web"));
        Assert.Equal("web.1@n1❯ new\nweb.1@n1❯ old", await DoAsync("service", "logs", "web", "--no-merge"));
    }

    [Fact]
    public async Task TaskLogs_PassTheirOptionsOn()
    {
        await World.CreateAsync(ControlWorld.TaskOf(await World.CreateServiceAsync(), "t1", TaskState.Running, nodeId: "n1"));
        Logs.Say("t1", LogStream.Stdout, "hello\n");
        Assert.Equal(
            "t1@n1❯ 2030-01-01T00:00:01.0000000Z a=b hello",
            await DoAsync("-n", "task", "logs", "t1", "--follow", "--tail", "10", "--since", "2030-01-01T00:00:00Z", "--timestamps", "--details"));
        var options = new LogSubscriptionOptions { Follow = true, Tail = -11, Since = new Timestamp { Seconds = 1893456000 } };
        var selector = new LogSelector { TaskIds = { "t1" } };
        Assert.Equal(new SubscribeLogsRequest { Selector = selector, Options = options, Saved = new() }, Logs.Request);
        await FailsAsync("--tail: \"some\" must be", "task", "logs", "t1", "--tail", "some");
        await FailsAsync("--since: \"soon\" is not a duration", "task", "logs", "t1", "--since", "soon");
        await FailsAsync("--since: \"2030-99\" must be", "task", "logs", "t1", "--since", "2030-99");
        Logs.Failure = "warning: incomplete log stream";
        await FailsAsync("warning: incomplete log stream", "task", "logs", "t1");
    }
}

/// <summary>Logs that a test makes up.</summary>
public sealed class TestLogs : Logs.LogsBase
{
    private readonly SubscribeLogsMessage _messages = new();

    public SubscribeLogsRequest? Request { get; private set; }

    /// <summary>What the stream ends with; null for a good end.</summary>
    public string? Failure { get; set; }

    public void Say(string task, LogStream stream, string text, int second = 1) => _messages.Messages.Add(new LogMessage
    {
        Context = new LogContext { TaskId = task, NodeId = "n1" },
        Stream = stream,
        Timestamp = new Timestamp { Seconds = 1893456000 + second },
        Data = ByteString.CopyFromUtf8(text),
        Attrs = { new LogAttr { Key = "a", Value = "b" } },
    });

    public override async Task SubscribeLogs(SubscribeLogsRequest request, IServerStreamWriter<SubscribeLogsMessage> responseStream, ServerCallContext context)
    {
        Request = request;
        await responseStream.WriteAsync(_messages);
        if (Failure is not null)
        {
            throw new RpcException(new Status(StatusCode.Unknown, Failure));
        }
    }
}
