using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>The agent's real spool on a simulated disk.</summary>
internal sealed class SimSpool(string nodeId)
{
    private WalSpool? _open;

    public string NodeId => nodeId;

    public MemorySpool Files { get; } = new();

    public WalSpool Open => _open ??= new WalSpool(Files);

    /// <summary>Counts the events that have ended its receiver.</summary>
    public int Turn { get; set; }

    /// <summary>The last record that the spool has reported.</summary>
    public WalEntry? Last { get; set; }

    public void LosePower()
    {
        Files.Kept.LosePower();
        Files.Incoming.LosePower();
        _open = null;
        Turn++;
    }
}
