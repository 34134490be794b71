using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Raft.Elections;

namespace SwarmOrleans.Tests.Silo.Raft.Elections;

public sealed class EarlyVotesTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(240);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task SlowVoteThatDecides_IsAwaited()
    {
        var slow = new TaskCompletionSource<bool>();
        var collecting = CollectAsync(_ => Task.FromResult(false), _ => slow.Task);

        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.False(collecting.IsCompleted);

        slow.SetResult(true);
        await collecting;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(true, false, true)]
    [InlineData(false, false, false)]
    public async Task SilentMember_IsGivenUp_OnceTheOutcomeIsCertain(params bool[] answers)
    {
        var silent = new TaskCompletionSource<bool>();
        var voters = answers.Select<bool, Func<CancellationToken, Task<bool>>>(vote => _ => Task.FromResult(vote));
        var collecting = CollectAsync([.. voters, StaySilentAsync]);
        Assert.False(silent.Task.IsCompleted);

        _time.Advance(Patience);
        await collecting;

        Assert.True(silent.Task.IsCompleted);

        Task<bool> StaySilentAsync(CancellationToken stop)
        {
            stop.Register(() => silent.SetResult(false));
            return silent.Task;
        }
    }

    [Fact]
    public void OnlyAnEqualRequest_GetsTheEarlierResponse_AndOnlyOnce()
    {
        byte[] granted = [7, 0, 0, 0, 0, 0, 0, 0, 1];
        var vote = new RepeatedVote();
        vote.NoteRequest([1, 7]);
        vote.NoteResponse(granted);
        vote.NoteRequest([1, 8]);
        Assert.False(vote.IsRepeated);

        vote.NoteResponse(granted);
        vote.NoteRequest([1, 8]);
        var response = new byte[RepeatedVote.ResponseLength];
        Assert.True(vote.IsRepeated);
        Assert.Equal(granted, response[..vote.Replay(response)]);

        vote.NoteRequest([1, 8]);
        Assert.False(vote.IsRepeated);
    }

    [Fact]
    public void RequestInSeveralParts_IsNeverRepeated()
    {
        var vote = new RepeatedVote();
        vote.NoteRequest([1]);
        vote.Forget();
        vote.NoteResponse(new byte[RepeatedVote.ResponseLength]);

        vote.NoteRequest([1]);

        Assert.False(vote.IsRepeated);
    }

    private Task CollectAsync(params Func<CancellationToken, Task<bool>>[] voters) =>
        EarlyVotes.CollectAsync(voters, Patience, _time, TestContext.Current.CancellationToken);
}
