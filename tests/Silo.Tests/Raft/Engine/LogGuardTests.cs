using SwarmOrleans.Raft.Engine;
using SwarmOrleans.Store.Log;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Raft.Engine;

public sealed class LogGuardTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(13)]
    [InlineData(23)]
    public void DamagedGuard_IsFound(int offset)
    {
        using var directory = new TemporaryDirectory();
        var file = Path.Combine(directory.Path, "guard");
        var guard = new LogGuard(file);
        guard.Save(3, 17);
        Assert.Equal(17, guard.CommittedIndex);
        var note = File.ReadAllBytes(file);
        note[offset] ^= 0x10;
        File.WriteAllBytes(file, note);
        Assert.Equal(file, Assert.Throws<LogCorruptException>(() => guard.CommittedIndex).File);
    }

    [Fact]
    public void TermThatWentBack_IsFound()
    {
        using var directory = new TemporaryDirectory();
        var guard = new LogGuard(Path.Combine(directory.Path, "guard"));
        guard.VerifyTerm(0, directory.Path);
        guard.Save(3, 17);
        guard.VerifyTerm(3, directory.Path);
        Assert.EndsWith("state", Assert.Throws<LogCorruptException>(() => guard.VerifyTerm(2, directory.Path)).File, StringComparison.Ordinal);
    }

    [Fact]
    public async Task TermThatIsNotInTheEnginesFile_IsNotNoted()
    {
        await using var group = new RaftGroup();
        var member = await group.AddAsync("a", bootstrap: true);
        var directory = Path.Combine(member.Directory, "log");
        (await RaftGroup.CommitAsync(member, "one")).MustBeCommitted();
        var term = member.Log.EngineTerm;
        Assert.Equal(term, EngineStateFile.ReadFlushedTerm(directory));
        await group.RemoveAsync(member);

        var guard = new LogGuard(Path.Combine(member.Directory, "another-guard"));
        guard.SaveFlushed(term + 1, commit: 1, directory);

        guard.VerifyTerm(term, directory);
        Assert.Throws<LogCorruptException>(() => guard.VerifyTerm(term - 1, directory));
    }
}
