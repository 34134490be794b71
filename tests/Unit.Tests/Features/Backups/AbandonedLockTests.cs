using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>Node b is DOWN and node c is READY, while a backup runs on node a.</summary>
public sealed class AbandonedLockTests : BackupWorldTest
{
    private readonly TaskCompletionSource _pause = new();

    private List<RepositoryLock> Locks => World.At("/target/volumes/files").Locks;

    [Fact]
    public async Task SharedLocksOfADownNode_AreRemoved()
    {
        await StartHeldBackupAsync();
        Locks.AddRange([new("b", IsExclusive: false), new("b", IsExclusive: false)]);

        await PassAsync(16);

        Assert.Empty(Locks);
    }

    [Theory]
    [InlineData("b", true)]
    [InlineData("c", false)]
    [InlineData("laptop", false)]
    public async Task AnyOtherLock_KeepsAllUntilItIsReleased(string hostname, bool isExclusive)
    {
        await StartHeldBackupAsync();
        Locks.AddRange([new("b", IsExclusive: false), new(hostname, isExclusive)]);

        await PassAsync(60);
        Assert.Equal(2, Locks.Count);

        Locks.RemoveAt(1);
        await PassAsync(16);
        Assert.Empty(Locks);
    }

    [Fact]
    public async Task LockOfANameThatAReadyNodeHasToo_Stays()
    {
        await StartHeldBackupAsync();
        Change<Node>("c", node => node.Description.Hostname = "b");
        Locks.Add(new("b", IsExclusive: false));

        await PassAsync(60);

        Assert.Single(Locks);
    }

    [Fact]
    public async Task Check_PrunesNothing_UntilARemovedLockWouldHaveExpired()
    {
        await StartHeldBackupAsync();
        Locks.Add(new("b", IsExclusive: false));
        await PassAsync(16);
        _pause.SetResult();
        await PassAsync(10);
        var repository = World.At("/target/volumes/files");

        await PassAsync(28 * 60);
        Assert.Contains("files on a: no space was freed", await CtlAsync("backup check files"));
        Assert.Equal((1u, 0), (RecordOf("files").Health.Checks, repository.Prunes));

        repository.IsLocked = true;
        var failure = await Assert.ThrowsAsync<Xunit.Sdk.TrueException>(() => CtlAsync("backup check files"));
        Assert.Contains("check failed", failure.Message);
        Assert.DoesNotContain("no space was freed", failure.Message);
        repository.IsLocked = false;

        await PassAsync(2 * 60);
        Assert.DoesNotContain("Warning", await CtlAsync("backup check files"));
        Assert.Equal((2u, 1), (RecordOf("files").Health.Checks, repository.Prunes));
    }

    private async Task StartHeldBackupAsync()
    {
        await CreateAsync("files");
        await EnableAsync();
        AddNode("b");
        AddNode("c");
        SetState("b", NodeStatus.Types.State.Down);
        World.BeforePause = _pause.Task.WaitAsync;
        await RunAsync("files");
        Assert.True(RecordOf("files").IsRunning);
    }
}
