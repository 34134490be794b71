namespace SwarmOrleans.Security;

/// <summary>The node's keys are sealed, and the unlock key is missing or another one.</summary>
public sealed class NodeLockedException() : Exception("node is locked, and needs a valid unlock key");
