namespace SwarmOrleans.Contracts;

public sealed partial class SwarmTask
{
    /// <summary>What users read about a lost task.</summary>
    public const string LostMessage = "lost: its node or engine is down";

    /// <summary>Its node is DOWN, so its last reported state says nothing about the present.</summary>
    public bool IsLost => Lost && Status is { State: <= TaskState.Running };
}
