namespace SwarmOrleans.Security;

/// <summary>The node's keys are encrypted, and the unlock key is missing or wrong.</summary>
public sealed class NodeLockedException() : Exception("node is locked, and needs a valid unlock key");
