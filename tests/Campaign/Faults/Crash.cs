using SwarmOrleans.Campaign.Managers;

namespace SwarmOrleans.Campaign.Faults;

/// <summary>Managers are killed, and started again.</summary>
internal sealed class Crash(IReadOnlyList<Machine> machines) : IFault
{
    public Task BeginAsync() => Task.WhenAll(machines.Select(machine => machine.KillAsync()));

    public Task EndAsync() => Task.WhenAll(machines.Select(machine => machine.StartAsync()));

    public override string ToString() => $"kill -9 {Named.List(machines)}";
}
