using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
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
    private const long Http2Cancel = 8;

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
        using var worker = _api.CreateHttpClient("n1", NodeRole.Worker);
        using var channel = GrpcChannel.ForAddress(worker.BaseAddress!, new GrpcChannelOptions { HttpClient = worker });
        var loops = Loops().Select(l => l.RunAsync(1, _life.Token)).Append(_api.Dispatcher.RunAsync(_life.Token)).ToList();
        var description = new NodeDescription { Hostname = "n1", ProtocolLevel = ProtocolLevels.Current };
        using var session = new Dispatcher.DispatcherClient(channel).Session(
            new SessionRequest { Description = description }, cancellationToken: _life.Token);
        Assert.True(await session.ResponseStream.MoveNext(_life.Token));
        var id = session.ResponseStream.Current.SessionId;
        string[] known = [id, id, id, id, "n1", "n2", "m1", "t1", "t2", "s1", "net", "web", "10.0.0.5", "cluster1"];
        var answers = new ConcurrentBag<(string Method, StatusCode Code)>();
        await Parallel.ForEachAsync(Requests(known), new ParallelOptions { MaxDegreeOfParallelism = 24 }, async (request, _) =>
            answers.Add((request.Method.Name, await AnswerAsync(worker, request.Method, request.Messages))));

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

    // The gRPC client can send data after it has reset a stream, which closes the connection under every other call.
    // So each request is sent whole, and only the manager ends it.
    private async Task<StatusCode> AnswerAsync(HttpClient worker, MethodDescriptor method, List<byte[]> messages)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/{method.Service.FullName}/{method.Name}")
        {
            Version = HttpVersion.Version20,
            Content = new ByteArrayContent(BodyOf(messages)),
        };
        request.Content.Headers.Add("content-type", "application/grpc");
        request.Headers.Add("grpc-timeout", method.IsServerStreaming ? "200m" : "20S");
        try
        {
            using var response = await worker.SendAsync(request, _life.Token);
            var headers = response.Headers.Concat(response.TrailingHeaders);
            return Enum.Parse<StatusCode>(headers.Single(h => h.Key == "grpc-status").Value.Single());
        }
        catch (HttpRequestException e) when (e.GetBaseException() is HttpProtocolException { ErrorCode: Http2Cancel })
        {
            // At the deadline, the manager resets the stream.
            return StatusCode.DeadlineExceeded;
        }
    }

    private static byte[] BodyOf(List<byte[]> messages)
    {
        using var body = new MemoryStream();
        var prefix = new byte[5];
        foreach (var message in messages)
        {
            BinaryPrimitives.WriteInt32BigEndian(prefix.AsSpan(1), message.Length);
            body.Write(prefix);
            body.Write(message);
        }

        return body.ToArray();
    }

    private ILeaderLoop[] Loops() =>
    [
        new AllocatorLoop(Test.Store), new SchedulerLoop(Test.Store, TimeProvider.System), new ConstraintEnforcerLoop(Test.Store, TimeProvider.System),
        new VolumeEnforcerLoop(Test.Store, TimeProvider.System), new ReaperLoop(Test.Store), new NetworkReaperLoop(Test.Store), new NodeMonitorLoop(Test.Store, _ => true, TimeProvider.System),
    ];
}
