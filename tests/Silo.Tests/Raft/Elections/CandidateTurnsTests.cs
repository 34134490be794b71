using System.Net;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Raft;
using SwarmOrleans.Raft.Elections;
using SwarmOrleans.Raft.FailureDetection;

namespace SwarmOrleans.Tests.Silo.Raft.Elections;

/// <summary>The member in the middle of three, in virtual time.</summary>
public sealed class CandidateTurnsTests
{
    private const string Lower = "127.0.0.1:1";
    private const string Higher = "127.0.0.1:3";

    private readonly FakeTimeProvider _time = new();
    private readonly HashSet<string> _connected = [];
    private readonly AdaptiveTimeout _timeout;
    private readonly CandidateTurns _turns;

    public CandidateTurnsTests()
    {
        var options = new RaftLogOptions
        {
            Directory = "",
            Address = IPEndPoint.Parse("127.0.0.1:2"),
            Consumer = null!,
            Listener = null!,
            Peers = null!,
            Connector = null!,
            IsConnectedFrom = _connected.Contains,
        };
        _timeout = new AdaptiveTimeout(_time);
        _turns = new CandidateTurns(options, _timeout, _time);
    }

    [Fact]
    public void OfTwoThatStand_TheHigherAddressYields_AndTheLowerWaitsForThat()
    {
        _connected.UnionWith([Lower, Higher]);

        Assert.True(_turns.MustYieldTo(Lower));
        Assert.False(_turns.MustYieldTo(Higher));
        Assert.True(WaitsFor(Higher));

        _connected.Clear();

        Assert.False(_turns.MustYieldTo(Lower));
        Assert.False(WaitsFor(Higher));
    }

    [Fact]
    public void MemberThatNeverDisconnects_HoldsOneElection_ForTwoTimeouts()
    {
        _connected.Add(Lower);
        Assert.True(WaitsFor(Lower));

        Run(ticks: 29);
        Assert.True(WaitsFor(Lower));

        Run(ticks: 1);
        Assert.False(WaitsFor(Lower));
        Assert.False(_turns.MustYieldTo(Lower));

        _turns.Reset();
        Assert.True(WaitsFor(Lower));
    }

    [Fact]
    public async Task Wait_EndsWhenALeaderIsHeard()
    {
        _connected.Add(Lower);
        var waiting = _turns.WaitForAsync(Lower, TestContext.Current.CancellationToken);
        Assert.False(waiting.IsCompleted);

        _turns.Reset();
        Run(ticks: 1);

        await waiting;
    }

    private bool WaitsFor(string member) =>
        !_turns.WaitForAsync(member, new CancellationToken(canceled: true)).IsCompletedSuccessfully;

    private void Run(int ticks)
    {
        for (var i = 0; i < ticks; i++)
        {
            _time.Advance(AdaptiveTimeout.Tick);
            _ = _timeout.Now;
        }
    }
}
