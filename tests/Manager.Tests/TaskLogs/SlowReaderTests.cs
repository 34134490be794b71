using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Silo;

/// <summary>Flow control between a real agent's connection and clients that do not read.</summary>
public sealed class SlowReaderTests
{
    private const int Readers = 100;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task AHundredReadersThatDoNotRead_LeaveAnAgentItsHeartbeats()
    {
        await using var api = new RemoteApi();
        await api.StartAsync(Stop);
        var worker = api.Connect("n1", NodeRole.Worker);
        var dispatcher = new Dispatcher.DispatcherClient(worker);
        var description = new NodeDescription { Hostname = "n1", ProtocolLevel = ProtocolLevels.Current };
        using var session = dispatcher.Session(new() { Description = description }, cancellationToken: Stop);
        Assert.True(await session.ResponseStream.MoveNext(Stop));
        var broker = new LogBroker.LogBrokerClient(worker);
        using var subscriptions = broker.ListenSubscriptions(new ListenSubscriptionsRequest(), cancellationToken: Stop);

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var client = new Logs.LogsClient(api.Connect("m2", NodeRole.Manager));
        var request = new SubscribeLogsRequest { Selector = new LogSelector { NodeIds = { "n1" } }, Options = new LogSubscriptionOptions { Follow = true } };
        var readers = Enumerable.Range(0, Readers).Select(_ => client.SubscribeLogs(request, cancellationToken: ending.Token)).ToList();
        var sent = 0L;
        var publishers = new List<Task>();
        while (publishers.Count < Readers)
        {
            Assert.True(await subscriptions.ResponseStream.MoveNext(Stop));

            // A reader that came before the agent listened tries again, and closes its first subscription.
            if (!subscriptions.ResponseStream.Current.Close)
            {
                publishers.Add(PublishAsync(subscriptions.ResponseStream.Current.Id));
            }
        }

        // Until nothing moves any more.
        for (var before = -1L; before != Interlocked.Read(ref sent); await Task.Delay(1000, Stop))
        {
            before = Interlocked.Read(ref sent);
        }

        Assert.DoesNotContain(publishers, p => p.IsCompleted);
        TestContext.Current.TestOutputHelper!.WriteLine($"{sent / Readers >> 10} KiB on the way to each reader");
        Assert.InRange(sent / Readers, 100 << 10, 4 << 20);
        var alive = await dispatcher.HeartbeatAsync(
            new HeartbeatRequest { SessionId = session.ResponseStream.Current.SessionId }, deadline: DateTime.UtcNow.AddSeconds(20), cancellationToken: Stop);
        Assert.True(alive.Period.ToTimeSpan() > TimeSpan.Zero);
        await ending.CancelAsync();
        readers.ForEach(r => r.Dispose());
        await Task.WhenAll(publishers);

        async Task PublishAsync(string id)
        {
            using var call = broker.PublishLogs(cancellationToken: ending.Token);
            var line = new LogMessage { Context = new LogContext { NodeId = "n1" }, Data = ByteString.CopyFrom(new byte[16 << 10]) };
            try
            {
                while (true)
                {
                    await call.RequestStream.WriteAsync(new PublishLogsMessage { SubscriptionId = id, Messages = { line } }, ending.Token);
                    Interlocked.Add(ref sent, line.Data.Length);
                }
            }
            catch (Exception e) when (e is RpcException or OperationCanceledException or InvalidOperationException)
            {
                // The readers have gone.
            }
        }
    }
}
