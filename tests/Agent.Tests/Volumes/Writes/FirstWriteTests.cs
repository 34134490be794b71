using System.Threading.Channels;
using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

public sealed class FirstWriteTests : IDisposable
{
    private readonly TestFiles _files = new();
    private readonly Channel<bool> _news = Channel.CreateUnbounded<bool>();
    private readonly FirstWrites _writes;

    public FirstWriteTests() => _writes = new FirstWrites(() => _news.Writer.TryWrite(true));

    public void Dispose()
    {
        _writes.Dispose();
        _files.Dispose();
    }

    [Theory]
    [InlineData("data/", "data", "data/file")]
    [InlineData("data/a/b/", "data", "data/a/b/file")]
    [InlineData("data/file", "data", "data/file")]
    [InlineData("app.db", "app.db", "app.db")]
    public async Task Write_IsToldAtOnce_AndOnlyForItsPlace(string existing, string place, string written)
    {
        _files.Write(existing);
        _files.Write("other/");
        _files.Write("other.db");
        Assert.True(_writes.Watch([PlaceOf(place), PlaceOf("other"), PlaceOf("other.db")]));

        _files.Write(written, "longer text");

        await WrittenAsync();
        Assert.Equal([place], _writes.Written);
    }

    [Fact]
    public async Task NewDirectory_AsksForAReport_ButIsNoWrite()
    {
        _files.Write("data/");
        _writes.Watch([PlaceOf("data")]);

        _files.Write("data/directory/");

        await NewsAsync();
        Assert.Empty(_writes.Written);
    }

    [Fact]
    public async Task Write_IsRemembered_UntilAnotherDirectoryTakesThePlace()
    {
        var place = PlaceOf("data");
        _files.Write("data/");
        _writes.Watch([place]);
        File.Create(_files["data/file"]).Dispose();
        await WrittenAsync();

        Assert.False(_writes.Watch([place]));
        Assert.Equal(["data"], _writes.Written);
        Assert.True(_writes.Watch([place with { Identity = "other" }]));
        Assert.Empty(_writes.Written);
    }

    [Fact]
    public void MissingPlace_HasToBePolled_UntilItIsThere()
    {
        Assert.Equal((false, false), (_writes.Watch([PlaceOf("data")]), _writes.IsComplete));

        _files.Write("data/");

        Assert.Equal((true, true), (_writes.Watch([PlaceOf("data")]), _writes.IsComplete));
    }

    [Fact]
    public void PlacesBeyondTheLimit_HaveToBePolled()
    {
        var places = Enumerable.Range(0, 33).Select(i => new FirstWrites.Place($"{i}", _files.Root, "")).ToList();

        Assert.Equal((true, false), (_writes.Watch(places), _writes.IsComplete));
        Assert.Equal((true, true), (_writes.Watch([places[^1]]), _writes.IsComplete));
    }

    private FirstWrites.Place PlaceOf(string name) => new(name, _files[name], "identity");

    private async Task WrittenAsync()
    {
        while (!_writes.Written.Any())
        {
            await NewsAsync();
        }
    }

    private Task<bool> NewsAsync()
    {
        var stop = TestContext.Current.CancellationToken;
        return _news.Reader.ReadAsync(stop).AsTask().WaitAsync(TimeSpan.FromMinutes(1), stop);
    }
}
