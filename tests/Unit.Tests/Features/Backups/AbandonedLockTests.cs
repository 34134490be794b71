using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>Node b is DOWN and node c is READY, while a backup runs on node a.</summary>
public sealed class AbandonedLockTests : BackupWorldTest
{
    private List<RepositoryLock> Locks => World.At("/target/volumes/files").Locks;

    [Fact]
    public async Task SharedLocksOfADownNode_AreRemoved()
    {
        await StartEndlessBackupAsync();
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
        await StartEndlessBackupAsync();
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
        await StartEndlessBackupAsync();
        Change<Node>("c", node => node.Description.Hostname = "b");
        Locks.Add(new("b", IsExclusive: false));

        await PassAsync(60);

        Assert.Single(Locks);
    }

    private async Task StartEndlessBackupAsync()
    {
        await CreateAsync("files");
        await EnableAsync();
        AddNode("b");
        AddNode("c");
        SetState("b", NodeStatus.Types.State.Down);
        World.BeforePause = stop => Task.Delay(Timeout.InfiniteTimeSpan, Swarm.Time, stop);
        await RunAsync("files");
        Assert.True(RecordOf("files").IsRunning);
    }
}
