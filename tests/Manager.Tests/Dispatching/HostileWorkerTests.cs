using System.Collections.Concurrent;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Net.Client;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.ClusterVolumes;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Silo.Networking;
using SwarmOrleans.Silo.Scheduling;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Silo;

/// <summary>A worker that means harm, at a manager's real remote API.</summary>
public sealed class HostileWorkerTests : IAsyncDisposable
{
    private const int RequestsOfEachKind = 80;
    private const int MaxAttempts = 5;
    private const long StreamClosed = 5;

    private static readonly StatusCode[] Proper =
    [
        StatusCode.OK, StatusCode.InvalidArgument, StatusCode.NotFound, StatusCode.AlreadyExists, StatusCode.PermissionDenied, StatusCode.FailedPrecondition,
        StatusCode.ResourceExhausted, StatusCode.Aborted, StatusCode.Unimplemented, StatusCode.Unavailable, StatusCode.DeadlineExceeded, StatusCode.Cancelled,
    ];

    private readonly RemoteApi _api = new();
    private readonly CancellationTokenSource _life = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);

    private TestStore Test => _api.Test;

    public async ValueTask DisposeAsync()
    {
        await _life.CancelAsync();
        await _api.DisposeAsync();
        _life.Dispose();
    }

    [Fact]
    public async Task WhateverAWorkerSends_IsAnsweredProperly_AndTheManagerGoesOn()
    {
        await _api.StartAsync(_life.Token);
        await Test.CreateAsync(
            new Network { Id = "net", Spec = new NetworkSpec { Annotations = new Annotations { Name = "web" }, Attachable = true } },
            TaskOf("t1", "n1", TaskState.Assigned),
            TaskOf("t2", "n2", TaskState.Running));
        var worker = _api.Connect("n1", NodeRole.Worker);
        var loops = Loops().Select(l => l.RunAsync(1, _life.Token)).Append(_api.Dispatcher.RunAsync(_life.Token)).ToList();
        using var session = new Dispatcher.DispatcherClient(worker).Session(
            new SessionRequest { Description = new NodeDescription { Hostname = "n1" } }, cancellationToken: _life.Token);
        Assert.True(await session.ResponseStream.MoveNext(_life.Token));
        var id = session.ResponseStream.Current.SessionId;
        string[] known = [id, id, id, id, "n1", "n2", "m1", "t1", "t2", "s1", "net", "web", "10.0.0.5", "cluster1"];
        var answers = new ConcurrentBag<(string Method, StatusCode Code)>();
        await Parallel.ForEachAsync(Requests(known), new ParallelOptions { MaxDegreeOfParallelism = 24 }, async (request, _) =>
            answers.Add((request.Method.Name, await AnswerInTimeAsync(worker, request.Method, request.Messages))));

        TestContext.Current.TestOutputHelper!.WriteLine(string.Join('\n', answers.CountBy(a => a).OrderBy(a => a.Key.Method).Select(a => $"{a.Key.Method} {a.Key.Code} {a.Value}")));
        Assert.Empty(answers.Where(a => !Proper.Contains(a.Code)).Distinct());
        Assert.Empty(loops.Where(l => l.IsCompleted).Select(l => l.Exception?.ToString()));

        // What it left can be shown, and others are served.
        var view = Test.Store.Current;
        Assert.All(view.All<Node>().Concat<IMessage>(view.All<SwarmTask>()), o => Assert.NotEmpty(JsonFormatter.Default.Format(o)));
        Assert.Equal(("n2", TaskState.Running), (view.Find<SwarmTask>("t2")!.NodeId, view.Find<SwarmTask>("t2")!.Status.State));
        await Test.CreateAsync(TaskOf("t3", "", TaskState.New));
        await foreach (var batch in Test.Store.WatchAsync(view.Version, _life.Token))
        {
            if (batch.View.Find<SwarmTask>("t3")!.NodeId == "n2")
            {
                break;
            }
        }
    }

    private static SwarmTask TaskOf(string id, string node, TaskState state) => new()
    {
        Id = id,
        ServiceId = "s1",
        NodeId = node,
        Spec = new TaskSpec { Container = new ContainerSpec { Image = "a:1" }, Placement = new Placement { Constraints = { "node.id==n2" } } },
        DesiredState = TaskState.Running,
        Status = new SwarmTaskStatus { State = state },
    };

    // All that the role table lets a worker call.
    private static IEnumerable<(MethodDescriptor Method, List<byte[]> Messages)> Requests(string[] known)
    {
        var random = new Random(20);
        var messages = new RandomMessages(random, known);
        var methods = new[] { LogbrokerReflection.Descriptor, DispatcherReflection.Descriptor, ResourceReflection.Descriptor, CaReflection.Descriptor }
            .SelectMany(f => f.Services).SelectMany(s => s.Methods).Where(m => (RoleTable.Of($"{m.Service.FullName}/{m.Name}") & (Callers.Worker | Callers.Anyone)) != 0)

            // Each session ends the one before, which the others need.
            .OrderBy(m => m.Name == "Session");
        foreach (var method in methods)
        {
            for (var i = 0; i < RequestsOfEachKind; i++)
            {
                var count = method.IsClientStreaming ? random.Next(5) : 1;
                yield return (method, [.. Enumerable.Range(0, count).Select(_ => messages.Next(method.InputType).ToByteArray())]);
            }
        }
    }

    // The client can leave a write pending after its call has ended, even past the call's deadline.
    private async Task<StatusCode> AnswerInTimeAsync(GrpcChannel worker, MethodDescriptor method, List<byte[]> messages)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await AnswerAsync(worker, method, messages).WaitAsync(TimeSpan.FromSeconds(25), _life.Token);
            }
            catch (TimeoutException)
            {
                return StatusCode.DeadlineExceeded;
            }
            catch (Exception e) when (attempt < MaxAttempts && IsClosedConnection(e))
            {
                // The manager has not answered this request, so it is sent again.
            }
        }
    }

    // A client that is short of CPU can write to a stream that has ended. The server then closes the connection, as
    // HTTP/2 requires, and that ends every other call on it.
    private static bool IsClosedConnection(Exception? error) => error switch
    {
        null => false,
        HttpProtocolException protocol => protocol.ErrorCode == StreamClosed,
        RpcException call => IsClosedConnection(call.Status.DebugException),
        _ => IsClosedConnection(error.InnerException),
    };

    private async Task<StatusCode> AnswerAsync(GrpcChannel worker, MethodDescriptor method, List<byte[]> messages)
    {
        var bytes = Marshallers.Create(b => b, b => b);
        var called = new Method<byte[], byte[]>(MethodType.DuplexStreaming, method.Service.FullName, method.Name, bytes, bytes);
        using var call = worker.CreateCallInvoker().AsyncDuplexStreamingCall(called, null, new CallOptions(deadline: DateTime.UtcNow.AddSeconds(20)));
        try
        {
            foreach (var message in messages)
            {
                await call.RequestStream.WriteAsync(message);
            }

            await call.RequestStream.CompleteAsync();

            // A call that is cancelled while it writes can send data after its reset, which ends the whole connection.
            using var reading = CancellationTokenSource.CreateLinkedTokenSource(_life.Token);
            if (method.IsServerStreaming)
            {
                reading.CancelAfter(TimeSpan.FromMilliseconds(200));
            }

            while (await call.ResponseStream.MoveNext(reading.Token))
            {
            }

            return StatusCode.OK;
        }
        catch (RpcException e) when (!IsClosedConnection(e))
        {
            return e.StatusCode;
        }
        catch (InvalidOperationException)
        {
            // The manager had answered before all was sent.
            var status = call.GetStatus();
            return IsClosedConnection(status.DebugException) ? throw new RpcException(status) : status.StatusCode;
        }
    }

    private ILeaderLoop[] Loops() =>
    [
        new AllocatorLoop(Test.Store), new SchedulerLoop(Test.Store, TimeProvider.System), new ConstraintEnforcerLoop(Test.Store, TimeProvider.System),
        new VolumeEnforcerLoop(Test.Store, TimeProvider.System), new ReaperLoop(Test.Store), new NetworkReaperLoop(Test.Store), new NodeMonitorLoop(Test.Store, _ => true, TimeProvider.System),
    ];
}
