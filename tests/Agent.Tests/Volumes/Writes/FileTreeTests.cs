using Docker.DotNet;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

public sealed class FileTreeTests : IDisposable
{
    private const string Marker = "swarmorleans-created";

    private readonly TestFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("data")]
    [InlineData("data/")]
    public void Entries_IncludeHiddenFiles_ButNothingBehindALink(string root)
    {
        _files.Write("data/a/.hidden");
        _files.Write("outside/file");
        File.CreateSymbolicLink(_files["data/link"], _files["outside"]);
        File.CreateSymbolicLink(_files["data/loop"], "loop");

        Assert.Equal(
            [("a", true), ("a/.hidden", false), ("link", false), ("loop", false)],
            FileTrees.EntriesOf(_files[root]).OrderBy(entry => entry.Path, StringComparer.Ordinal));
    }

    [Fact]
    public void LastChange_IsThatOfTheNewestFile_WhateverTimeItClaims()
    {
        _files.Write("a/b/");
        Assert.Equal((0, 0), (FileTrees.LastChangeOf(_files.Root), FileTrees.LastChangeOf(_files["missing"])));

        _files.Write("old");
        var between = _files.Tick();
        _files.Write("a/b/new");
        File.SetLastWriteTimeUtc(_files["a/b/new"], DateTime.UnixEpoch);

        Assert.InRange(FileTrees.LastChangeOf(_files["old"]), 1, between - 1);
        Assert.InRange(FileTrees.LastChangeOf(_files.Root), between, _files.Tick());
    }

    [Fact]
    public void LastChange_OfOverAThousandEntries_IsUnknown()
    {
        for (var i = 0; i < 1000; i++)
        {
            _files.Write($"{i}", "");
        }

        Assert.NotEqual(long.MaxValue, FileTrees.LastChangeOf(_files.Root));
        _files.Write("more");
        Assert.Equal(long.MaxValue, FileTrees.LastChangeOf(_files.Root));
    }

    [Theory]
    [Covers("VOL-30")]
    [InlineData("_data/directory/", true)]
    [InlineData("beside", true)]
    [InlineData("_data/conf/of-image", false)]
    [InlineData("_data/conf/.new", false)]
    public void Volume_IsUnwritten_UntilAFileIsNewerThanItsMarker(string written, bool isUnwritten)
    {
        _files.Write("_data/conf/of-image");
        _files.Write(Marker, "");
        _files.Tick();

        _files.Write(written);

        Assert.Equal(isUnwritten, UnwrittenVolumes.IsUnwritten(_files.Root));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Volume_GetsAMarker_OnlyIfTheCreationOfAContainerHasFilledIt(bool existed)
    {
        await using var engine = await new FakeEngine().StartAsync();
        using var client = new DockerClientBuilder().WithEndpoint(engine.Address).Build();
        var mount = new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = "/data" };
        var task = new SwarmTask { Spec = new TaskSpec { Container = new ContainerSpec { Mounts = { mount } } } };
        var volume = $$"""{"Name":"data","Mountpoint":"{{_files["_data"]}}"}""";
        engine.FailNext("GET /volumes/data", existed ? 200 : 404, volume);
        engine.FailNext("GET /volumes/data", 200, volume);

        await UnwrittenVolumes.MarkAsync(client, task, () => Task.Run(() => _files.Write("_data/file")));

        Assert.Equal(!existed, UnwrittenVolumes.IsUnwritten(_files.Root));
    }

    [Fact]
    public void Volume_WithoutAMarker_IsUnwrittenOnlyIfItIsThereAndHasNoFile()
    {
        Assert.False(UnwrittenVolumes.IsUnwritten(_files["missing"]));
        Assert.False(UnwrittenVolumes.IsUnwritten(_files.Root));

        _files.Write("_data/directory/");
        Assert.True(UnwrittenVolumes.IsUnwritten(_files.Root));

        _files.Write("_data/file");
        Assert.False(UnwrittenVolumes.IsUnwritten(_files.Root));
    }
}
