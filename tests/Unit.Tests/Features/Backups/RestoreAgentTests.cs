using System.Formats.Tar;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Sessions;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;
using SwarmOrleans.Silo.LocalVolumes;
using SwarmOrleans.Silo.Streams;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

/// <summary>
/// Both sides of the restore protocol on real directories. The file "old" is to be replaced by "new".
/// </summary>
public sealed class RestoreAgentTests : IAsyncLifetime
{
    private readonly DirectoryEngine _engine = new();
    private readonly RestoreCommand _command =
        new() { Volume = "data", AsideName = "data-aside", OperationId = "first", Force = true };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string Content => _engine.PathOf("data");

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(await GnuTar.IsInstalledAsync(Stop), "needs GNU tar");
        Directory.CreateDirectory(Content);
        await File.WriteAllTextAsync(_engine.PathOf("data", "old"), "old", Stop);
    }

    public ValueTask DisposeAsync() => _engine.DisposeAsync();

    [Fact]
    public void Dump_IsRefused_OnlyInPlaceOfADataDirectory()
    {
        var staged = Directory.CreateDirectory(_engine.PathOf("staged")).FullName;
        File.WriteAllText(Path.Combine(staged, "toc.dat"), "PGDMP");
        DumpArchives.RequireNoDump(staged, Content);

        var data = Directory.CreateDirectory(Path.Combine(Content, "18", "docker")).FullName;
        File.WriteAllText(Path.Combine(data, "PG_VERSION"), "18");

        var error = Assert.Throws<IOException>(() => DumpArchives.RequireNoDump(staged, Content));
        Assert.Matches("pg_restore", error.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RepeatedCommands_KeepTheFormerContent_AndAnUndoSwapsItBack(bool isBind)
    {
        await ImportAsync(isBind);
        await RunAsync(Verb.Install, 1);
        await RunAsync(Verb.Install, 1);
        await ImportAsync(isBind);
        var finished = await RunAsync(Verb.Finish, 2);
        Assert.Equal((RestoreContent.Restored, "new", "old"), (finished.Content, In(Content), In(finished.AsidePath)));

        _command.OperationId = "undo";
        await RunAsync(Verb.Reuse, 3);
        await RunAsync(Verb.Install, 4);
        await RunAsync(Verb.Reuse, 3);
        await RunAsync(Verb.Install, 4);
        Assert.Equal(("old", "new"), (In(Content), In(finished.AsidePath)));

        await RunAsync(Verb.Discard, 4);
        Assert.False(Path.Exists(finished.AsidePath));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task LateInstall_AfterARevert_ChangesNothing(bool isBind)
    {
        await ImportAsync(isBind);
        await RunAsync(Verb.Install, 1);
        Assert.Equal(RestoreContent.Former, (await RunAsync(Verb.Revert, 2)).Content);
        Assert.True((await RunAsync(Verb.Install, 1)).IsOutdated);

        _command.KeepsOnly = RestoreContent.Former;
        Assert.Empty((await RunAsync(Verb.Finish, 3)).AsidePath);
        await Assert.ThrowsAsync<NodeStreamException>(() => RunAsync(Verb.Install, 1));
        Assert.Equal("old", In(Content));
    }

    [Fact]
    public async Task ArchiveWithoutAnEntryForItsRoot_KeepsTheModeOfTheVolume()
    {
        const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute;
        File.SetUnixFileMode(Content, Mode);

        await ImportAsync(isBind: false);
        await RunAsync(Verb.Install, 1);

        Assert.Equal(("new", Mode), (In(Content), File.GetUnixFileMode(Content)));
    }

    [Fact]
    public async Task CrashRightAfterTheExchange_IsSeen_AndNoCleanUpDeletesTheFormerContent()
    {
        await ImportAsync(isBind: false);
        VolumeFiles.Exchange(Content, _engine.PathOf(_command.AsideName));

        _command.KeepsOnly = RestoreContent.Former;
        var reply = await RunAsync(Verb.Finish, 2);
        Assert.Equal((RestoreContent.Restored, "old"), (reply.Content, In(reply.AsidePath)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Revert_RemovesWhatOnlyTheRestoreHasCreated(bool isBind)
    {
        Directory.Delete(Path.GetDirectoryName(Content)!, recursive: true);
        await ImportAsync(isBind);
        await RunAsync(Verb.Install, 1);
        Assert.Equal("new", In(Content));

        await RunAsync(Verb.Revert, 2);
        Assert.False(Path.Exists(Content));
    }

    [Fact]
    public async Task EndedLoad_ThatARestoredClusterRepeats_EmptiesNothing()
    {
        await ImportAsync(isBind: false);
        await RunAsync(Verb.Install, 1);
        await RunAsync(Verb.Finish, 2);

        _command.LoadsDump = true;
        Assert.True((await RunAsync(Verb.Install, 1000)).IsOutdated);
        Assert.True((await RunAsync(Verb.Revert, 1001)).IsOutdated);
        _command.KeepsOnly = RestoreContent.Former;
        Assert.Equal("old", In((await RunAsync(Verb.Finish, 1002)).AsidePath));
        Assert.Equal("new", In(Content));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task MissingFormerContent_IsEmptyAfterTheUndoOfItsGroup(bool isBind)
    {
        Directory.Delete(Path.GetDirectoryName(Content)!, recursive: true);
        await ImportAsync(isBind);
        await RunAsync(Verb.Install, 1);
        _command.KeepsEmpty = true;
        var aside = (await RunAsync(Verb.Finish, 2)).AsidePath;

        _command.OperationId = "undo";
        await RunAsync(Verb.Reuse, 3);
        await RunAsync(Verb.Install, 4);
        Assert.Equal(("", "new"), (In(Content), In(aside)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task FilesBesideADataDirectory_StayAsTheyAreAtTheStop_AlsoAfterAnInterruptedLoad(bool isBind)
    {
        var data = Directory.CreateDirectory(Path.Combine(Content, "pg")).FullName;
        await File.WriteAllTextAsync(Path.Combine(data, "rows"), "", Stop);
        _command.Layout = new DumpLayout { Directories = { "pg" } };
        _command.Volume = isBind ? Content : "data";
        _command.Bind = isBind ? new BindSource { IsBoundHere = true } : null;
        await RunAsync(Verb.Download, 1);
        File.Move(Path.Combine(Content, "old"), Path.Combine(Content, "late"));

        await RunAsync(Verb.Install, 2);
        Assert.False(Path.Exists(data));
        Directory.CreateDirectory(data);
        await RunAsync(Verb.Install, 3);

        var aside = (await RunAsync(Verb.Finish, 4)).AsidePath;
        Assert.False(Path.Exists(data));
        Assert.Equal(("late", "rows"), (In(Content), In(Path.Combine(aside, "pg"))));
    }

    private static string In(string directory) =>
        string.Join(' ', Directory.GetFiles(directory).Select(Path.GetFileName));

    private Task<RestoreReply> RunAsync(Verb verb, ulong sequence) => new RestoreAgents(_engine)
        .RunAsync("n", new RestoreCommand(_command) { Verb = verb, Sequence = sequence }, Stop);

    private async Task ImportAsync(bool isBind)
    {
        if (isBind)
        {
            _command.Volume = Content;
            _command.Bind = new BindSource { IsBoundHere = true };
        }

        using var archive = new MemoryStream();
        await using (var writer = new TarWriter(archive, leaveOpen: true))
        {
            await writer.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, "new"), Stop);
        }

        archive.Position = 0;
        var (client, manager) = DirectoryEngine.Pair();
        await client.SendAsync(await client.SendArchiveAsync(archive, Stop), Stop);
        var import = new RestoreCommand(_command) { Verb = Verb.Import };
        await new RestoreAgents(_engine).ImportAsync("n", import, manager, () => Task.CompletedTask, Stop);
    }
}
