using SwarmOrleans.Contracts;

namespace SwarmOrleans.Disks;

/// <summary>The share of a disk that one operation is about to write. Dispose it when the writing ends.</summary>
public sealed class DiskClaim : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly DiskBudget _budget;
    private readonly ClaimLedger _ledger;
    private readonly string _directory;
    private readonly TimeProvider _time;
    private bool _mayFindImages = true;

    internal DiskClaim(DiskBudget budget, ClaimLedger ledger, string directory, DiskUse use, TimeProvider time)
    {
        _budget = budget;
        _ledger = ledger;
        _directory = directory;
        _time = time;
        Use = use;
    }

    internal DiskUse Use { get; }

    /// <summary>Checks a write against the reserve. It does not wait, so it can run while tasks are paused.</summary>
    /// <exception cref="DiskFullException">It does not fit.</exception>
    public void Require(long bytes) => _budget.Require(_directory, Use, bytes);

    /// <summary>Has unused images removed if the disk is close to the reserve. Call it between writes.</summary>
    public async Task MakeRoomAsync(CancellationToken cancellationToken)
    {
        if (_mayFindImages && _budget.ShortageOf(_directory, Use, 0).Exists)
        {
            var removals = _budget.Removals;
            await _budget.MakeRoomAsync(_directory, Use, 0, cancellationToken);
            _mayFindImages = _budget.Removals != removals;
        }
    }

    /// <summary>Makes room while another program writes, and cancels that program if it reaches the reserve.</summary>
    /// <exception cref="DiskFullException">It was cancelled.</exception>
    public Task WatchAsync(Func<CancellationToken, Task> write, CancellationToken cancellationToken) =>
        LoopGroup.RunAsync(cancellationToken, write, KeepRoomAsync, GuardReserveAsync);

    /// <summary>Runs a write. If the disk is too full and unused images can be removed, runs it once more.</summary>
    public async Task RetryIfFullAsync(Func<Task> write, CancellationToken cancellationToken)
    {
        var removals = _budget.Removals;
        try
        {
            await write();
        }
        catch (Exception e) when (DiskFullException.IsCauseOf(e))
        {
            await _budget.ReclaimAsync(_directory, () => DiskShortage.Unknown, cancellationToken);
            await _budget.RelievePressureAsync(_directory, cancellationToken);
            if (_budget.Removals == removals)
            {
                throw;
            }

            await write();
        }
    }

    /// <inheritdoc />
    public void Dispose() => _ledger.Remove(this);

    private async Task KeepRoomAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _time.DelayAsync(Interval, cancellationToken);
            await MakeRoomAsync(cancellationToken);
        }
    }

    private async Task GuardReserveAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _time.DelayAsync(Interval, cancellationToken);
            Require(0);
        }
    }
}
