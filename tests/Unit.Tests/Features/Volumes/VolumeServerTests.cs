using System.Formats.Tar;
using Google.Protobuf;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Silo.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

/// <summary>Both sides of the volume protocol, with the real tar. Volume data starts with one file, "old".</summary>
public sealed class VolumeServerTests : IAsyncLifetime
{
    private readonly DirectoryEngine _engine = new();
    private readonly RestoreCommand _restore =
        new() { Volume = "data", AsideName = "aside", OperationId = "first", Force = true };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private VolumeAgents Agents => new(_engine, TimeProvider.System);

    private RestoreAgents Restores => new(_engine);

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(await GnuTar.IsInstalledAsync(Stop), "needs GNU tar");
        Directory.CreateDirectory(_engine.PathOf("data"));
        await File.WriteAllTextAsync(_engine.PathOf("data", "old"), "old", Stop);
    }

    public ValueTask DisposeAsync() => _engine.DisposeAsync();

    [Fact]
    public async Task ImportThenExport_KeepsModesLinksAndExtendedAttributes()
    {
        var file = new PaxTarEntry(TarEntryType.RegularFile, "é f", [new("SCHILY.xattr.user.tag", "value")]) { Mode = (UnixFileMode)0x1e8 };
        await StageAsync(Tar(file, new PaxTarEntry(TarEntryType.SymbolicLink, "link") { LinkName = "/etc/passwd" }));
        Assert.Equal(["old"], Files());
        await InstallAsync();

        using var reader = new TarReader(await ExportAsync(isLive: false));
        var entries = Enumerable.Range(0, 4).Select(_ => reader.GetNextEntry()).OfType<PaxTarEntry>().ToDictionary(e => e.Name);
        Assert.Equal(["./", "./link", "./é f"], entries.Keys.Order(StringComparer.Ordinal));
        Assert.Equal((file.Mode, "value", "/etc/passwd"), (entries["./é f"].Mode, entries["./é f"].ExtendedAttributes["SCHILY.xattr.user.tag"], entries["./link"].LinkName));
    }

    [Fact]
    public async Task Identity_IsKeptOutsideTheData_AndOnlyThatCopyIsMarked()
    {
        var directory = Path.Combine(_engine.Root, "data");
        var identity = new CopyIdentity { Id = "new", Generation = 3 };
        IdentityFiles.Change(directory, _ => identity);
        Assert.Equal(["old"], Files());

        await Agents.SupersedeAsync("n", "data", new CopyIdentity { Id = "other", SupersededVersion = 5 }, Stop);
        Assert.Equal(identity, IdentityFiles.Read(directory));
        await Agents.SupersedeAsync("n", "data", new CopyIdentity { Id = "new", SupersededVersion = 7 }, Stop);
        Assert.Equal(new CopyIdentity(identity) { SupersededVersion = 7 }, IdentityFiles.Read(directory));
    }

    [Theory]
    [InlineData("")]
    [InlineData("\0\0\0\0")]
    [InlineData("not an identity")]
    public async Task DamagedIdentity_CountsAsNone(string content)
    {
        await File.WriteAllTextAsync(Path.Combine(_engine.Root, "data", "swarmorleans-identity"), content, Stop);

        Assert.Null(IdentityFiles.Read(Path.Combine(_engine.Root, "data")));
    }

    [Fact]
    public async Task ArchiveTruncatedAnywhere_LeavesTheOldData()
    {
        // Files of zeros look like the end marker.
        var (archive, random) = (Tar(Zeros("a"), Zeros("b")), new Random(34));
        foreach (var length in Enumerable.Range(0, archive.Length / 512).SelectMany(block => new[] { block * 512, (block * 512) + random.Next(1, 512) }))
        {
            await AssertRefusedAsync("archive", StageAsync(archive[..length]));
        }
    }

    [Theory]
    [InlineData("../../escaped", null)]
    [InlineData("ROOT/escaped", null)]
    [InlineData("link/escaped", "ROOT")]
    [InlineData("link/escaped", "../..")]
    public async Task PathOutsideTheVolume_IsRefused(string name, string? link)
    {
        TarEntry[] first = link is null ? [] : [new PaxTarEntry(TarEntryType.SymbolicLink, "link") { LinkName = link.Replace("ROOT", _engine.Root, StringComparison.Ordinal) }];

        await AssertRefusedAsync("archive", StageAsync(Tar([.. first, Zeros(name.Replace("ROOT", _engine.Root, StringComparison.Ordinal))])));
    }

    [Fact]
    public Task VolumeWithData_NeedsForce() => AssertRefusedAsync("not empty", StageAsync(Tar(Zeros("a")), overwrite: false));

    [Fact]
    public Task WrongChecksum_IsRefused() => AssertRefusedAsync("checksum", StageAsync(Tar(Zeros("a")), checksum: ByteString.Empty));

    [Fact]
    public async Task Container_BlocksAnExport_ButNotALiveOne()
    {
        _engine.WasMounted = true;
        await AssertRefusedAsync("during the copy", ExportAsync(isLive: false));
        _engine.Users.Add(new VolumeUser("stranger", IsTask: false, IsRunning: true));
        await AssertRefusedAsync("stranger", ExportAsync(isLive: false));
        Assert.NotEqual(0, (await ExportAsync(isLive: true)).Length);
    }

    private static PaxTarEntry Zeros(string name) => new(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(new byte[1024]) };

    private static byte[] Tar(params TarEntry[] entries)
    {
        var bytes = new MemoryStream();
        using (var writer = new TarWriter(bytes))
        {
            Array.ForEach(entries, writer.WriteEntry);
        }

        return bytes.ToArray();
    }

    private IEnumerable<string> Files() => new DirectoryInfo(_engine.PathOf("data")).GetFileSystemInfos().Select(f => f.Name);

    private async Task AssertRefusedAsync(string text, Task call)
    {
        Assert.Contains(text, (await Assert.ThrowsAsync<NodeStreamException>(() => call)).Message, StringComparison.Ordinal);
        await _engine.IdleAsync();
        Assert.Equal(["old"], Files());
        Assert.Equal(["data"], (await _engine.ListAsync(Stop)).Local);
    }

    private async Task StageAsync(byte[] archive, bool overwrite = true, ByteString? checksum = null)
    {
        var (client, manager) = DirectoryEngine.Pair();
        var summary = await client.SendArchiveAsync(new MemoryStream(archive), Stop);
        await client.SendAsync(new ArchiveSummary(summary) { Checksum = checksum ?? summary.Checksum }, Stop);
        var import = new RestoreCommand(_restore) { Verb = RestoreCommand.Types.Verb.Import, Force = overwrite };
        await Restores.ImportAsync("n", import, manager, () => Task.CompletedTask, Stop);
    }

    private Task<RestoreReply> InstallAsync() =>
        Restores.RunAsync("n", new(_restore) { Verb = RestoreCommand.Types.Verb.Install, Sequence = 1 }, Stop);

    private async Task<Stream> ExportAsync(bool isLive)
    {
        var ((client, manager), archive) = (DirectoryEngine.Pair(), new MemoryStream());
        await Agents.ExportAsync("n", "data", isLive, manager, _ => { }, Stop);
        await client.ReceiveArchiveAsync(archive.WriteAsync, Stop);
        return new MemoryStream(archive.ToArray());
    }
}
