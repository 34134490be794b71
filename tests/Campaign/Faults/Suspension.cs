using SwarmOrleans.Campaign.Managers;

namespace SwarmOrleans.Campaign.Faults;

/// <summary>Managers stand still and go on as if nothing had happened.</summary>
internal sealed class Suspension(IReadOnlyList<Machine> machines) : IFault
{
    public Task BeginAsync() => Task.WhenAll(machines.Select(machine => machine.SuspendAsync()));

    public Task EndAsync() => Task.WhenAll(machines.Select(machine => machine.ResumeAsync()));

    public override string ToString() => $"SIGSTOP {Named.List(machines)}";
}
