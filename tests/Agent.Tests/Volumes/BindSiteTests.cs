using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

/// <summary>The sources of bind mounts, in a real directory.</summary>
public sealed class BindSiteTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("binds").FullName;
    private readonly BindSites _sites = new(_ => Task.FromResult(false));

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("link")]
    [InlineData("link/data")]
    [InlineData("link/new/data")]
    public async Task SymbolicLink_IsNotFollowed(string path)
    {
        Write($"{_root}/other/data", "kept");
        File.CreateSymbolicLink($"{_root}/link", "other");

        var refusal = await Assert.ThrowsAsync<BackupException>(async () =>
        {
            using var site = await _sites.OpenAsync($"{_root}/{path}", Stop);
            site.RequireReplaceable(new BindSource { IsBoundHere = true });
        });

        Assert.Contains("/link is a symbolic link", refusal.Message);
        Assert.Single(Directory.GetFileSystemEntries($"{_root}/other"));
    }

    [Fact]
    public async Task DirectoryThatBecomesALink_DoesNotRedirectARestore()
    {
        using var site = await _sites.OpenAsync($"{_root}/shop/conf", Stop);
        Directory.Move($"{_root}/shop", $"{_root}/moved");
        File.CreateSymbolicLink($"{_root}/shop", Directory.CreateDirectory($"{_root}/other").FullName);

        site.FillIn(Write($"{site.SideDirectory}/staged", "backup"), new BindSource { IsReadOnly = true });

        Assert.Empty(Directory.GetFileSystemEntries($"{_root}/other"));
        Assert.Equal("conf=backup", FilesIn("moved"));
    }

    [Theory]
    [InlineData("missing", "conf=backup")]
    [InlineData("empty directory", "conf=backup")]
    [InlineData("file", "conf=edited")]
    public async Task ReadOnlyFile_IsRestoredOnlyWhereItIsMissing(string present, string expected)
    {
        if (present == "file")
        {
            Write($"{_root}/shop/conf", "edited");
        }
        else if (present == "empty directory")
        {
            Directory.CreateDirectory($"{_root}/shop/conf");
        }

        using (var site = await _sites.OpenAsync($"{_root}/shop/conf", Stop))
        {
            site.FillIn(Write($"{_root}/staged", "backup"), new BindSource { IsReadOnly = true, IsBoundHere = true });
        }

        Assert.Equal(expected, FilesIn("shop"));
        Assert.Single(Directory.GetFileSystemEntries($"{_root}/shop"));
    }

    [Fact]
    public async Task ReadOnlyDirectory_IsRestoredAroundWhatIsWrittenBelowIt()
    {
        Write($"{_root}/shop/var/db/rows", "new");
        Write($"{_root}/staged/var/conf", "backup");
        var bind = new BindSource { IsReadOnly = true, ExcludedPaths = { $"{_root}/shop/var/db" } };
        using var site = await _sites.OpenAsync($"{_root}/shop", Stop);

        Assert.True(site.FillIn($"{_root}/staged", bind));

        Assert.Equal("var/conf=backup var/db/rows=new", FilesIn("shop"));
        Assert.True(site.HasData(bind));
    }

    [Fact]
    public async Task PathWithData_IsReplacedOnlyWhereItWasBound()
    {
        Write($"{_root}/data/rows", "theirs");
        using var site = await _sites.OpenAsync($"{_root}/data", Stop);

        Assert.Throws<BackupException>(() => site.RequireReplaceable(new BindSource()));
        site.RequireReplaceable(new BindSource { IsBoundHere = true });
    }

    [Fact]
    public void Mirror_CopiesASingleFile_AndSkipsMountPoints()
    {
        Write($"{_root}/data/rows", "1");
        Write($"{_root}/data/a/share/rows", "2");

        Assert.Equal(1, Mirror.Run($"{_root}/data/rows", $"{_root}/copy/file", true, _ => { }, Stop));
        Assert.Equal(1, Mirror.Run($"{_root}/data", $"{_root}/copy/tree", true, _ => { }, Stop, ["a/share"]));

        Assert.Equal("file=1 tree/rows=1", FilesIn("copy"));
    }

    [Fact]
    public void MountPoints_AreThoseWithinThePath()
    {
        string[] table = ["1 0 8:1 / / rw", @"2 1 8:1 /x /shop/my\040share rw", "3 1 8:2 / /shopping rw"];

        Assert.Equal(["/shop/my share"], MountPoints.Within("/shop", table));
    }

    private static string Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }

    private string FilesIn(string name)
    {
        var files = Directory.GetFiles($"{_root}/{name}", "*", SearchOption.AllDirectories)
            .Select(file => $"{Path.GetRelativePath($"{_root}/{name}", file)}={File.ReadAllText(file)}");
        return string.Join(' ', files.Order(StringComparer.Ordinal));
    }
}
