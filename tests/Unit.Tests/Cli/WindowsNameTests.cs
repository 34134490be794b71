using SwarmOrleans.Compose.Shipping;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class WindowsNameTests : ComposeTest
{
    [Theory]
    [InlineData(@"data\db", '\\', "./data/db")]
    [InlineData(@"..\shared\db", '\\', "../shared/db")]
    [InlineData("..", '\\', "..")]
    [InlineData("data/db", '/', "./data/db")]
    [InlineData("..data", '/', "./..data")]
    [InlineData(@"data\db", '/', @"./data\db")]
    public void NameOfASource_HasForwardSlashes(string relative, char separator, string name) =>
        Assert.Equal(name, ProjectPaths.NameOf(relative, separator));

    [Theory]
    [InlineData("/var//lib/./x/../db/", "/var/lib/db")]
    [InlineData("/..", "/")]
    public void Target_IsCleanedAsAPathOfTheContainer(string target, string clean) =>
        Assert.Equal(clean, ProjectPaths.CleanTarget(target));

    // A backslash in a name gives on Linux the record and the volume that earlier clients made on Windows.
    [Theory]
    [InlineData(@"./data\db", "./data/db")]
    [InlineData(@"./..\data\db", "../data/db")]
    public async Task VolumeThatWasNamedOnWindows_IsKept(string earlier, string source)
    {
        var volume = await DeployAsync(earlier);
        Mount(source);

        Says("Nothing has changed.", await DoAsync(Up));
        await DoAsync([.. Up, "--relocate-mounts"]);

        Assert.Equal(volume, TaskOf("db").Container.Mounts[0].Source);
        Assert.NotEqual(volume, MountShipper.NameOf("shop", source));
    }

    [Fact]
    public async Task OfTwoVolumesForOneDirectory_TheMountedOneIsKept()
    {
        var volume = await DeployAsync("./data/db");
        var other = await DeployAsync(@"./data\db");

        Assert.NotEqual(volume, other);
        Assert.Equal(other, await DeployAsync("./data/db"));
    }

    private void Mount(string source) => Services($"db: {{image: x, restart: always, volumes: ['{source}:/db']}}");

    private async Task<string> DeployAsync(string source)
    {
        Mount(source);
        await DoAsync(Up);
        return TaskOf("db").Container.Mounts[0].Source;
    }
}
