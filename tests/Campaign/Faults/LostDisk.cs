using SwarmOrleans.Campaign.Managers;

namespace SwarmOrleans.Campaign.Faults;

/// <summary>How a disk is lost.</summary>
internal enum DiskLoss
{
    /// <summary>With the whole machine, and all that was not synced.</summary>
    PowerCut,

    /// <summary>The machine runs on: nothing can be read or written.</summary>
    Dead,

    /// <summary>The machine runs on: nothing can be written.</summary>
    ReadOnly,
}

/// <summary>Managers' disks fail until their hosts are rebooted.</summary>
internal sealed class LostDisk(IReadOnlyList<Machine> machines, DiskLoss loss) : IFault
{
    public Task BeginAsync() => Task.WhenAll(machines.Select(LoseAsync));

    public Task EndAsync() => Task.WhenAll(machines.Select(RebootAsync));

    public override string ToString() => $"{loss switch { DiskLoss.ReadOnly => "read-only disk", DiskLoss.Dead => "dead disk", _ => "power cut" }} {Named.List(machines)}";

    private static async Task RebootAsync(Machine machine)
    {
        await machine.PowerOffAsync();
        await machine.StartAsync();
    }

    private async Task LoseAsync(Machine machine)
    {
        switch (loss)
        {
            case DiskLoss.ReadOnly:
                machine.Disk.TurnReadOnly();
                break;
            case DiskLoss.Dead:
                machine.Disk.Fail();
                break;
            default:
                await machine.PowerOffAsync();
                break;
        }
    }
}
