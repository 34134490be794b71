using SwarmOrleans.Campaign.Managers;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Campaign.Faults;

/// <summary>Nothing is free on managers' disks.</summary>
internal sealed class FullDisk(IReadOnlyList<Machine> machines) : IFault
{
    public Task BeginAsync() => ForAllAsync(d => d.Fill());

    public Task EndAsync() => ForAllAsync(d => d.Free());

    public override string ToString() => $"full disk {Named.List(machines)}";

    private Task ForAllAsync(Action<Disk> change) => Task.WhenAll(machines.Select(m => Task.Run(() => change(m.Disk))));
}
