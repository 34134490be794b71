using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Raft;
using SwarmOrleans.Raft.FailureDetection;

namespace SwarmOrleans.Tests.Silo.Raft;

/// <summary>A follower in virtual time, whose leader has just been heard. Connections hang until the test lets them through.</summary>
public sealed class FailureDetectorTests : IConnectionFactory
{
    private static readonly IPEndPoint Leader = new(IPAddress.Loopback, 1);

    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource<ConnectionContext> _connected = new();
    private readonly FailureDetector _detector;
    private bool _isLeaderConnected = true;

    public FailureDetectorTests()
    {
        var options = new RaftLogOptions
        {
            Directory = "",
            Address = Leader,
            Consumer = null!,
            Listener = null!,
            Peers = null!,
            Connector = this,
            IsConnectedFrom = _ => _isLeaderConnected,
        };
        _detector = new FailureDetector(options, _time) { Leader = Leader.ToString };
        _detector.NoteLeader();
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    ValueTask<ConnectionContext> IConnectionFactory.ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken) => new(_connected.Task.WaitAsync(cancellationToken));

    [Fact]
    public void Timeout_FollowsStallsWithinItsBounds_AndForgetsThem()
    {
        foreach (var (stall, timeout) in new[] { (0.2, 1.5), (1, 3), (60, 3), (5, 10) })
        {
            Run(stall);
            _detector.NoteLeader();
            Assert.Equal(TimeSpan.FromSeconds(timeout), _detector.Timeout.Value);
        }

        Run(31 * 60);
        Assert.Equal(AdaptiveTimeout.Min, _detector.Timeout.Value);
    }

    [Fact]
    public void TimeoutForTheDisk_LearnsNothingFromAPause()
    {
        var timeout = new AdaptiveTimeout(_time) { LearnsFromPauses = false };
        _time.Advance(TimeSpan.FromSeconds(2));
        _ = timeout.Now;

        Assert.Equal(AdaptiveTimeout.Min, timeout.Value);
    }

    [Fact]
    public void PreVote_IsHeldForASilentLeader_UntilTheTimeout()
    {
        Run(1.4);
        Assert.True(IsHeld());

        Run(0.2);
        Assert.False(IsHeld());
        Assert.True(_detector.IsSuspect(Leader));
    }

    [Fact]
    public void PreVote_IsNotHeldForAClosedConnection()
    {
        _isLeaderConnected = false;

        Assert.False(IsHeld());
        Assert.False(_detector.IsSuspect(Leader));
    }

    [Fact]
    public void OwnPause_IsNotBlamedOnTheLeader()
    {
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.True(IsHeld());
    }

    [Fact]
    public async Task MemberThatCompletesNoHandshake_FailsFast_UntilAProbeSucceeds()
    {
        using var stop = new CancellationTokenSource();
        var first = RequestAsync();
        Run(1.6);
        var running = _detector.RunAsync(stop.Token);
        Run(0.1);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        await Assert.ThrowsAsync<IOException>(RequestAsync);

        _connected.SetResult(new DefaultConnectionContext());
        while (_detector.IsSuspect(Leader))
        {
            await Task.Delay(1, Stop);
        }

        Assert.Equal(TimeSpan.FromMilliseconds(5100), _detector.Timeout.Value);
        await stop.CancelAsync();
        await Task.WhenAny(running);

        async Task<FlushResult> RequestAsync() => await (await _detector.ConnectAsync(Leader, Stop)).Transport.Output.WriteAsync(new byte[] { 4 }, Stop);
    }

    [Fact]
    public async Task MemberThatRefusesAPreVote_IsLeftOutOfThatElection()
    {
        var closed = new Pipe();
        await closed.Writer.CompleteAsync();
        _connected.SetResult(new DefaultConnectionContext { Transport = new Duplex(closed.Reader, new Pipe().Writer) });
        _isLeaderConnected = false;

        Assert.True((await RequestAsync(MemberLink.PreVote)).IsCompleted);
        await Assert.ThrowsAsync<IOException>(() => RequestAsync(MemberLink.Vote));

        Run(1);
        Assert.False(_detector.HasJustRefused(Leader));

        async Task<ReadResult> RequestAsync(byte kind)
        {
            var link = (await _detector.ConnectAsync(Leader, Stop)).Transport;
            await link.Output.WriteAsync(new[] { kind }, Stop);
            return await link.Input.ReadAsync(Stop);
        }
    }

    [Fact]
    public void RequestKinds_AreThoseOfTheEngine()
    {
        var kinds = typeof(DotNext.Net.Cluster.Consensus.Raft.RaftCluster).Assembly.GetType("DotNext.Net.Cluster.Consensus.Raft.NetworkTransport.MessageType")!;

        Assert.Equal(("Vote", "PreVote"), (Enum.GetName(kinds, MemberLink.Vote), Enum.GetName(kinds, MemberLink.PreVote)));
    }

    private bool IsHeld() => !_detector.HoldPreVoteAsync(new CancellationToken(canceled: true)).IsCompletedSuccessfully;

    private void Run(double seconds)
    {
        for (var i = 0; i < Math.Round(seconds * 10); i++)
        {
            _time.Advance(AdaptiveTimeout.Tick);
            _ = _detector.Timeout.Now;
        }
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
