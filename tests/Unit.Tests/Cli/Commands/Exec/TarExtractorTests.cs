using System.Formats.Tar;
using CsCheck;
using SwarmOrleans.Cli.Commands.Exec;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class TarExtractorTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("cp-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public Task AnyArchive_TouchesOnlyItsDestination()
    {
        var names = Gen.OneOf("top", "top/a", "top/a/kept", "top/a/new", "top/kept", "top/../outside/kept", "/a");
        var types = Gen.OneOf(TarEntryType.Directory, TarEntryType.RegularFile, TarEntryType.SymbolicLink, TarEntryType.HardLink);
        var links = Gen.OneOf("../outside", "outside", "../outside/kept", "top/a", "top/a/kept");
        return Gen.Select(types, names, links).Array[1, 4].Seeded().SampleAsync(
            async entries =>
            {
                var outside = Directory.CreateDirectory($"{_directory}/{Path.GetRandomFileName()}/outside");
                File.WriteAllText($"{outside}/kept", "private");

                var error = await Record.ExceptionAsync(() => ExtractAsync(Archive([(TarEntryType.Directory, "top", ""), .. entries]), $"{outside.Parent}/copy"));

                Assert.True(error is null or IOException, error?.ToString());
                Assert.Equal("private", File.ReadAllText(Assert.Single(outside.GetFileSystemInfos()).FullName));
                Assert.All(
                    Directory.GetFiles($"{outside.Parent}/copy", "*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint }),
                    file => Assert.Equal((1000, UnixFileMode.UserRead), (new FileInfo(file).Length, File.GetUnixFileMode(file))));
            },
            iter: 500);
    }

    [Fact]
    public async Task TruncatedArchive_LeavesTheExistingFile()
    {
        File.WriteAllText($"{_directory}/file", "old");
        await Assert.ThrowsAnyAsync<IOException>(() => ExtractAsync(Archive([(TarEntryType.RegularFile, "file", "")])[..900], $"{_directory}/file"));
        Assert.Equal("old", File.ReadAllText(Assert.Single(Directory.GetFiles(_directory))));
    }

    private static Task ExtractAsync(byte[] archive, string root) =>
        TarExtractor.ExtractAsync(System.IO.Pipelines.PipeReader.Create(new MemoryStream(archive)).AsStream(), root, mustBeDirectory: false, TestContext.Current.CancellationToken);

    private static byte[] Archive((TarEntryType Type, string Name, string Link)[] entries)
    {
        var archive = new MemoryStream();
        using (var tar = new TarWriter(archive))
        {
            Array.ForEach(entries, e => tar.WriteEntry(e.Type switch
            {
                TarEntryType.Directory => new GnuTarEntry(e.Type, e.Name),
                TarEntryType.RegularFile => new GnuTarEntry(e.Type, e.Name) { DataStream = new MemoryStream(new byte[1000]), Mode = UnixFileMode.SetUser | UnixFileMode.UserRead },
                _ => new GnuTarEntry(e.Type, e.Name) { LinkName = e.Link },
            }));
        }

        return archive.ToArray();
    }
}
