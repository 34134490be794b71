using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Tests.Unit.Disks;

/// <summary>A disk of 100 GiB, of which 50 are free. Each unused image takes one.</summary>
public sealed class DiskBudgetTests : IDiskReclaimer
{
    private const long GiB = 1 << 30;

    private readonly FakeTimeProvider _time = new();
    private readonly DiskBudget _budget;
    private long _free = 50;
    private int _images;
    private bool _hangs;

    public DiskBudgetTests()
    {
        _budget = new DiskBudget(path => new FileSystemUsage(path[1], _free * GiB, 100 * GiB, 0, 0), _time);
        _budget.Add(this);
    }

    bool IDiskReclaimer.IsClusterWide => false;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(DiskUse.Staging, 35)]
    [InlineData(DiskUse.ImageStore, 45)]
    public async Task Claim_FitsExactlyUpToItsReserve(DiskUse use, int most)
    {
        var error = await Assert.ThrowsAsync<DiskFullException>(() => ClaimAsync(use, most + 1));
        Assert.False(error.IsContended);

        using var claim = await ClaimAsync(use, most);
        Assert.Equal((50 - most) * GiB, _budget.UnclaimedBytes("/a"));
    }

    [Fact]
    public async Task SmallCopy_IsStagedUntilTheDiskIsNearlyFull()
    {
        _free = 4;
        await Assert.ThrowsAsync<DiskFullException>(() => ClaimAsync(DiskUse.Staging, 2));
        using (var claim = await ClaimAsync(DiskUse.Staging, 1))
        {
            Assert.Throws<DiskFullException>(() => claim.Require(2 * GiB));
        }

        _free = 3;
        await Assert.ThrowsAsync<DiskFullException>(() => ClaimAsync(DiskUse.Staging, 1));
    }

    [Fact]
    public async Task Claims_CountAgainstEachOther_OnOneFileSystem_UntilTheyEnd()
    {
        var move = await ClaimAsync(DiskUse.Move, 20);

        var error = await Assert.ThrowsAsync<DiskFullException>(() => ClaimAsync(DiskUse.Staging, 20));
        Assert.True(error.IsContended);
        Assert.Contains("other operations need 20 GiB", error.Message, StringComparison.Ordinal);
        Assert.Equal(50 * GiB, _budget.UnclaimedBytes("/b"));

        move.Dispose();
        Assert.Equal(50 * GiB, _budget.UnclaimedBytes("/a"));
    }

    [Fact]
    public async Task WrittenBytes_AreNotCountedTwice()
    {
        using var first = await ClaimAsync(DiskUse.Staging, 10);
        _free -= 4;
        using var second = await ClaimAsync(DiskUse.Move, 10);
        _free -= 9;

        Assert.Equal(30 * GiB, _budget.UnclaimedBytes("/a"));
    }

    [Fact]
    public async Task Estimate_IsNeverRefused_AndRefusesNothing()
    {
        using var sparse = await ClaimAsync(DiskUse.Restore, 1000);
        using var backup = await ClaimAsync(DiskUse.Staging, 35);

        Assert.Equal(15 * GiB, _budget.UnclaimedBytes("/a"));
    }

    [Fact]
    public async Task Claim_HasOnlyAsManyImagesRemoved_AsAllOperationsNeed()
    {
        _images = 20;
        using var pull = await ClaimAsync(DiskUse.Pull, 10);
        Assert.Equal(20, _images);

        using var backup = await ClaimAsync(DiskUse.Staging, 30);
        Assert.Equal(14, _images);
    }

    [Fact]
    public async Task HungCleanup_DoesNotStopWhatFits()
    {
        _hangs = true;
        var claiming = ClaimAsync(DiskUse.Staging, 35);
        Assert.False(claiming.IsCompleted);

        _time.Advance(TimeSpan.FromMinutes(2));

        (await claiming).Dispose();
    }

    [Theory]
    [InlineData(3, "write /layer: no space left on device", 2)]
    [InlineData(0, "write /layer: no space left on device", 1)]
    [InlineData(3, "manifest unknown", 1)]
    public async Task FailedWrite_IsRepeatedOnce_IfRemovedImagesMayHelp(int images, string error, int expected)
    {
        _images = images;
        var attempts = 0;
        using var claim = await ClaimAsync(DiskUse.Pull, 0);

        await Assert.ThrowsAsync<IOException>(() => claim.RetryIfFullAsync(FailAsync, Stop));

        Assert.Equal(expected, attempts);

        Task FailAsync()
        {
            attempts++;
            throw new IOException(error);
        }
    }

    [Fact]
    public async Task WatchedWrite_IsCancelledAtItsReserve()
    {
        using var claim = await ClaimAsync(DiskUse.Staging, 1);
        var writing = claim.WatchAsync(stop => Task.Delay(Timeout.Infinite, stop), Stop);

        _free = 14;
        _time.Advance(TimeSpan.FromSeconds(1));

        await Assert.ThrowsAsync<DiskFullException>(() => writing);
    }

    Task IDiskReclaimer.ReclaimAsync(ulong device, Func<DiskShortage> shortage, CancellationToken cancellationToken)
    {
        while (_images > 0 && shortage().Exists)
        {
            _images--;
            _free++;
            _budget.RecordRemoval();
        }

        return _hangs ? Task.Delay(Timeout.Infinite, cancellationToken) : Task.CompletedTask;
    }

    private Task<DiskClaim> ClaimAsync(DiskUse use, int gibibytes) =>
        _budget.ClaimAsync("/a", use, gibibytes * GiB, Stop);
}
