using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Causes a step's fault, and ends it. It repairs nothing that the fault has broken in the swarm.</summary>
internal sealed class Nemesis(TestLab lab, History history)
{
    private readonly ClonedNode _clone = new(lab, history);

    public async Task RunAsync(Step step, Host host)
    {
        if (step.Fault == FaultKind.None)
        {
            return;
        }

        await Task.Delay(step.FaultDelay);
        history.Note(step.Fault == FaultKind.PowerCutEverywhere ? $"fault {step.Fault}" : $"fault {step.Fault} {host}");
        await BeginAsync(step.Fault, host);
        if (step.LastsUntilDown)
        {
            lab.Swarm.Contact = lab.Hosts.First(other => other != host);
            await lab.Swarm.UntilNodeAsync(host, NodeStatus.Types.State.Down);
            history.Note($"{host} is down");
        }

        await Task.Delay(step.FaultDuration);
        await EndAsync(step.Fault, host);
        history.Note("the fault has ended");
    }

    private Task BeginAsync(FaultKind fault, Host host) => fault switch
    {
        FaultKind.Partition => PartitionAsync(host),
        FaultKind.RestartEngine => host.Engine.Process.StopAsync(),
        FaultKind.KillEngine => host.Engine.Process.KillAsync(),
        FaultKind.KillSwarmd => host.Swarmd.Process.KillAsync(),
        FaultKind.PowerCut => host.PowerOffAsync(),
        FaultKind.PowerCutEverywhere => TestLab.PowerOffAsync(lab.Hosts),
        FaultKind.FreezeEngine => host.Engine.Process.FreezeAsync(),
        FaultKind.FullDisk => Task.Run(host.Disk.Fill),
        FaultKind.CloneNode => _clone.StartAsync(host),
        _ => throw new ArgumentOutOfRangeException(nameof(fault)),
    };

    private Task EndAsync(FaultKind fault, Host host) => fault switch
    {
        FaultKind.Partition => lab.Network.HealAsync(),
        FaultKind.RestartEngine or FaultKind.KillEngine => host.Engine.StartAsync(),
        FaultKind.KillSwarmd => host.Swarmd.StartAsync(),
        FaultKind.PowerCut => host.PowerOnAsync(),
        FaultKind.PowerCutEverywhere => Task.WhenAll(lab.Hosts.Select(each => each.PowerOnAsync())),
        FaultKind.FreezeEngine => host.Engine.Process.ThawAsync(),
        FaultKind.FullDisk => Task.Run(host.Disk.Free),
        FaultKind.CloneNode => _clone.RemoveAsync(),
        _ => throw new ArgumentOutOfRangeException(nameof(fault)),
    };

    // A team's worker still reaches both sides.
    private async Task PartitionAsync(Host host)
    {
        foreach (var other in lab.Managers.Except([host]))
        {
            await lab.Network.CutAsync(host, other);
            await lab.Network.CutAsync(other, host);
        }
    }
}
