using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

public sealed class BuiltFileTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();

    [Theory]
    [InlineData("app.js", false, true)]
    [InlineData("access.log", false, true)]
    [InlineData("logo.png", true, true)]
    [InlineData("logo.png", false, false)]
    [InlineData("uploads/photo.png", true, false)]
    [InlineData("site.db", true, false)]
    [InlineData("wg0.conf", false, false)]
    [InlineData("000003.log", false, false)]
    public void File_IsNoData_OnlyIfABuildOrALogHasMadeIt(string path, bool isSite, bool isBuilt)
    {
        File.WriteAllText(Path.Join(_directory.FullName, "index.html"), "");
        if (isSite)
        {
            _directory.CreateSubdirectory("assets");
        }

        Assert.Equal(isBuilt, BuiltFiles.In(_directory.FullName)(path));
    }

    public void Dispose() => _directory.Delete(recursive: true);
}
