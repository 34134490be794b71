namespace SwarmOrleans.Lab;

/// <summary>A command failed, or a wait timed out.</summary>
public sealed class LabException(string message, Exception? inner = null) : Exception(message, inner);
