namespace SwarmOrleans.Agent.Abstractions;

/// <summary>Why a running database server must not be stopped for a spec.</summary>
/// <param name="Reason">For the user, with a remedy.</param>
/// <param name="IsOfLibrary">Only the C library of a moved tag is in the way, so the present image would do.</param>
public sealed record SuccessorRefusal(string Reason, bool IsOfLibrary = false);
