using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>Node b is lost and node c is READY, while a backup runs on node a.</summary>
public sealed class AbandonedLockTests : BackupWorldTest
{
    private readonly TaskCompletionSource _pause = new();

    private List<RepositoryLock> Locks => World.At("/target/volumes/files").Locks;

    [Theory]
    [InlineData("down", false)]
    [InlineData("down", true)]
    [InlineData("returned", true)]
    [InlineData("rebooted", true)]
    [InlineData("renamed", true)]
    [InlineData("removed", true)]
    public async Task LockFromBeforeALoss_IsRemoved_AndNoOther(string fate, bool isExclusive)
    {
        await StartHeldBackupAsync();
        Locks.AddRange([Lock("b.example.com", isExclusive), Lock("c"), Lock("laptop", isExclusive: true)]);
        await PassAsync(10);
        Assert.Equal(3, Locks.Count);

        await LoseAsync(fate);
        await PassAsync(6);

        Assert.Equal(["c", "laptop"], Locks.Select(held => held.Hostname));
    }

    [Fact]
    public async Task LockFromAfterAReboot_Stays()
    {
        await StartHeldBackupAsync();
        await PassAsync(1);
        await LoseAsync("rebooted");
        Locks.Add(Lock("b") with { Time = Now.AddSeconds(1) });

        await PassAsync(60);

        Assert.Single(Locks);
    }

    [Fact]
    public async Task NodeWithAnotherNameThanItsMachine_LosesItsLock()
    {
        await StartHeldBackupAsync();
        Change<Node>("b", node => node.Description.MachineName = "vm7");
        Locks.Add(Lock("vm7"));

        await LoseAsync("down");
        await PassAsync(6);

        Assert.Empty(Locks);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ExclusiveLock_OfAMachineThatMayPrune_StaysUntilItHasReturned(bool isOldManager)
    {
        await StartHeldBackupAsync();
        if (isOldManager)
        {
            Change<Node>("b", node => node.Role = NodeRole.Manager);
            Change<Node>("b", node => node.Description.ProtocolLevel = 0);
        }
        else
        {
            Change<BackupRecord>(RecordOf("files").Id, record => record.Health = new() { OpenPrunes = 1 });
        }

        Locks.Add(Lock("b", isExclusive: true));
        await LoseAsync("down");
        await PassAsync(300);
        SetState("b", NodeStatus.Types.State.Ready);
        await PassAsync(25);
        Assert.Single(Locks);

        await PassAsync(15);
        Assert.Empty(Locks);
    }

    [Fact]
    public async Task Prune_IsStoredWhileItRuns()
    {
        await CreateAsync("files");
        await EnableAsync();
        uint whileRunning = 0;
        World.At("/target/volumes/files").BeforePrune =
            _ => Task.FromResult(whileRunning = RecordOf("files").Health.OpenPrunes);

        await CtlAsync("backup check files");

        Assert.Equal((1u, 0u), (whileRunning, RecordOf("files").Health.OpenPrunes));
    }

    [Fact]
    public async Task NodeThatStaysDown_CostsOneListing()
    {
        await StartHeldBackupAsync();

        await LoseAsync("down");
        await PassAsync(300);

        Assert.Equal(1, World.At("/target/volumes/files").LockListings);
    }

    [Fact]
    public async Task Check_PrunesNothing_UntilARemovedLockWouldHaveExpired()
    {
        await StartHeldBackupAsync();
        Locks.Add(Lock("b"));
        await LoseAsync("down");
        await PassAsync(6);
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

    private RepositoryLock Lock(string hostname, bool isExclusive = false) =>
        new(hostname, isExclusive) { Time = Now };

    private async Task LoseAsync(string fate)
    {
        if (fate is "down" or "returned")
        {
            SetState("b", NodeStatus.Types.State.Down);
        }

        if (fate is "rebooted" or "renamed")
        {
            Change<Node>("b", node => node.Status.MachineStart = "another boot");
        }

        switch (fate)
        {
            case "returned":
                await PassAsync(5);
                SetState("b", NodeStatus.Types.State.Ready);
                break;
            case "renamed":
                Change<Node>("b", node => node.Description.Hostname = "d");
                break;
            case "removed":
                Commit(new StoreTransaction().Remove(View.Find<Node>("b")!));
                break;
        }
    }

    private async Task StartHeldBackupAsync()
    {
        await CreateAsync("files");
        await EnableAsync();
        AddNode("b");
        AddNode("c");
        World.BeforePause = _pause.Task.WaitAsync;
        await RunAsync("files");
        Assert.True(RecordOf("files").IsRunning);
    }
}
