using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Agent.Monitoring;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Agent;

public sealed class CollationWatchTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly CollationWatch _watch;
    private IReadOnlyList<DatabaseCollation>? _answer;
    private int _questions;

    public CollationWatchTests() => _watch = new CollationWatch(ReadAsync, _time);

    [Fact]
    [Covers("BAK-112")]
    public async Task Mismatch_LastsThroughSilence_UntilTheServerDeniesIt()
    {
        _answer = [Of("2.36", "2.41"), Of("2.36", ""), Of("2.41", "2.41"), Of("", "2.41")];
        var mismatches = _answer.Take(2).ToList();
        Assert.Equal(mismatches, await FindAsync());

        _answer = null;
        Assert.Equal(mismatches, await FindAsync());

        _answer = [Of("2.41", "2.41")];
        Assert.Empty(await FindAsync());
        Assert.Empty(await FindAsync());
        Assert.Equal(3, _questions);
    }

    [Fact]
    public async Task SilentServer_IsAskedLessAndLessOften()
    {
        for (var round = 0; round < 240; round++)
        {
            await FindAsync();
        }

        Assert.InRange(_questions, 10, 15);
    }

    private static DatabaseCollation Of(string recorded, string actual) =>
        new() { RecordedVersion = recorded, ActualVersion = actual };

    private Task<IReadOnlyList<DatabaseCollation>?> ReadAsync(SwarmTask task, CancellationToken cancellationToken)
    {
        _questions++;
        return Task.FromResult(_answer);
    }

    private Task<List<DatabaseCollation>> FindAsync()
    {
        _time.Advance(TimeSpan.FromSeconds(30));
        return _watch.FindMismatchesAsync([new SwarmTask { Id = "db" }], TestContext.Current.CancellationToken);
    }
}
