namespace SwarmOrleans.Agent.Abstractions;

/// <summary>Why a running database server must not be stopped for a spec.</summary>
/// <param name="Reason">For the user, with a remedy.</param>
public sealed record SuccessorRefusal(string Reason);
