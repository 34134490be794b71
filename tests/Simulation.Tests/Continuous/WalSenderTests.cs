using System.Text;
using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Kernel;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>The agent's relay on a server that shuts down after a minute, and then waits for its receivers.</summary>
public sealed class WalSenderTests
{
    private readonly SimScheduler _scheduler = new(1);

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    [InlineData(3600)]
    public void Receiver_IsCutSecondsAfterAShutdownBegins_HoweverSlowItIs(int secondsPerFrame)
    {
        Assert.Contains("closed its connection", Run(new Peer(_scheduler.Time, secondsPerFrame), "7|1|0/10|\n"));
        Assert.InRange(_scheduler.Time.Elapsed.TotalSeconds, 60, 66);
    }

    [Fact]
    public void EachQuestion_GetsOnePosition_WithATimeFromBeforeIt()
    {
        var peer = new Peer(_scheduler.Time, 0);
        var began = _scheduler.Time.GetUtcNow();
        Run(peer, "7|1|1/10|\n");

        var position = WalPosition.Parser.ParseFrom(Assert.Single(peer.Frames, frame => frame.HasControl).Control);
        Assert.Equal((0x100000010UL, began.AddSeconds(55)), (position.Position, position.Time.ToDateTimeOffset()));
    }

    [Theory]
    [InlineData("8|1|0/10|\n")]
    [InlineData("7|2|0/10|\n")]
    [InlineData("*7|1|0/10|\n")]
    public void AnotherServer_OrSynchronousStandbys_EndIt(string answer) =>
        Assert.Contains("another server", Run(new Peer(_scheduler.Time, 0), answer));

    private string Run(Peer peer, string answer)
    {
        var time = _scheduler.Time;
        using var stream = new NodeStream("the manager", peer, peer);
        var server = new PostgresServer { SystemId = "7", Timeline = 1 };
        var sender = new WalSender(server, new Session(time, null), new Session(time, answer), stream, time);
        return Assert.Throws<BackupException>(
            () => _scheduler.Run(() => sender.RunAsync(CancellationToken.None), TimeSpan.FromHours(3))).Message;
    }

    // Without an answer it sends WAL. With one it is psql, which learns of a shutdown only by its next query.
    private sealed class Session(SimTime time, string? answer) : IExecChannel
    {
        private bool _isAsked;

        public async Task<int> RunAsync(ByteSink stdout, ByteSink stderr, CancellationToken cancellationToken)
        {
            while (!_isAsked || time.Elapsed < TimeSpan.FromMinutes(1))
            {
                if (answer is null || _isAsked)
                {
                    _isAsked = false;
                    await stdout(Encoding.UTF8.GetBytes(answer ?? "WAL"), cancellationToken);
                }

                await time.SleepAsync(TimeSpan.FromMilliseconds(7), cancellationToken);
            }

            return 2;
        }

        public ValueTask WriteAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
        {
            _isAsked = true;
            return default;
        }

        public void CloseInput() => throw new NotSupportedException();

        public ValueTask DisposeAsync() => default;
    }

    // It asks for the position shortly before the shutdown.
    private sealed class Peer(SimTime time, int secondsPerFrame)
        : IAsyncStreamReader<StreamFrame>, IAsyncStreamWriter<StreamFrame>
    {
        public List<StreamFrame> Frames { get; } = [];

        public StreamFrame Current { get; } = new() { Control = ByteString.Empty };

        public WriteOptions? WriteOptions { get; set; }

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            await time.SleepAsync(TimeSpan.FromSeconds(55), cancellationToken);
            return true;
        }

        public Task WriteAsync(StreamFrame message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(StreamFrame message, CancellationToken cancellationToken)
        {
            Frames.Add(message);
            return time.SleepAsync(TimeSpan.FromSeconds(secondsPerFrame), cancellationToken);
        }
    }
}
